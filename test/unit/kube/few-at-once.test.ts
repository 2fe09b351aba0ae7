/** A queued task fails at its deadline or when it is aborted, even if the tasks before it are still running. */
import { expect, onTestFinished, test, vi } from "vitest";
import { askSlices } from "../../../handlers/observe/services/endpoints-view.ts";
import { KubeError, TOO_LARGE } from "../../../kube/error.ts";
import { fewAtOnce } from "../../../kube/limits/few-at-once.ts";
import { largeReadsInTurns } from "../../../kube/limits/large-reads.ts";
import { startFakeApi } from "./fake-api.ts";

test("a task leaves the queue at its deadline or when it is aborted, and the next task still gets its turn", async () => {
  const inTurn = fewAtOnce(1);
  const [held, stopped, never] = [Promise.withResolvers<void>(), new AbortController(), vi.fn()];
  const first = inTurn("a", () => held.promise, { what: "first", withinMs: 60_000 });
  const late = inTurn("a", never, { what: "late", withinMs: 1 });
  const aborted = inTurn("a", never, { what: "aborted", signal: stopped.signal });
  const last = inTurn("a", async () => "ran", { what: "last", withinMs: 60_000 });
  await expect(late).rejects.toThrow("late: not sent in 1 ms");
  stopped.abort();
  await expect(aborted).rejects.toThrow("aborted: stopped");
  held.resolve();
  expect(await Promise.all([first, last])).toEqual([undefined, "ran"]);
  expect(never).not.toHaveBeenCalled();
});

test("a large read leaves the queue at its deadline", async () => {
  const inTurn = largeReadsInTurns();
  const tooLarge = new KubeError({ status: 0, reason: TOO_LARGE, message: "too large" });
  const read = ({ most }: { most?: number }) => (most === undefined ? new Promise(vi.fn()) : Promise.reject(tooLarge));
  const reads = ["first", "second"].map((what) => inTurn("/namespaces/a/secrets/s", read, { what, withinMs: 1 }));
  await expect(Promise.race(reads)).rejects.toThrow("second: not sent");
});

test("a large list of EndpointSlices is dropped, and read again in its turn", async () => {
  const api = await startFakeApi();
  onTestFinished(() => api.close());
  let requests = 0;
  api.fault = (_, response) => {
    requests += 1;
    response.end(JSON.stringify({ items: [{ kind: "x".repeat(500_000), endpoints: [] }] }));
    return true;
  };
  await askSlices(api.kube, "a", "master");
  await expect.poll(() => requests).toBe(2);
});

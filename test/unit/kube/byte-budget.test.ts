/** Tests that the client throttles reads from a namespace with large objects, without delaying other namespaces. */
import type { AddressInfo } from "node:net";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { connectKube, type Kube } from "../../../kube/client.ts";
import { ByteBudget, READ_BYTES } from "../../../kube/limits/byte-budget.ts";
import { PATH } from "../../../kube/paths.ts";
import type { Pod } from "../../../kube/types.ts";
import { watchObjects } from "../../../kube/watch.ts";
import { silentLog } from "../../../report/log.ts";
import { type FakeApi, startFakeApi } from "./fake-api.ts";

const SOON = { timeout: 30_000 };
/**
 * Returns a pod whose size is a quarter of the byte budget. The metadata fields must stay in the API server's order,
 * because the watch expects the name and the namespace to precede `resourceVersion`.
 */
const large = (namespace: string, name: string): Pod => ({
  metadata: { name, namespace, uid: name, resourceVersion: "0" },
  spec: { containers: [{ name: "a", args: ["a".repeat(READ_BYTES.burst / 4)] }] },
});

let api: FakeApi;
let kube: Kube;
beforeEach(async () => {
  api = await startFakeApi();
  const server = `http://127.0.0.1:${(api.server.address() as AddressInfo).port}`;
  kube = connectKube({ access: { server, load: async () => ({ tls: {}, headers: {} }) }, limitValues: true, timeoutMs: 30_000 });
  // Stop the clock, so that the budget does not refill.
  vi.useFakeTimers({ toFake: ["performance"] });
});
afterEach(async () => {
  vi.useRealTimers();
  kube.close();
  await api.close();
});

test("the budget refills at a fixed rate", () => {
  const budget = new ByteBudget();
  budget.take("evil", READ_BYTES.burst + READ_BYTES.perSecond);
  budget.take("shop", 1);
  expect([budget.waitMs("evil"), budget.waitMs("shop")]).toEqual([1000, 0]);
  vi.advanceTimersByTime(1000);
  expect(budget.waitMs("evil")).toBe(0);
});

test("a namespace that has read too much cannot read, but can still patch", async () => {
  api.put(PATH.pods("evil", "a"), large("evil", "a"));
  api.put(PATH.services("evil", "a"), { metadata: { name: "a" } });
  for (let count = 0; count < 4; count += 1) await kube.list(PATH.pods("evil"));
  await expect(kube.list(PATH.pods("evil"), { timeoutMs: 0 })).rejects.toThrow("has read too much");
  const waiting = Array.from({ length: 40 }, () => kube.get(PATH.services("evil", "a")));
  await kube.mergePatch(PATH.services("evil", "a"), {});
  await kube.list(PATH.pods("shop"));
  vi.advanceTimersByTime(10_000);
  await Promise.all(waiting);
});

test("a watch skips the large events of such a namespace, except deletions", async () => {
  const path = PATH.pods("all");
  const watch = watchObjects<Pod>({ kube, path, log: silentLog(), pace: ({ apply, line }) => apply(line) });
  await vi.waitFor(() => expect(api.watches()).toBe(1), SOON);
  for (const name of "abcdef") api.put(`${path}/${name}`, large("evil", name));
  api.put(`${path}/b`, large("evil", "b"));
  api.drop(`${path}/a`);
  api.put(`${path}/z`, large("shop", "z"));
  await new Promise<void>((resolve) => {
    const timer = setInterval(() => watch.items().has("shop/z") && resolve(clearInterval(timer)), 10);
  });
  watch.stop();
  expect([...watch.items().keys()]).toEqual(["evil/b", "evil/c", "evil/d", "shop/z"]);
  expect(watch.outdatedForMs("evil/c")).toBe(0);
  vi.advanceTimersByTime(100);
  expect(watch.outdatedForMs("evil/b")).toBeGreaterThan(0);
});

test("the time of parsing counts, whatever the shape of the text, and then long texts wait", async () => {
  const budget = new ByteBudget();
  const [long, wait] = [" ".repeat(100_000), { what: "GET", withinMs: 0 }];
  for (let count = 0; count < 2; count += 1) await budget.parse("evil", long, () => vi.advanceTimersByTime(1000), wait);
  await expect(budget.parse("evil", long, () => "parsed", wait)).rejects.toThrow("has read too much");
  expect(await budget.parse("evil", "{}", () => "parsed", wait)).toBe("parsed");
  expect(await budget.parse("shop", long, () => "parsed", wait)).toBe("parsed");
});

test("at most 32 answers of one kind wait to be parsed", async () => {
  api.put(PATH.replicaSets("evil", "a"), { metadata: { name: "a" } });
  const held = Promise.withResolvers<unknown>();
  const parse = vi.spyOn(ByteBudget.prototype, "parse").mockImplementation(async (name) => name === "evil" && held.promise);
  const reads = Array.from({ length: 100 }, () => kube.get(PATH.replicaSets("evil", "a")));
  await vi.waitFor(() => expect(parse.mock.calls.length).toBeGreaterThanOrEqual(32), SOON);
  await kube.list(PATH.pods("shop"));
  expect(parse.mock.calls.filter(([name]) => name === "evil")).toHaveLength(32);
  held.resolve({});
  await Promise.all(reads);
  parse.mockRestore();
});

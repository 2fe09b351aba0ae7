import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { PATH } from "../../../kube/paths.ts";
import type { Pod } from "../../../kube/types.ts";
import { MAX_EVENTS_IN_LIST, type ObjectWatch, watchObjects } from "../../../kube/watch.ts";
import { silentLog } from "../../../report/log.ts";
import { type FakeApi, startFakeApi } from "./fake-api.ts";

let api: FakeApi;
let watch: ObjectWatch<Pod> | undefined;
const events: string[] = [];
const restarts: string[] = [];

const pod = (name: string): Pod => ({ metadata: { namespace: "ns", name } });
const at = (name: string): string => PATH.pods("ns", name);

function start(options: { silentMs?: number; relistMs?: number; onEvent?: () => void } = {}): ObjectWatch<Pod> {
  watch = watchObjects<Pod>({
    kube: api.kube,
    path: PATH.pods("ns"),
    log: silentLog(),
    onEvent: (type, object) => void events.push(`${type} ${object.metadata?.name}`),
    onRestart: (cause) => void restarts.push(cause),
    ...options,
  });
  return watch;
}

/** Starts a watch, and waits until it has listed the objects and opened its event stream. */
async function started(options: Parameters<typeof start>[0] = {}): Promise<ObjectWatch<Pod>> {
  const one = start(options);
  await one.synced;
  await vi.waitFor(() => expect(api.watches()).toBe(1), { interval: 5 });
  return one;
}

beforeEach(async () => {
  api = await startFakeApi();
  events.length = 0;
  restarts.length = 0;
});

afterEach(async () => {
  watch?.stop();
  await api.close();
});

describe("watchObjects", () => {
  test("lists, then follows every change", async () => {
    api.put(at("a"), pod("a"));
    const one = await started();
    expect([...one.items().keys()]).toEqual(["ns/a"]);
    api.put(at("b"), pod("b"));
    api.put(at("b"), pod("b"));
    api.drop(at("a"));
    await vi.waitFor(() => expect(events).toEqual(["ADDED a", "ADDED b", "MODIFIED b", "DELETED a"]), { interval: 5 });
    expect([...one.items().keys()]).toEqual(["ns/b"]);
  });

  test("an event waits for no timer and no request", async () => {
    let arrived = (): void => undefined;
    await started({ onEvent: () => arrived() });
    const requests = api.seen.length;
    // No timer fires from here on, so an event that waited for one would never arrive.
    vi.useFakeTimers({ toFake: ["setTimeout", "setInterval"] });
    onTestFinished(() => void vi.useRealTimers());
    for (let round = 0; round < 20; round += 1) {
      await new Promise<void>((resolve) => {
        arrived = resolve;
        api.put(at("a"), pod("a"));
      });
    }
    expect(api.seen).toHaveLength(requests);
  });

  test("continues after the stream broke", async () => {
    await started();
    api.breakWatches();
    await vi.waitFor(() => expect(api.watches()).toBe(1), { interval: 5 });
    api.put(at("a"), pod("a"));
    await vi.waitFor(() => expect(events).toEqual(["ADDED a"]), { interval: 5 });
    expect(restarts).toEqual(["ConnectionFailed"]);
  });

  test("lists again after 410 inside the stream, and finds the differences", async () => {
    api.put(at("a"), pod("a"));
    await started();
    api.dropSilently(at("a"));
    api.putSilently(at("b"), pod("b"));
    api.sendLine(
      JSON.stringify({ type: "ERROR", object: { code: 410, reason: "Expired", message: "too old resource version" } }),
    );
    await vi.waitFor(() => expect(events).toEqual(["ADDED a", "DELETED a", "ADDED b"]), { interval: 5 });
    expect(restarts).toEqual(["Expired"]);
  });

  test("starts again while the server is unavailable", async () => {
    let requests = 0;
    api.fault = (_request, response) => {
      requests += 1;
      if (requests > 3) return false;
      response.writeHead(503).end("{}");
      return true;
    };
    await started();
    expect(restarts).toEqual(["Http503", "Http503", "Http503"]);
  });

  test("a silent stream is replaced", async () => {
    await started({ silentMs: 100 });
    await vi.waitFor(() => expect(restarts).toContain("Timeout"), { interval: 5 });
  });

  test("an invalid line causes no exception", async () => {
    await started();
    api.sendLine("{ this is no JSON");
    await vi.waitFor(() => expect(restarts).toEqual(["error"]), { interval: 5 });
    await vi.waitFor(() => expect(api.watches()).toBe(1), { interval: 5 });
  });

  test("a callback that throws does not end the watch", async () => {
    let calls = 0;
    await started({
      onEvent: () => {
        calls += 1;
        throw new Error("a bug");
      },
    });
    api.put(at("a"), pod("a"));
    api.put(at("b"), pod("b"));
    await vi.waitFor(() => expect(calls).toBe(2), { interval: 5 });
    expect(restarts).toEqual([]);
  });

  test("a periodic list corrects what the watch missed, without a restart", async () => {
    api.put(at("a"), pod("a"));
    await started({ relistMs: 100 });
    api.dropSilently(at("a"));
    api.putSilently(at("b"), pod("b"));
    await vi.waitFor(() => expect(events).toEqual(["ADDED a", "DELETED a", "ADDED b"]), { interval: 5 });
    expect(restarts).toEqual([]);
  });

  test("starts afresh after a restore of etcd", async () => {
    api.put(at("a"), pod("a"));
    api.put(at("b"), pod("b"));
    const one = await started({ relistMs: 100 });
    api.restoreEtcd();
    api.putSilently(at("b"), pod("b"));
    await vi.waitFor(() => expect([...one.items().values()]).toMatchObject([{ metadata: { name: "b", resourceVersion: "2" } }]));
    expect(restarts).toHaveLength(1);
  });

  test("waits as long as the server asks", async () => {
    const times: number[] = [];
    api.fault = (request, response) => {
      if (!request.url?.includes("watch=true") || times.push(performance.now()) > 1) return false;
      response.writeHead(429, { "retry-after": "1" }).end("{}");
      return true;
    };
    await started();
    expect((times[1] ?? 0) - (times[0] ?? 0)).toBeGreaterThan(900);
  });

  test("a periodic list is given up if too many objects change meanwhile", async () => {
    const firstPage = Promise.withResolvers<never>();
    const list = vi.spyOn(api.kube, "list");
    const page = { items: [], metadata: { continue: "more" } };
    list.mockResolvedValueOnce({ items: [], metadata: { resourceVersion: "1" } }).mockReturnValueOnce(firstPage.promise);
    await started({ relistMs: 100 });
    await vi.waitFor(() => expect(list).toHaveBeenCalledTimes(2), { interval: 5 });
    for (let at = 0; at < MAX_EVENTS_IN_LIST; at += 1) api.sendLine(JSON.stringify({ type: "DELETED", object: pod(`p${at}`) }));
    api.put(at("last"), pod("last"));
    await vi.waitFor(() => expect(events).toEqual(["ADDED last"]), 20_000);
    firstPage.resolve(page as never);
    await vi.waitFor(() => expect(list.mock.calls.length).toBeGreaterThan(2));
    expect(list.mock.calls[2]?.[1]?.query?.continue, "the next request begins a new list").toBeUndefined();
  });

  test("a list fails if its pages repeat", async () => {
    const list = vi.spyOn(api.kube, "list");
    for (const token of ["a", "b", "a"]) list.mockResolvedValueOnce({ items: [pod("a")], metadata: { continue: token } });
    await started();
    expect([restarts, events]).toEqual([["error"], []]);
  });

  test("stop() ends the stream and resolves synced", async () => {
    const one = await started();
    one.stop();
    await vi.waitFor(() => expect(api.watches()).toBe(0), { interval: 5 });
    api.fault = () => true;
    const other = start();
    other.stop();
    await other.synced;
  });
});

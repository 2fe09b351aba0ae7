import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import type { Kube } from "../../../kube/client.ts";
import { electLeader, type Leadership, nextStep } from "../../../kube/lease.ts";
import { PATH } from "../../../kube/paths.ts";
import type { Lease } from "../../../kube/types.ts";
import { silentLog } from "../../../report/log.ts";
import { type FakeApi, kubeOf, startFakeApi } from "./fake-api.ts";

const lease = (holderIdentity: string, leaseDurationSeconds = 3): Lease => ({ spec: { holderIdentity, leaseDurationSeconds } });

describe("nextStep", () => {
  test.each([
    ["there is no Lease", undefined, 0, { kind: "create" }],
    ["the Lease was released", lease(""), 0, { kind: "take" }],
    ["this process holds the Lease", lease("me"), 99_000, { kind: "renew" }],
    ["the holder is alive", lease("you"), 1000, { kind: "wait", ms: 2000 }],
    ["the holder is silent", lease("you"), 3000, { kind: "take" }],
    ["the duration is 23 days", lease("you", 2_000_000), 1000, { kind: "wait", ms: 59_000 }],
    ["the duration is 23 days, and the holder is silent for a minute", lease("you", 2_000_000), 60_000, { kind: "take" }],
    ["the holder was an earlier process of this pod", lease("before"), 0, { kind: "take" }],
  ])("%s", (_name, seen, nowMs, expected) => {
    expect(nextStep({ lease: seen, seenAt: 0 }, "me", nowMs, 3000, (holder) => holder === "before")).toEqual(expected);
  });
});

describe("electLeader", () => {
  let api: FakeApi;
  let log: string[];
  let elections: Leadership[];
  let clients: Kube[];
  const path = PATH.leases("ns", "leader");

  const elect = (identity: string, kube: Kube = kubeOf(api.server), leaseMs = 1000): Leadership => {
    const election = electLeader({
      kube,
      namespace: "ns",
      name: "leader",
      identity,
      leaseMs,
      renewMs: 100,
      marginMs: 150,
      onGained: () => log.push(`+${identity}`),
      onLost: () => log.push(`-${identity}`),
      log: silentLog(),
    });
    elections.push(election);
    clients.push(kube);
    return election;
  };
  const until = (expected: string[], timeout = 15_000): Promise<void> =>
    vi.waitFor(() => expect(log).toEqual(expected), { interval: 5, timeout });

  beforeEach(async () => {
    api = await startFakeApi();
    log = [];
    elections = [];
    clients = [];
  });

  afterEach(async () => {
    await Promise.all(elections.map((election) => election.stop()));
    for (const client of clients) client.close();
    await api.close();
  });

  test("one of two processes gets the Lease, and keeps it", async () => {
    elect("a");
    elect("b");
    await new Promise((resolve) => setTimeout(resolve, 1500));
    expect(log.length).toBe(1);
    expect(elections.filter((one) => one.held).length).toBe(1);
  });

  test("another process takes the Lease at once when it is released", async () => {
    // Without the release, this Lease would outlast the test.
    const a = elect("a", undefined, 60_000);
    await until(["+a"]);
    elect("b", undefined, 60_000);
    // The stand-in does not repeat the changes between a list and its watch.
    await vi.waitFor(() => expect(api.watches()).toBe(2));
    await a.stop();
    await until(["+a", "-a", "+b"]);
  });

  test("a holder that cannot renew steps down before the other one takes over", async () => {
    let cut = false;
    api.fault = (request) => cut && request.headers["x-who"] === "a";
    const kube = kubeOf(api.server, { "x-who": "a" });
    elect("a", kube);
    await until(["+a"]);
    elect("b");
    await new Promise((resolve) => setTimeout(resolve, 200));
    cut = true;
    await until(["+a", "-a", "+b"]);
    cut = false;
    await new Promise((resolve) => setTimeout(resolve, 500));
    expect(log).toEqual(["+a", "-a", "+b"]);
  });

  test.for(["slow", "never answered"])("a renewal that is %s does not cost the Lease", async (how) => {
    elect("a");
    await until(["+a"]);
    let renewals = 0;
    api.fault = (request, response) => {
      if (request.method !== "PUT") return false;
      renewals += 1;
      if (how !== "slow") return renewals % 3 === 0;
      const end = response.end.bind(response);
      response.end = (...body) => void setTimeout(() => end(...body), 200);
      return false;
    };
    await vi.waitFor(() => expect(renewals).toBeGreaterThan(15), { timeout: 15_000 });
    expect(log).toEqual(["+a"]);
  });

  test("the second try of a renewal does not take the Lease from a new holder", async () => {
    elect("a");
    await until(["+a"]);
    let isWritten = false;
    api.fault = (request) => {
      if (request.method !== "PUT" || isWritten) return false;
      isWritten = true;
      const lease = api.objects.get(path);
      api.put(path, { ...lease, spec: { ...lease.spec, holderIdentity: "b", leaseDurationSeconds: 60 } });
      return true;
    };
    await until(["+a", "-a"]);
    await new Promise((resolve) => setTimeout(resolve, 500));
    expect([log, api.objects.get(path).spec.holderIdentity]).toEqual([["+a", "-a"], "b"]);
  });

  test("a lasting 401 is a refusal until a write passes, and a 503 is none", async () => {
    const a = elect("a", undefined, 300);
    await until(["+a"]);
    let [status, answers] = [503, 0];
    api.fault = (_request, response) => {
      answers += 1;
      if (status !== 0) response.writeHead(status).end("{}");
      return status !== 0;
    };
    await vi.waitUntil(() => answers > 30);
    expect(a.refusal).toBeUndefined();
    status = 401;
    await vi.waitFor(() => expect(a.refusal?.status).toBe(401));
    status = 0;
    await vi.waitFor(() => expect([a.held, a.refusal]).toEqual([true, undefined]));
  });

  test("after a stall of the whole process it never reports that it still leads, not even before the timers have run", async () => {
    const a = elect("a");
    await until(["+a"]);
    expect(a.held).toBe(true);
    const wakeAt = performance.now() + 1100;
    while (performance.now() < wakeAt);
    expect(a.held).toBe(false);
  });

  test("leadership ends at once if another process has written the Lease", async () => {
    elect("a");
    await until(["+a"]);
    api.put(path, { ...api.objects.get(path), spec: { holderIdentity: "person", leaseDurationSeconds: 60 } } as Lease);
    await until(["+a", "-a"]);
  });

  test("acquires the Lease again when the object is deleted", async () => {
    elect("a");
    await until(["+a"]);
    api.drop(path);
    await vi.waitFor(() => expect((api.objects.get(path) as Lease | undefined)?.spec?.holderIdentity).toBe("a"), { interval: 5 });
  });

  test("a Lease with a future renewTime and the highest number of transitions is taken with a valid number", async () => {
    const spec = { ...lease("thief", 1).spec, renewTime: "2999-01-01T00:00:00.000000Z", leaseTransitions: 2 ** 31 - 1 };
    api.put(path, { metadata: { name: "leader", namespace: "ns" }, spec } as Lease);
    elect("a");
    await until(["+a"], 15_000);
    expect((api.objects.get(path) as Lease).spec?.leaseTransitions).toBe(0);
  });
});

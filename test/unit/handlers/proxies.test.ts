/** Compares redis-ha's prediction of kube-proxy's syncs with a model of kube-proxy's own loop. */
import fc from "fast-check";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { afterChange, freeAt, unknownSchedule } from "../../../handlers/observe/watch/proxy-schedule.ts";
import { type ProxyWatch, watchProxies } from "../../../handlers/observe/watch/proxy-watch.ts";
import { PATH } from "../../../kube/paths.ts";
import { PROXIES } from "../../../model/timing.ts";
import { silentLog } from "../../../report/log.ts";
import { type FakeApi, startFakeApi } from "../kube/fake-api.ts";

/** The length of one kube-proxy cycle, in ms: a pause of 1000 ms, plus at most 120 ms (assumed) for the sync. */
const PERIOD_MS = 1000 + 120;
/** How much later than redis-ha a proxy may see a change, in ms. */
const LAG_MS = 30;
const START = 10_000;
const freeAfter = (...changes: number[]): number => freeAt(changes.reduce(afterChange, unknownSchedule(0))) - LAG_MS;

describe("the schedule of kube-proxy", () => {
  test("without information: a sync may just have begun", () => {
    expect(freeAt(unknownSchedule(5000))).toBe(5000 + PERIOD_MS + LAG_MS);
  });

  test("a change is applied at once, and the next one a period later", () => {
    expect(freeAfter(START)).toBe(START + PERIOD_MS);
  });

  test("a second change within the period adds a second period", () => {
    expect(freeAfter(START, START + 200)).toBe(START + 2 * PERIOD_MS);
    expect(freeAfter(START, START + 200, START + 900)).toBe(START + 2 * PERIOD_MS);
  });

  test("a change during the period of the deferred sync adds a third period", () => {
    expect(freeAfter(START, START + 200, START + 1500)).toBe(START + 3 * PERIOD_MS);
  });

  test("a later change starts a new schedule", () => {
    expect(freeAfter(START, START + 200, START + 2500)).toBe(START + 2500 + PERIOD_MS);
  });

  test("a change that may have missed the deferred sync counts as too late", () => {
    // The second sync begins between 1005 and 1120 ms after START, depending on how long the first sync takes. So the
    // change at 1060 ms may miss the second sync and need a third.
    expect(freeAfter(START, START + 200, START + 1060)).toBeGreaterThanOrEqual(START + 3 * 1005);
  });

  test("the proxies are free when the last of the simulated runners is free", () => {
    const gaps = fc.array(fc.integer({ min: 1, max: 3000 }), { minLength: 1, maxLength: 30 });
    fc.assert(
      fc.property(gaps, (between) => {
        let at = START;
        const changes = between.map((gap) => {
          at += gap;
          return at;
        });
        const simulated = PROXIES.syncMs.map((syncMs) => runnerFreeAt(changes, syncMs));
        expect(freeAfter(...changes)).toBe(Math.max(...simulated));
      }),
    );
  });
});

/**
 * Returns the time at which kube-proxy is idle again after these changes. Simulates BoundedFrequencyRunner.Loop of
 * kube-proxy 1.34–1.37: sync, pause for minInterval, and sync again if a change has arrived.
 */
function runnerFreeAt(changes: readonly number[], syncMs: number): number {
  const queue = [...changes];
  let free = 0;
  for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
    const start = Math.max(next, free);
    // One sync applies all changes that arrived before it started.
    while (queue[0] !== undefined && queue[0] <= start) queue.shift();
    free = start + syncMs + 1000;
  }
  return free;
}

describe("the watch for changes that keep the proxies busy", () => {
  let api: FakeApi;
  let proxies: ProxyWatch | undefined;
  beforeEach(async () => {
    api = await startFakeApi();
  });
  afterEach(async () => {
    proxies?.stop();
    await api.close();
  });

  test("requests only metadata, ignores headless Services, and notices a change", async () => {
    const asked: { accept: string | undefined; selector: string | null }[] = [];
    api.fault = (request) => {
      const url = new URL(request.url ?? "/", "http://api");
      if (url.pathname.endsWith("/endpointslices"))
        asked.push({ accept: request.headers.accept, selector: url.searchParams.get("labelSelector") });
      return false;
    };
    proxies = watchProxies({ kube: api.kube, log: silentLog() });
    await vi.waitFor(() => expect(api.watches()).toBe(1), { interval: 5 });
    expect(asked.map(({ selector }) => selector)).toEqual(Array(2).fill("!service.kubernetes.io/headless"));
    expect(asked.map(({ accept }) => accept?.includes("PartialObjectMetadata"))).toEqual([true, true]);
    const before = proxies.freeInMs();
    expect(before).toBeLessThanOrEqual(PERIOD_MS + LAG_MS);
    // The fake API matches watches by path. So store the object below the cluster-wide path, not its namespace's path.
    api.put(`${PATH.endpointSlices()}/a`, { metadata: { name: "a", namespace: "other" } });
    await vi.waitFor(() => expect(proxies?.freeInMs()).toBeGreaterThan(PERIOD_MS + LAG_MS), { interval: 5 });
  });
});

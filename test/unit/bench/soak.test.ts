/** Tests how the soak test detects memory leaks, connection leaks and broken invariants. */
import { describe, expect, test } from "vitest";
import { FENCE_MS } from "../../../bench/matrix/judge.ts";
import { judgeFlat, type Sample } from "../../../bench/soak/flat.ts";
import { KINDS, manifestsOf } from "../../../bench/soak/groups.ts";
import { type GroupVerdict, judgeGroup, longestOverlapMs, type Measured } from "../../../bench/soak/judge.ts";

const MINUTE = 60_000;

/** The measurements of a process, one every 5 s. */
function samplesOf(minutes: number, rss: (minute: number) => number, sockets: (minute: number) => number = () => 20): Sample[] {
  return Array.from({ length: minutes * 12 }, (_, number) => {
    const minute = number / 12;
    return { at: minute * MINUTE, rssMiB: rss(minute), sockets: sockets(minute), calm: number % 6 === 0 };
  });
}

describe("memory and connections", () => {
  test("a heap with regular garbage collection is flat, also with high peaks", () => {
    const flat = judgeFlat(samplesOf(20, (minute) => 100 + ((minute * 12) % 7) * 5));
    expect(flat).toMatchObject({ memoryFlat: true, connectionsFlat: true, rssFrom: 100, minutes: 16.9 });
  });

  test("a heap that grows to its working size at the start is flat", () => {
    expect(judgeFlat(samplesOf(20, (minute) => 100 + Math.min(40, minute * 20)))?.memoryFlat).toBe(true);
  });

  test("a leak smaller than the peaks is detected", () => {
    const flat = judgeFlat(samplesOf(20, (minute) => 100 + minute + ((minute * 12) % 7) * 5));
    expect(flat?.memoryFlat).toBe(false);
    expect(flat?.rssPerHour).toBeGreaterThan(50);
  });

  test("connections that are never closed are detected; connections during a fault are not counted", () => {
    expect(
      judgeFlat(
        samplesOf(
          20,
          () => 100,
          (minute) => 20 + Math.floor(minute / 2),
        ),
      )?.connectionsFlat,
    ).toBe(false);
    const busy = samplesOf(20, () => 100).map((one) => (one.calm ? one : { ...one, sockets: 60 }));
    expect(judgeFlat(busy)?.connectionsFlat).toBe(true);
  });

  test("a short run gives no result", () => {
    expect(judgeFlat(samplesOf(6, (minute) => 100 * minute))).toBeUndefined();
  });
});

describe("the invariants of an episode", () => {
  const MEASURED: Measured = {
    kind: "one Deployment",
    acked: 10_000,
    lost: 0,
    rate: 100,
    gapMs: 120,
    errors: {},
    addresses: 1,
    writable: {},
    convergedMs: 500,
    missing: undefined,
    faults: [],
  };
  const faults = (...costs: Measured["faults"][number]["cost"][]): Measured["faults"] =>
    costs.map((cost) => ({ at: 0, what: "", group: "", cost }));
  const judged = (change: Partial<Measured>): GroupVerdict => judgeGroup({ ...MEASURED, ...change });

  test("without a death or an isolation, no write may be lost", () => {
    expect(judged({ lost: 1, faults: faults("none", "late") })).toMatchObject({ allowedLoss: 0, inv2: false });
  });

  test("a death allows some lost writes, more with delayed packets; an isolation allows those until the master stops taking writes", () => {
    expect(judged({ lost: 10, faults: faults("death", "death") })).toMatchObject({ allowedLoss: 10, inv2: true });
    expect(judged({ faults: faults("death", "late") }).allowedLoss).toBe(200);
    expect(judged({ faults: faults("isolated") }).allowedLoss).toBe(FENCE_MS / 10);
  });

  test("detects two writable masters for longer than the fence allows, two addresses, and a group that is not whole", () => {
    const writable = { a: [{ from: 0, to: 20_000 }], b: [{ from: 5000, to: 30_000 }] };
    expect(judged({ writable })).toMatchObject({ inv1: false, twoWritableMs: 15_000 });
    expect(judged({ addresses: 2 }).inv1).toBe(false);
    expect(judged({ writable: { a: [{ from: 0, to: 9000 }] } }).inv1).toBe(true);
    expect(judged({ writable: { a: [] } }).inv1).toBe(false);
    expect(judged({ convergedMs: undefined, missing: "2 masters" }).inv3).toBe(false);
  });

  test("returns the longest overlap, not the sum", () => {
    const one = [
      { from: 0, to: 1000 },
      { from: 5000, to: 8000 },
    ];
    expect(longestOverlapMs([one, [{ from: 500, to: 7000 }]])).toBe(2000);
    expect(longestOverlapMs([one, [{ from: 1000, to: 5000 }]])).toBe(0);
    expect(longestOverlapMs([one])).toBe(0);
  });
});

test.each(KINDS)("the manifests do not allow two redis of the group on one node: $name", (kind) => {
  const text = manifestsOf(kind, "docker.io/library/redis:7");
  expect(text).toContain('"redis-ha.io/cluster":"cache"');
  expect(text.match(/requiredDuringScheduling/g)?.length).toBe(kind.name === "three Deployments" ? 3 : 1);
  // "store" is the group's name in the example manifest. manifestsOf must replace it everywhere.
  expect(text).not.toContain("store");
});

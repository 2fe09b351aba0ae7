/** Tests how `judge` checks one benchmark run against the invariants INV1, INV2 and INV3 of bench/README.md. */
import { expect, test } from "vitest";
import { CONVERGED_MS, FENCE_MS, FENCE_REPLICATED_MS, judge, type Measured, MUTE_MS } from "../../../bench/matrix/judge.ts";

const GOOD: Measured = {
  acked: 9000,
  lost: 0,
  rate: 1000,
  twoWritableMs: 0,
  addresses: 1,
  writable: { "cache-0": [{ from: 0, to: 9000 }], "cache-1": [] },
  convergedMs: 3000,
};

test("a good run meets all invariants", () => {
  expect(judge(GOOD, "none")).toEqual({ inv1: true, inv2: true, inv3: true, allowedLoss: 0 });
});

test("INV1: fails with two addresses of the Service, or with two writable servers for longer than FENCE_MS", () => {
  expect(judge({ ...GOOD, addresses: 2 }, "none").inv1).toBe(false);
  expect(judge({ ...GOOD, twoWritableMs: FENCE_MS }, "none").inv1).toBe(true);
  expect(judge({ ...GOOD, twoWritableMs: FENCE_MS + 1 }, "none").inv1).toBe(false);
});

test("INV1: fails if the prober has seen nothing", () => {
  expect(judge({ ...GOOD, addresses: 0 }, "none").inv1).toBe(false);
  expect(judge({ ...GOOD, writable: {} }, "none").inv1).toBe(false);
  expect(judge({ ...GOOD, writable: { "cache-0": [] } }, "none").inv1).toBe(false);
});

test("durable: the limit for two writable servers is shorter, and no fault may lose a write", () => {
  expect(judge({ ...GOOD, twoWritableMs: FENCE_REPLICATED_MS }, "isolated", true).inv1).toBe(true);
  expect(judge({ ...GOOD, twoWritableMs: FENCE_REPLICATED_MS + 1 }, "isolated", true).inv1).toBe(false);
  expect(judge({ ...GOOD, lost: 1 }, "isolated", true)).toMatchObject({ inv2: false, allowedLoss: 0 });
});

test("INV2: no write may be lost, except a limited number if the master died or was cut off", () => {
  expect(judge({ ...GOOD, lost: 1 }, "none").inv2).toBe(false);
  expect(judge({ ...GOOD, lost: 50 }, "death").inv2).toBe(true);
  expect(judge({ ...GOOD, lost: 51 }, "death").inv2).toBe(false);
  expect(judge({ ...GOOD, lost: FENCE_MS }, "isolated").inv2).toBe(true);
  expect(judge({ ...GOOD, lost: FENCE_MS + 1 }, "isolated").inv2).toBe(false);
  expect(judge({ ...GOOD, lost: MUTE_MS }, "mute").inv2).toBe(true);
  expect(judge({ ...GOOD, lost: MUTE_MS + 1 }, "mute").inv2).toBe(false);
});

test("INV3: the group must be whole in time", () => {
  expect(judge({ ...GOOD, convergedMs: CONVERGED_MS + 1 }, "none").inv3).toBe(false);
  expect(judge({ ...GOOD, convergedMs: undefined }, "none").inv3).toBe(false);
});

/**
 * All servers restart during a password change, and the only handler dies as soon as it has recovered the group. The
 * sentinels must be logged in by then, or they replace a master that works.
 */
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import type { Fault } from "./fault.ts";
import { readPlan } from "./plan-file.ts";
import { WorkerPool } from "./worker-pool.ts";

const BASE = readPlan(join(import.meta.dirname, "regressions", "sentinels-locked-out-of-restarted-servers.json"));
const OUTAGE: Fault[] = [
  { at: 1200, kind: "change password", ms: 15_000 },
  { at: 3423, kind: "kill all redis" },
  { at: 3723, kind: "kill handler at", command: "PUBLISH", afterMs: 2.6, ms: 5316 },
];
const staleWatches: Fault = { at: 1551, kind: "stale watches", delayMs: 2124, ms: 2403 };
const silentSentinel: Fault = { at: 400, kind: "freeze sentinel", target: "replica", ms: 16_000 };
const earlierRestart: Fault = { at: 1250, kind: "kill redis", target: "replica" };
const onVolumes = { volume: true, stateful: true, persistence: "aof" } as const;

const pool = new WorkerPool(1);
afterAll(() => pool.end());

test.each([
  ["with no other fault", [], {}],
  ["on volumes", [], onVolumes],
  ["with stale watches", [staleWatches], {}],
  ["with a silent sentinel", [silentSentinel], {}],
  ["if they were given the former password before", [staleWatches, silentSentinel, earlierRestart], onVolumes],
])("the sentinels keep the recovered master %s", async (_, more, shape) => {
  const faults = [...OUTAGE, ...more].sort((one, other) => one.at - other.at);
  const { broken, why, log } = await pool.run({ ...BASE, shape: { ...BASE.shape, ...shape }, faults }, true);
  const killedAt = log.findIndex((line) => line.includes("is killed"));
  expect(killedAt).toBeGreaterThan(0);
  expect(log.slice(killedAt).filter((line) => line.includes("+odown master"))).toEqual([]);
  expect({ broken, why }).toEqual({ broken: "", why: "" });
});

/** A master that stalls again and again loses its role, and one long script moves nothing. */
import { afterAll, expect, test } from "vitest";
import type { Fault } from "./fault.ts";
import { WorkerPool } from "./worker-pool.ts";

const pool = new WorkerPool(1);
afterAll(() => pool.end());

const SHAPE = {
  replicas: 3,
  stateful: false,
  persistence: "aof",
  volume: false,
  downAfterMs: 5000,
  failoverTimeoutMs: 10_000,
  handlers: 2,
  shared: false,
  guard: true,
} as const;

const stalls = (at: number, busyMs: number, freeMs: number, ms: number): Fault => ({
  at,
  kind: "busy redis",
  target: "master",
  busyMs,
  freeMs,
  ms,
});

/** Returns the leader's Events about stalls and changes of master. */
async function reasonsOf(...faults: Fault[]): Promise<string[]> {
  const { broken, why, log } = await pool.run({ seed: 1, shape: SHAPE, faults }, true);
  expect({ broken, why }).toEqual({ broken: "", why: "" });
  return log.flatMap((line) => /handler-A +(MasterStalling|HandedOver|FailedOver|FailoverBySentinel):/.exec(line)?.[1] ?? []);
}

test("a master that answers for 1 s in 11 loses its role by a switchover, and the next one keeps it", async () => {
  const reasons = await reasonsOf(stalls(8000, 10_000, 1000, 70_000), stalls(90_000, 10_000, 1000, 90_000));
  expect(reasons.filter((reason) => reason !== "MasterStalling")).toEqual(["HandedOver"]);
  expect([reasons[0], reasons.at(-1)]).toEqual(["MasterStalling", "MasterStalling"]);
});

test("a failover replaces a master that answers too briefly for a switchover", async () => {
  expect(await reasonsOf(stalls(8000, 16_000, 5, 90_000))).toContain("FailedOver");
});

test.for([
  ["one script of 9 s", stalls(8000, 9000, 1000, 9000)],
  ["a script of 9 s in each half minute", stalls(8000, 9000, 21_000, 120_000)],
] as const)("%s moves nothing", async ([, fault]) => {
  expect(await reasonsOf(fault)).toEqual([]);
});

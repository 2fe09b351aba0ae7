/** A master whose disk is full ends at each write. It loses its role, and no acknowledged write goes with it. */
import { afterAll, expect, test } from "vitest";
import type { Fault } from "./fault.ts";
import { WorkerPool } from "./worker-pool.ts";

const pool = new WorkerPool(1);
afterAll(() => pool.end());

const SHAPE = {
  replicas: 3,
  stateful: true,
  persistence: "aof",
  volume: true,
  fsyncsAlways: true,
  hasDefaultWait: true,
  downAfterMs: 5000,
  failoverTimeoutMs: 10_000,
  handlers: 2,
  shared: false,
} as const;

const FULL_DISK: Fault = { at: 10_000, kind: "full disk", target: "master", ms: 60_000 };
const RUNS = [1, 2].flatMap((seed) => [true, false].map((guard) => ({ seed, guard })));

/** Returns the reasons of the changes of master, and each server that has become a master, the group's first one too. */
async function changesOf({ seed, guard }, faults: Fault[]): Promise<{ reasons: string[]; masters: string[] }> {
  const { broken, why, lost, log } = await pool.run({ seed, shape: { ...SHAPE, guard }, faults }, true);
  expect({ broken, why, lost }).toEqual({ broken: "", why: "", lost: 0 });
  const all = (pattern: RegExp): string[] => log.flatMap((line) => pattern.exec(line)?.[1] ?? []);
  return {
    reasons: all(/handler-\w +(Recovered|HandedOver|FailedOver|FailoverBySentinel):/),
    masters: all(/(cache-\d) +becomes a master/),
  };
}

test.for(RUNS)("replicas in step take over after the second crash: %o", async (run) => {
  const { reasons, masters } = await changesOf(run, [FULL_DISK]);
  const [first] = masters;
  expect(masters).toEqual([first, first, expect.not.stringContaining(first)]);
  // The second crash can come within a millisecond of the recovery, before the handlers have reported that.
  expect(reasons.join()).toMatch(/^(Recovered,)?FailedOver$/);
});

test.for(RUNS)("replicas that were blocked get the master's writes first: %o", async (run) => {
  const blocked = (["replica", "other replica"] as const).map(
    (target): Fault => ({ at: 8000, kind: "lag", target, ms: 3000, delayMs: 2500 }),
  );
  // The delayed writes can arrive in time for a failover after the second crash.
  expect((await changesOf(run, [...blocked, FULL_DISK])).reasons.join()).toMatch(/^(Recovered,){1,2}(HandedOver|FailedOver)$/);
});

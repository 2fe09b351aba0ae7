/** Tests the simulator itself with a few runs. seeds.test.ts runs thousands of seeds. */
import { afterAll, expect, test } from "vitest";
import type { Plan } from "./thread.ts";
import { WorkerPool } from "./worker-pool.ts";

const pool = new WorkerPool(1);
afterAll(() => pool.end());

test("the same seed gives the same run, and the next seed a different one", async () => {
  const seeds = [3, 40, 41];
  const hashes: string[] = [];
  for (const seed of [...seeds, ...seeds]) hashes.push((await pool.run(seed, false)).hash);
  expect(hashes.slice(3)).toEqual(hashes.slice(0, 3));
  expect(new Set(hashes).size).toBe(3);
});

test("the group is healthy again after the death of its master", async () => {
  const plan: Plan = {
    seed: 5,
    shape: {
      replicas: 3,
      stateful: false,
      persistence: "none",
      volume: false,
      downAfterMs: 5000,
      failoverTimeoutMs: 10_000,
      handlers: 2,
      shared: false,
    },
    faults: [{ at: 100, kind: "kill redis", target: "master" }],
  };
  const verdict = await pool.run(plan, true);
  const log = verdict.log.join("\n");
  expect(verdict.broken).toBe("");
  expect(log).toMatch(
    /FAULT +kill redis target=master[\s\S]*MasterDead[\s\S]*becomes a master[\s\S]*FailedOver[\s\S]*is well again/,
  );
  expect(verdict.acknowledged).toBeGreaterThan(10);
});

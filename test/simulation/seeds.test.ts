/**
 * Runs the simulation with fixed seeds, with new seeds, and with two mutants (redis-ha with a deliberate bug).
 * `npm run simulate -- --seeds N` runs more seeds. To examine a failed seed, use `--seed N` (prints its events), or
 * `--first N --seeds 1` (shrinks the plan first).
 */
import { spawnSync } from "node:child_process";
import { availableParallelism } from "node:os";
import { expect, test } from "vitest";
import { MUTANTS } from "./mutants.ts";
import { shrink } from "./shrink.ts";
import type { Plan, Verdict } from "./thread.ts";
import { WorkerPool } from "./worker-pool.ts";

/** The number of seeds that are the same in every test run (test/README.md). */
const SEEDS = 2000;
/** The number of seeds that change with each commit. They derive from its hash, so a failure can be reproduced. */
const FRESH = 300;
/** The time limit of each test. It is long, because `npm test` runs this file at the lowest priority. */
const TEST_MS = 35 * 60_000;

/** Runs the seeds in parallel. Returns the failed seeds, and the total numbers of acknowledged writes and faults. */
async function runAll(seeds: readonly number[]): Promise<{ broken: string[]; acknowledged: number; faults: number }> {
  const jobs = availableParallelism();
  const pool = new WorkerPool(jobs);
  const found = { broken: [] as string[], acknowledged: 0, faults: 0 };
  const remaining = seeds.values();
  const work = async (): Promise<void> => {
    for (const seed of remaining) {
      const verdict = await pool.run(seed, false);
      found.acknowledged += verdict.acknowledged;
      found.faults += verdict.plan.faults.length;
      if (verdict.broken !== "") found.broken.push(`seed ${seed}: ${verdict.broken}: ${verdict.why}`);
    }
  };
  try {
    await Promise.all(Array.from({ length: jobs }, work));
  } finally {
    await pool.end();
  }
  return found;
}

test(
  `the invariants hold in ${SEEDS} runs`,
  async () => {
    const { broken, acknowledged, faults } = await runAll(Array.from({ length: SEEDS }, (_, at) => at + 1));
    expect(broken).toEqual([]);
    // Check that the runs were realistic: the clients wrote, and faults happened.
    expect(acknowledged).toBeGreaterThan(SEEDS * 50);
    expect(faults).toBeGreaterThan(SEEDS);
  },
  TEST_MS,
);

test(
  `the invariants hold for ${FRESH} seeds that depend on the commit`,
  async () => {
    const head = spawnSync("git", ["rev-parse", "HEAD"], { cwd: import.meta.dirname, encoding: "utf8" }).stdout;
    const first = 10_000_000 + (Number.parseInt(head.slice(0, 8), 16) || 0);
    const { broken, acknowledged } = await runAll(Array.from({ length: FRESH }, (_, at) => first + at));
    expect(acknowledged).toBeGreaterThan(FRESH * 50);
    const replay = (line: string): string =>
      `${line}. To make its plan smaller and replay it: npm run simulate -- --first ${/\d+/.exec(line)?.[0]} --seeds 1`;
    expect(broken.map(replay)).toEqual([]);
  },
  TEST_MS,
);

async function withMutant(name: string, run: (pool: WorkerPool) => Promise<void>): Promise<void> {
  const mutant = MUTANTS.find((one) => one.name === name);
  if (mutant === undefined) throw new Error(`there is no mutant "${name}"`);
  const pool = new WorkerPool(1, mutant.changes);
  try {
    await run(pool);
  } finally {
    await pool.end();
  }
}

test(
  "a mutant is found, and its plan is made smaller",
  async () => {
    const healthy = new WorkerPool(1);
    try {
      await withMutant("a timeout counts as proof", async (pool) => {
        const verdict = await firstOf(pool, ({ broken }) => broken !== "");
        const { plan } = await shrink(verdict, (candidate) => pool.run(candidate, false));
        expect(faultsOf(plan)).toBeLessThanOrEqual(faultsOf(verdict.plan));
        const again = await pool.run(plan, false);
        expect(again.broken).toBe(verdict.broken);
        // A plan that was saved as JSON and parsed again must produce exactly the same log (compared by its hash).
        expect((await pool.run(JSON.parse(JSON.stringify(plan)) as Plan, false)).hash).toBe(again.hash);
        expect((await healthy.run(plan, false)).broken).toBe("");
      });
    } finally {
      await healthy.end();
    }
  },
  TEST_MS,
);

test(
  "faults that do not matter for the bug are removed from the plan",
  async () => {
    await withMutant("new sentinels are not configured", async (pool) => {
      const verdict = await firstOf(pool, ({ broken, plan }) => broken !== "" && faultsOf(plan) >= 3);
      const { plan } = await shrink(verdict, (candidate) => pool.run(candidate, false));
      expect(faultsOf(plan)).toBe(0);
    });
  },
  TEST_MS,
);

/** The verdict of the first seed that meets the condition. */
async function firstOf(pool: WorkerPool, wanted: (verdict: Verdict) => boolean): Promise<Verdict> {
  for (let seed = 1; seed <= 200; seed += 1) {
    const verdict = await pool.run(seed, false);
    if (wanted(verdict)) return verdict;
  }
  throw new Error("200 seeds did not find it");
}

const faultsOf = ({ faults, early = [] }: Plan): number => faults.length + early.length;

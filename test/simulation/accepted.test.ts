/**
 * Replays the plans in accepted/. Each shows a loss that docs/promise.md lists: a replica with more writes is passed
 * over. If a plan stops losing these writes, move it to regressions/ and remove its case from that page.
 */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { readPlan } from "./plan-file.ts";
import { WorkerPool } from "./worker-pool.ts";

const FOLDER = join(import.meta.dirname, "accepted");
/** What the log says about the promotion that loses the writes. */
const PROMOTIONS: Readonly<Record<string, RegExp>> = {
  "late-replica-has-newer-aof-time.json": /Recovered: .* newest data files/,
  "replica-that-only-handlers-cannot-reach.json": /FailedOver: /,
};
/** A loss also depends on the random delays of a run, which every change of the models shifts. */
const SEEDS = 15;

const pool = new WorkerPool(1);
afterAll(() => pool.end());

test.each(readdirSync(FOLDER))("%s loses writes that a replica had", { timeout: 120_000 }, async (file) => {
  const plan = readPlan(join(FOLDER, file));
  let verdict = await pool.run(plan, true);
  for (let more = 1; more < SEEDS && verdict.broken === "" && verdict.passedOver === 0; more += 1)
    verdict = await pool.run({ ...plan, seed: plan.seed + more }, true);
  expect({ broken: verdict.broken, why: verdict.why }).toEqual({ broken: "", why: "" });
  expect(verdict.passedOver).toBeGreaterThan(0);
  expect(verdict.log).toContainEqual(expect.stringMatching(PROMOTIONS[file] ?? `an entry for ${file} in PROMOTIONS`));
});

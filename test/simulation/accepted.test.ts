/**
 * Replays the plans in accepted/. Each shows a loss that docs/promise.md lists.
 * If a plan stops losing these writes, move it to regressions/ and remove its case from that page.
 */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { readPlan } from "./plan-file.ts";
import { WorkerPool } from "./worker-pool.ts";

const FOLDER = join(import.meta.dirname, "accepted");
/** The count of the verdict that shows the loss, and what the log says about it. */
const LOSSES = {
  "late-replica-has-newer-aof-time.json": { count: "passedOver", log: /Recovered: .* newest data files/ },
  "replica-that-only-handlers-cannot-reach.json": { count: "passedOver", log: /FailedOver: / },
};
/** INV2 does not excuse this loss, so that any other way to it still fails a run. */
const UNANNOUNCED = "elected-sentinel-ends-before-its-hello.json";
/** A loss also depends on the random delays of a run, which every change of the models shifts. */
const SEEDS = 60;

const pool = new WorkerPool(1);
afterAll(() => pool.end());

test.each(readdirSync(FOLDER).filter((file) => file !== UNANNOUNCED))("%s has its documented loss", async (file) => {
  const { count, log } = LOSSES[file];
  const plan = readPlan(join(FOLDER, file));
  let verdict = await pool.run(plan, true);
  for (let more = 1; more < SEEDS && verdict.broken === "" && verdict[count] === 0; more += 1)
    verdict = await pool.run({ ...plan, seed: plan.seed + more }, true);
  expect({ broken: verdict.broken, why: verdict.why }).toEqual({ broken: "", why: "" });
  expect(verdict[count]).toBeGreaterThan(0);
  expect(verdict.log).toContainEqual(expect.stringMatching(log));
});

test(`${UNANNOUNCED} has its documented loss`, async () => {
  const plan = readPlan(join(FOLDER, UNANNOUNCED));
  let verdict = await pool.run(plan, true);
  for (let more = 1; more < SEEDS && verdict.broken !== "INV2"; more += 1)
    verdict = await pool.run({ ...plan, seed: plan.seed + more }, true);
  expect(verdict.broken).toBe("INV2");
  // The former master's guard and the handlers can each resume it.
  expect(verdict.log).toContainEqual(expect.stringMatching(/the guard makes this server the master again|MasterResumed/));
});

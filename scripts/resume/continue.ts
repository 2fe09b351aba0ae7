/** Continues a stage: runs only those of its checks that have not passed with their present inputs. */
import type { Result } from "../testing/stage-result.ts";
import type { Checkout, Limits, Run } from "../testing/stage-runners.ts";
import { hasPassed, type Standing, standingsOf } from "./journal.ts";

export interface Continued extends Result {
  /** each check of the stage, after this run */
  readonly standings: readonly Standing[];
}

/** The counts include the tests that passed earlier, so they are those of a run in one piece. */
export async function continueStage(run: Run, checkout: Checkout, limits: Limits): Promise<Continued> {
  const checks = await run.checks(checkout);
  if (checks.length === 0) throw new Error("there is no test");
  const before = standingsOf(checkout.root, checks);
  const earlier = before.filter(hasPassed);
  const open = before.filter((standing) => !hasPassed(standing)).map(({ check }) => check.name);
  console.log(`  ${earlier.length} of ${checks.length} have passed earlier`);

  const now: Result = open.length > 0 ? await run.start(checkout, limits, open) : { passed: 0, skipped: 0, failures: [] };
  const sumOf = (kind: "passed" | "skipped"): number => earlier.reduce((sum, { last }) => sum + (last?.[kind] ?? 0), now[kind]);
  const earlierFiles = Object.fromEntries(earlier.map(({ check, last }) => [check.name, last?.seconds ?? 0]));
  return {
    ...now,
    passed: sumOf("passed"),
    skipped: sumOf("skipped"),
    files: { ...earlierFiles, ...now.files },
    standings: standingsOf(checkout.root, checks),
  };
}

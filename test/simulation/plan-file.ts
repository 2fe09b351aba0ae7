/** Stores the plan of a failed simulation run (its group and faults, see plan.ts) in a file, for `--replay`. */
import { readFileSync, writeFileSync } from "node:fs";
import type { Plan } from "./thread.ts";

export function writePlan(file: string, plan: Plan): void {
  writeFileSync(file, `${JSON.stringify(plan, undefined, 2)}\n`);
}

/** Throws if the file has no plan. */
export function readPlan(file: string): Plan {
  const read: unknown = JSON.parse(readFileSync(file, "utf8"));
  if (typeof read !== "object" || read === null || !("seed" in read) || !("faults" in read) || !Array.isArray(read.faults))
    throw new Error(`${file} holds no plan; npm run simulate writes one where a seed fails (--keep FILE)`);
  return read as unknown as Plan;
}

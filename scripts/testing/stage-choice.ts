/** Decides which stages of `npm test` this machine runs. */
import type { Need } from "../cluster/prerequisites.ts";

/** These belong to the kind of machine or user. Anything else that is missing can be set up, so it ends the run. */
const REASONS_TO_SKIP: readonly Need[] = ["debian", "root"];

export interface StageChoice {
  /** the stages that are left out, each with what it lacks */
  readonly skipped: ReadonlyMap<string, readonly string[]>;
  /** what the other stages need, and what of that is missing */
  readonly needs: readonly Need[];
  readonly missing: readonly string[];
}

export async function chooseStages(
  needsOfStages: ReadonlyMap<string, readonly Need[]>,
  maySkip: boolean,
  missingOf: (needs: readonly Need[]) => Promise<string[]>,
): Promise<StageChoice> {
  const skipped = new Map<string, string[]>();
  const needs: Need[] = [];
  for (const [name, own] of needsOfStages) {
    const lacks = maySkip ? await missingOf(own.filter((need) => REASONS_TO_SKIP.includes(need))) : [];
    if (lacks.length > 0) skipped.set(name, lacks);
    else needs.push(...own);
  }
  return { skipped, needs, missing: await missingOf(needs) };
}

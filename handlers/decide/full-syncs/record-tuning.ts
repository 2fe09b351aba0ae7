/** Keeps the record of the settings that redis-ha has changed for full syncs (handlers/decide/rules/tuning-record.ts). Pure. */

import type { Action } from "../../../model/plan.ts";
import type { Tuning } from "../../../model/servers/full-syncs.ts";
import type { Context, Step } from "../policy.ts";
import { withChange } from "../rules/tuning-record.ts";

/** No change waits for the API server, so the memory has the record until the Service does. */
export const tuningOf = ({ facts, memory }: Pick<Context, "facts" | "memory">): Tuning =>
  memory.unrecordedTuning ?? facts.masterService?.tuning ?? [];

/** Adds the changes of these actions to the record. */
export function recorded({ facts }: Context, before: Tuning, actions: readonly Action[]): Step {
  const tuning = actions.flatMap((one) => (one.kind === "tune-copies" && one.changes) || []).reduce(withChange, before);
  if (JSON.stringify(tuning) === JSON.stringify(facts.masterService?.tuning ?? []))
    return { actions, memory: { unrecordedTuning: undefined } };
  return { actions: [...actions, { kind: "record-tuning", tuning }], memory: { unrecordedTuning: tuning } };
}

/** The annotation MARK.tuning: the settings for full syncs that redis-ha has changed (docs/design/data.md). Pure. */

import * as v from "valibot";
import { validItems } from "../../../model/limits/schema.ts";
import { TUNED, type Tuned, type Tuning } from "../../../model/servers/full-syncs.ts";

/** How many servers' changes the record keeps for each setting. An adoption changes two at the same time. */
const KEPT_SERVERS = 3;
export const MAX_TUNING_LENGTH = 4096;

/** Adds a change to the record, in which the newest comes first. */
export function withChange(tuning: Tuning, change: Omit<Tuned, "sets">): Tuning {
  const ofSetting = tuning.filter(({ setting }) => setting === change.setting);
  const sets = (ofSetting.find(({ runId }) => runId === change.runId)?.sets ?? 0) + 1;
  const ofOthers = ofSetting.filter(({ runId }) => runId !== change.runId).slice(0, KEPT_SERVERS - 1);
  return [{ ...change, sets }, ...ofOthers, ...tuning.filter((one) => !ofSetting.includes(one))];
}

/** Leaves out malformed entries, because a tenant can write the annotation too. */
export const asTuning = (value: unknown): Tuning => v.parse(validItems(TUNED), value);

/** Warns that the group has lost all its data. The master records have that, so a later change of master does not hide it. Pure. */
import { REASON } from "../../../model/reasons.ts";
import { withHelp } from "../../../model/status/causes.ts";
import { CAUSES } from "../../../model/timing.ts";
import { NOTHING, type Policy } from "../policy.ts";

export const startedEmpty: Policy = ({ facts }) => {
  const { record, history = [] } = facts.masterService ?? {};
  // A restore has brought data back.
  const last = [record, ...history].find((one) => one?.isEmpty === true || one?.reason === REASON.Restored);
  if (last?.isEmpty !== true || facts.wallTime - Date.parse(last.since) > CAUSES.emptyShownMs) return NOTHING;
  const message = withHelp(
    `all pods were down, and none had data afterwards, so the group started empty at ${last.since}. All keys that it had are lost`,
    "restore a backup if you have one. To keep the keys next time, give the group volumes or an archive (docs/promise.md)",
  );
  return { actions: [], notices: [{ reason: REASON.StartedEmpty, message }] };
};

/** Names the data files that replaced masters have kept, and those for which a volume had no room. Plans no actions. */
import { lastAnswer } from "../../../model/members.ts";
import type { Notice } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { KEPT_FILES } from "../../../model/servers/kept-files.ts";
import { nameOfGroup } from "../../../model/status/verdict.ts";
import { listed } from "../../../model/text/short.ts";
import { CAUSES } from "../../../model/timing.ts";
import type { Policy } from "../policy.ts";

export const keptFiles: Policy = ({ facts }) => {
  const kept: string[] = [];
  const dropped: string[] = [];
  for (const member of facts.members) {
    const { state, at = 0 } = lastAnswer(member)?.keptFiles ?? {};
    const place = `pod ${member.pod.name} (PVC ${member.pod.volume})`;
    if (state === "kept") kept.push(`${place} until ${new Date(at + KEPT_FILES.keepMs).toISOString()}`);
    if (state === "dropped" && facts.wallTime - at < CAUSES.shownMs) dropped.push(place);
  }
  const notices: Notice[] = [];
  if (kept.length > 0)
    notices.push({
      reason: REASON.FilesKept,
      message:
        `the data files of a master that was replaced without a switchover are kept in ${KEPT_FILES.folder} in the data folder of ${listed(kept)}, ` +
        `unless the volume needs the room. To see which of their keys the group lacks: redis-ha restore ${nameOfGroup(facts.group)} --kept --keys '*' --dry-run`,
    });
  if (dropped.length > 0)
    notices.push({
      reason: REASON.FilesDropped,
      message:
        `the data files that ${listed(dropped)} had as the master are not kept, because the volume needs the room for a full sync and a save. ` +
        "To keep them next time, enlarge the volume to four times the size of the data",
    });
  return { actions: [], notices };
};

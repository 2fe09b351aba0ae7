/** Names the data files that replaced masters have kept, or could not keep, if these may have lost writes. Plans no actions. */
import type { GroupFacts, MemberFact } from "../../../model/facts.ts";
import { lastAnswer } from "../../../model/members.ts";
import type { Notice } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { KEPT_FILES } from "../../../model/servers/kept-files.ts";
import { listed } from "../../../model/text/short.ts";
import { CAUSES, LOSSES } from "../../../model/timing.ts";
import type { Policy } from "../policy.ts";

const WHY_NOT_KEPT = {
  dropped:
    "the volume needs the room for a full sync and a save. To keep them next time, enlarge it to four times the size of the data",
  failed: "they could be neither linked nor copied. The log of its Redis container has the error",
} as const;

/** Whether the files that this pod has kept since `keptAt` can have a write that the group lacks. */
function mayHaveMore(member: MemberFact, keptAt: number, { masterService }: GroupFacts): boolean {
  const { record, history = [] } = masterService ?? {};
  // A later switchover leaves the kept files as they are.
  const successors = [record, ...history].filter((_, index) => history[index]?.volume === member.pod.volume);
  const loss = successors.find((one) => Date.parse(one?.since ?? "") < keptAt + LOSSES.clockSkewMs)?.losses?.at(-1);
  const report = lastAnswer(member)?.report;
  if (report?.origin?.kind === "copied") return true;
  // A replica keeps its files after a crash only in case somebody has replaced them.
  if (loss?.kind === "nothing" || (history.length > 0 && successors.length === 0)) return false;
  if (loss?.since === undefined || report?.appendonly !== false) return true;
  const since = Date.parse(loss.since) - LOSSES.clockSkewMs;
  // Only the start after the master's end has seen the snapshot that is kept.
  const hasSeenSnapshot = report.bootedAt > since && report.bootedAt < keptAt + LOSSES.clockSkewMs;
  return hasSeenSnapshot ? report.rdbModifiedAt >= since : loss.leastBytes !== undefined;
}

export const keptFiles: Policy = ({ facts }) => {
  const kept: string[] = [];
  const notices: Notice[] = [];
  for (const member of facts.members) {
    const { state, at = 0 } = lastAnswer(member)?.keptFiles ?? {};
    if (state === undefined || !mayHaveMore(member, at, facts)) continue;
    const place = `pod ${member.pod.name} (PVC ${member.pod.volume})`;
    if (state === "kept") kept.push(`${place} until ${new Date(at + KEPT_FILES.keepMs).toISOString()}`);
    else if (facts.wallTime - at < CAUSES.shownMs)
      notices.push({
        reason: REASON.FilesDropped,
        message: `the data files that ${place} had as the master are not kept, because ${WHY_NOT_KEPT[state]}`,
      });
  }
  if (kept.length > 0)
    notices.push({
      reason: REASON.FilesKept,
      message: `the last writes of a former master, or a backup, may be in the files that are kept on ${listed(kept)} (docs/recovery.md#kept-files)`,
    });
  return { actions: [], notices };
};

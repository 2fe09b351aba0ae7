/** Names the data files that replaced masters have kept, or could not keep, if these may have lost writes. Plans no actions. */
import type { GroupFacts, MemberFact } from "../../../model/facts.ts";
import { lastAnswer } from "../../../model/members.ts";
import type { Notice } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { KEPT_FILES } from "../../../model/servers/kept-files.ts";
import { listed } from "../../../model/text/short.ts";
import { CAUSES, LOSSES, RECOVERY } from "../../../model/timing.ts";
import type { Policy } from "../policy.ts";

const WHY_NOT_KEPT = {
  dropped:
    "the volume needs the room for a full sync and a save. To keep them next time, enlarge it to four times the size of the data",
  failed: "they could be neither linked nor copied. The log of its Redis container has the error",
} as const;

/**
 * Whether this pod has started together with the others after a stop, and only its volume had no note of that stop. A reverted
 * snapshot looks like that. So does the volume of a pod whose node was lost during the stop, and nothing tells them apart.
 */
function hasMissedStop(member: MemberFact, { members, masterService }: GroupFacts): boolean {
  const report = lastAnswer(member)?.report;
  if (report?.origin === undefined || report.origin.kind === "copied" || report.stoppedAt !== undefined) return false;
  // A crash leaves no note either.
  if (member.pod.restarts > 0) return false;
  const promotions = [masterService?.record, ...(masterService?.history ?? [])].map((one) => Date.parse(one?.since ?? ""));
  return members.some((other) => {
    const { stoppedAt, bootedAt = 0 } = lastAnswer(other)?.report ?? {};
    if (stoppedAt === undefined || stoppedAt > member.pod.createdAt + RECOVERY.sameStopMs) return false;
    const hadMasterSince = promotions.some(
      (at) => at > stoppedAt + RECOVERY.sameStopMs && at < report.bootedAt - LOSSES.clockSkewMs,
    );
    return !hadMasterSince && Math.abs(bootedAt - report.bootedAt) < 2 * RECOVERY.podStartMs;
  });
}

function passedOver(place: string, isKept: boolean): Notice {
  const next = isKept
    ? "If you have reverted it to a snapshot, restore the files that the pod keeps (docs/recovery.md#kept-files)"
    : "Its files could not be kept. To serve a snapshot, restore it as a new PVC (docs/recovery.md#restore-from-volume-snapshots)";
  return {
    reason: REASON.SourcePassedOver,
    message: `the group has started with the data of its last stop, and ${place} had older files. ${next}`,
  };
}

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
    if (state === undefined) continue;
    const place = `pod ${member.pod.name} (PVC ${member.pod.volume})`;
    const bootedAt = lastAnswer(member)?.report?.bootedAt ?? 0;
    const mayBeReverted = hasMissedStop(member, facts);
    // Files that were kept before this start have not made way for these.
    if (mayBeReverted && facts.wallTime - Math.max(at, bootedAt) < CAUSES.shownMs)
      notices.push(passedOver(place, state === "kept" && at >= bootedAt));
    if (!mayBeReverted && !mayHaveMore(member, at, facts)) continue;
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

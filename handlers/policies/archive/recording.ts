/** Makes one archiver beside a replica record, and reports what keeps writes from the archive. */
import type { GroupFacts, MemberFact } from "../../../model/facts.ts";
import { isRecording, type RedisMember, redisUp, sameAddress } from "../../../model/members.ts";
import type { Action, Notice } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { isRunning } from "../../../model/restore.ts";
import { ARCHIVING } from "../../../model/timing.ts";
import { NOTHING, type Policy } from "../policy.ts";
import { newestRevision, willStay } from "../successor.ts";
import { bestBy, order, sourceName, timeText, toSeeLog } from "./steps.ts";

/** Without a master it gives no order: the recorder may have the last writes of the group. */
export const recording: Policy = ({ facts, found, memory }) => {
  const service = facts.masterService;
  if (facts.settings.archive === undefined && facts.members.every(({ archiver }) => archiver === undefined)) return NOTHING;
  if (found.kind !== "confirmed" || service === undefined) return { actions: [], memory: { unrecordedSince: undefined } };
  // A link that is down for a moment is no reason to change the recorder, unless another replica has one.
  const replicas = [...redisUp(facts), ...facts.members.flatMap(lateRecorder)].filter(
    ({ member, redis }) => sameAddress(redis.master, found.address) && (isLinked({ member, redis }) || isRecording(member)),
  );
  const chosen = chooseRecorder(facts, replicas);
  const status = chosen?.member.archiver?.recording;
  const actions: Action[] = endedReplays(facts);
  if (chosen !== undefined && isLinked(chosen) && status?.owner !== service.uid)
    actions.push(order(chosen.member, { kind: "record", owner: service.uid }));
  // The former recorder goes on until the new one stores writes, because the new one's pod may be the next to end.
  const isReplaced = (member: MemberFact): boolean =>
    member === found.member || (member !== chosen?.member && status?.stage === "streaming");
  for (const member of facts.members)
    if (isRecording(member) && isReplaced(member)) actions.push(order(member, { kind: "stop" }));

  const works = chosen !== undefined && isLinked(chosen) && status !== undefined && status.stage !== "waiting";
  const unrecordedSince = works || facts.settings.archive === undefined ? undefined : (memory.unrecordedSince ?? facts.at);
  const isOverdue = facts.at - (unrecordedSince ?? facts.at) >= ARCHIVING.reportMs && status?.error === undefined;
  return {
    actions: facts.leading ? actions : [],
    notices: isOverdue ? [whyUnrecorded(facts, chosen ?? replicas[0])] : chosen ? reports(facts, chosen.member) : [],
    memory: { unrecordedSince },
  };
};

const isLinked = ({ redis }: RedisMember): boolean => redis.linkUp && !redis.syncing && !redis.loading;

/** A recorder whose Redis is late, as in a fork, with its last answer. A change of recorder can cost a new base. */
function lateRecorder(member: MemberFact): RedisMember[] {
  const { redis } = member;
  if (!isRecording(member) || (redis?.state !== "timeout" && redis?.state !== "unknown")) return [];
  return redis.last !== undefined && (redis.missedMs ?? redis.forMs) < ARCHIVING.answerMs ? [{ member, redis: redis.last }] : [];
}

function chooseRecorder(facts: GroupFacts, replicas: readonly RedisMember[]): RedisMember | undefined {
  const newest = newestRevision(facts);
  return bestBy(
    replicas.filter(({ member }) => member.archiver !== undefined && member.pod.settings.archive !== undefined),
    ({ member, redis }) => [
      isLinked({ member, redis }),
      !member.pod.terminating,
      isRecording(member),
      member.archiver?.recording?.stage === "streaming",
      member.archiver?.recording?.stage !== "stopping",
      willStay(member),
      member.pod.revision === newest,
    ],
  );
}

/** A replay that stays would answer the next outage with an old view of the store. */
function endedReplays({ members, masterService }: GroupFacts): Action[] {
  if (isRunning(masterService?.restoration)) return [];
  return members.flatMap((member) => {
    const id = member.archiver?.replay?.id;
    return id === undefined ? [] : [order(member, { kind: "cancel", id })];
  });
}

function whyUnrecorded(facts: GroupFacts, replica: RedisMember | undefined): Notice {
  if (replica === undefined || !isLinked(replica) || replica.member.pod.settings.archive === undefined)
    return {
      reason: REASON.ArchiveNoReplica,
      message:
        "new writes are not archived, because no replica with an archiver is in sync. The archive needs two Redis pods or more",
    };
  const { pod, archiver } = replica.member;
  return {
    reason: REASON.ArchiveFailing,
    message: `new writes are not archived, because the archiver of ${pod.name} does not ${archiver ? "record" : "answer"}. ${toSeeLog(facts, pod.name)}`,
  };
}

function reports(facts: GroupFacts, { pod, archiver }: MemberFact): Notice[] {
  if (archiver?.recording === undefined) return [];
  const { error, shared, warning } = archiver.recording;
  const gap = archiver.archive?.gaps.findLast(({ until }) => facts.wallTime - until < ARCHIVING.gapMs);
  const store = sourceName(pod.settings, "archive");
  const messages = [
    [REASON.ArchiveRecording, error === undefined ? `the archiver of ${pod.name} records to ${store}` : undefined],
    [REASON.ArchiveFailing, error && `new writes do not reach ${store}: ${error}`],
    [REASON.ArchiveShared, shared],
    [REASON.ArchiveWarning, warning],
    [REASON.ArchiveGap, gap && `no time between ${timeText(gap.from)} and ${timeText(gap.until)} can be restored from ${store}`],
  ] as const;
  return messages.flatMap(([reason, message]) => (message === undefined ? [] : [{ reason, message }]));
}

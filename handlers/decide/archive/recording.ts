/** Makes one archiver record, beside a replica if it can, and reports what keeps writes from the archive. */

import { isRunning } from "../../../model/archive/states.ts";
import type { GroupFacts, MemberFact } from "../../../model/facts.ts";
import { isRecording, type RedisMember, redisUp, sameAddress } from "../../../model/members.ts";
import type { Action, Notice } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { hasCopy } from "../../../model/servers/data-state.ts";
import { ARCHIVING } from "../../../model/timing.ts";
import { NOTHING, type Policy } from "../policy.ts";
import { newestRevision, willStay } from "../promotion/successor.ts";
import { minReplicasOf } from "../rules/min-replicas.ts";
import { bestBy, order, sourceName, timeText, toSeeLog } from "./steps.ts";

/** Without a master it gives no order: the recorder may have the last writes of the group. */
export const recording: Policy = ({ facts, found, memory }) => {
  // The Service may be deleted together with the pods.
  const owner = facts.masterService?.uid ?? facts.members.find(isRecording)?.archiver?.recording?.owner;
  if (facts.settings.archive === undefined && facts.members.every(({ archiver }) => archiver === undefined)) return NOTHING;
  if (found.kind !== "confirmed" || owner === undefined) return { actions: [], memory: { unrecordedSince: undefined } };
  // A link that is down for a moment is no reason to change the recorder, unless another replica has one.
  const replicas = [...redisUp(facts), ...facts.members.flatMap(lateRecorder)].filter(
    ({ member, redis }) => sameAddress(redis.master, found.address) && (isLinked({ member, redis }) || isRecording(member)),
  );
  const masters = masterMayRecord(facts, found, memory.unrecordedSince) ? [found] : [];
  const chosen = chooseRecorder(facts, [...replicas, ...masters]);
  const status = chosen?.member.archiver?.recording;
  const actions = [...endedReplays(facts), ...orders(facts, found, chosen, owner)];

  const works = chosen !== undefined && isLinked(chosen) && status !== undefined && status.stage !== "waiting";
  const unrecordedSince = works || facts.settings.archive === undefined ? undefined : (memory.unrecordedSince ?? facts.at);
  const isOverdue = facts.at - (unrecordedSince ?? facts.at) >= ARCHIVING.reportMs && status?.error === undefined;
  return {
    actions: facts.leading ? actions : [],
    notices: isOverdue
      ? [whyUnrecorded(facts, chosen ?? replicas[0] ?? masters[0])]
      : chosen
        ? reports(facts, chosen.member)
        : [],
    memory: { unrecordedSince },
  };
};

function orders(facts: GroupFacts, master: RedisMember, chosen: RedisMember | undefined, owner: string): Action[] {
  // A master ends after its replicas, so only its archiver can get the last writes.
  const allEnd = master.member.pod.terminating && hasArchiver(master) && chosen?.member.pod.terminating !== false;
  const wanted = new Set([...(chosen && isLinked(chosen) ? [chosen.member] : []), ...(allEnd ? [master.member] : [])]);
  const starting = [...wanted].filter(({ archiver }) => archiver?.recording?.owner !== owner);
  const former = facts.members.filter((member) => isRecording(member) && member !== chosen?.member && !wanted.has(member));
  const relieve = (member: MemberFact): Action[] => {
    const isMaster = member === master.member;
    // The former recorder goes on until the new one stores writes, because the new one's pod may be the next to end.
    if (chosen?.member.archiver?.recording?.stage === "streaming" || (isMaster && needsReplicas(master)))
      return [order(member, { kind: "stop" })];
    // A new replica can only continue an archive that ends after its own start.
    return isMaster && starting.length > 0 ? [order(member, { kind: "flush" })] : [];
  };
  return [...starting.map((member) => order(member, { kind: "record", owner })), ...former.flatMap(relieve)];
}

const isLinked = ({ redis }: RedisMember): boolean => redis.role === "master" || hasCopy(redis, redis.master);
const hasArchiver = ({ member }: RedisMember): boolean =>
  member.archiver !== undefined && member.pod.settings.archive !== undefined;
/** Such a master would count an archiver as one of them. */
const needsReplicas = ({ redis }: RedisMember): boolean => minReplicasOf(redis) > 0;

function masterMayRecord(facts: GroupFacts, master: RedisMember, unrecordedSince: number = facts.at): boolean {
  const expectsReplica = redisUp(facts).some(({ member }) => member !== master.member && !member.pod.terminating);
  const hasWaited = isRecording(master.member) || facts.at - unrecordedSince >= ARCHIVING.replicaMs;
  return !needsReplicas(master) && (hasWaited || !expectsReplica);
}

/** A recorder whose Redis is late, as in a fork, with its last answer. A change of recorder can cost a new base. */
function lateRecorder(member: MemberFact): RedisMember[] {
  const { redis } = member;
  if (!isRecording(member) || (redis?.state !== "timeout" && redis?.state !== "unknown")) return [];
  return redis.last !== undefined && (redis.missedMs ?? redis.forMs) < ARCHIVING.answerMs ? [{ member, redis: redis.last }] : [];
}

function chooseRecorder(facts: GroupFacts, servers: readonly RedisMember[]): RedisMember | undefined {
  const newest = newestRevision(facts);
  return bestBy(servers.filter(hasArchiver), ({ member, redis }) => [
    isLinked({ member, redis }),
    !member.pod.terminating,
    // Of pods that stay, a replica spares the master. Of pods that end, the master is the last.
    (redis.role === "master") === member.pod.terminating,
    isRecording(member),
    member.archiver?.recording?.stage === "streaming",
    member.archiver?.recording?.stage !== "stopping",
    willStay(member),
    member.pod.revision === newest,
  ]);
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
      message: "new writes are not archived, because no replica with an archiver is in sync, and the master cannot record",
    };
  const { pod, archiver } = replica.member;
  return {
    reason: REASON.ArchiveFailing,
    message: `new writes are not archived, because the archiver of ${pod.name} does not ${archiver ? "record" : "answer"}. ${toSeeLog(facts, pod.name)}`,
  };
}

/** Each restore interrupts the recording. That gap is no fault if a user has asked for the restore. */
function endOfRequestedRestore({ masterService }: GroupFacts): number | undefined {
  if (masterService?.restoration?.request === undefined) return undefined;
  const records = [masterService.record, ...masterService.history];
  const last = records.find((record) => record?.reason === REASON.Restored || record?.reason === REASON.RestoreFailed);
  return last && Date.parse(last.since);
}

function reports(facts: GroupFacts, { pod, archiver }: MemberFact): Notice[] {
  if (archiver?.recording === undefined) return [];
  const { error, shared, warning } = archiver.recording;
  const restoredAt = endOfRequestedRestore(facts) ?? Number.NEGATIVE_INFINITY;
  const gap = archiver.archive?.gaps.findLast(({ from, until }) => from > restoredAt && facts.wallTime - until < ARCHIVING.gapMs);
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

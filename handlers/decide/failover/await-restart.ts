/**
 * Waits for a master whose container has ended, if its append-only file (AOF) may have writes that no replica has. A failover
 * would then lose more than the server's own `appendfsync` allows (docs/design/failover.md). Pure.
 */

import type { GroupFacts, MasterRecord, MemberFact } from "../../../model/facts.ts";
import {
  lastAnswer,
  majority,
  nameOf,
  ownRedis,
  type RedisMember,
  sentinelLeadsFailover,
  sentinelsReaching,
  votingSentinels,
} from "../../../model/members.ts";
import type { Memory } from "../../../model/memory.ts";
import { PLACEHOLDER } from "../../../model/names.ts";
import { REASON } from "../../../model/reasons.ts";
import { appendfsyncOf } from "../../../model/servers/data-state.ts";
import { FAILOVER } from "../../../model/timing.ts";
import { isEmptied } from "../data/files.ts";
import { hasLastMastersFiles } from "../data/last-master.ts";
import { includes, positionOf } from "../data/position.ts";
import { type Context, NOTHING, type Policy, type Step, waitingForFailover } from "../policy.ts";
import { toChoose, toPreview } from "../promotion/choice.ts";
import { type LostMaster, lostMasterOf } from "../promotion/lost-master.ts";
import { promotion } from "../promotion/plan.ts";
import { hasMastersData } from "../promotion/successor.ts";
import { isWithdrawn, priorityChanges } from "../sentinels/priorities.ts";
import { keepsCrashing } from "./crash-loop.ts";

export const awaitRestart: Policy = (context): Step => {
  const { facts, found, memory } = context;
  const lost = lostMasterOf(context);
  if (found.kind !== "named" || lost === undefined) return NOTHING;
  // Only the first round without a master shows whether the replicas were blocked when it ended.
  const lostFile = memory.lostFile ?? compareWithReplicas(context, lost.electable);
  const master = found.member;
  const mayHaveMore =
    master !== undefined && (lostFile === "ahead" || (lostFile === "unsure" && !keepsCrashing(context, master)));
  if (mayHaveMore && isWorthWaiting(context, lost, master)) {
    const restart = lostFile === "unsure" ? restartOf(memory, master) : undefined;
    const step = promoteIfLoaded(context, master) ?? wait(context, master);
    return { ...step, memory: { lostFile, awaitsRestart: true, restart, electable: undefined } };
  }
  if (memory.awaitsRestart !== true || !facts.leading) return { actions: [], memory: { lostFile } };
  // The failover follows in the next round, because it may need Sentinel to choose one of these replicas.
  const actions = priorityChanges({ ...context, memory: { ...memory, awaitsRestart: false } });
  return { actions, state: "masterless", stop: actions.length > 0, memory: { lostFile, awaitsRestart: false } };
};

function compareWithReplicas({ facts, memory }: Context, replicas: readonly RedisMember[]): NonNullable<Memory["lostFile"]> {
  if (facts.settings.promotion === "sentinel") return "copied";
  if (memory.master === undefined) {
    // This process never saw the master. The replicas have its settings, and show whether an earlier leader has waited.
    const withFile = replicas.filter(({ redis }) => redis.appendonly === true);
    const mayHaveMore = withFile.length > 0 && withFile.every((one) => appendfsyncOf(one.redis) === "always" || isWithdrawn(one));
    return mayHaveMore ? "ahead" : "copied";
  }
  const { appendfsync, replid, writesEndAt = 0 } = memory.master;
  if (appendfsync === undefined) return "copied";
  const isCopied = replicas.some(({ redis }) => includes(positionOf(redis), { replid, offset: writesEndAt }));
  if (appendfsync === "always") return isCopied ? "unsure" : "ahead";
  // The file can lack a write that WAIT has confirmed, because a running fsync delays the next write to it.
  return isCopied || (facts.settings.minReplicasToWrite ?? 0) > 0 ? "copied" : "ahead";
}

/** What crash-loop.ts needs if the restarted server ends again. */
function restartOf({ master, lostAt, restart }: Memory, member: MemberFact): Memory["restart"] {
  const { runId, lastWrite } = ownRedis(member) ?? {};
  if (master === undefined || runId === undefined || lastWrite === undefined) return restart;
  return { master, lostAt, runId, count: lastWrite.count };
}

function isWorthWaiting({ facts, memory }: Context, lost: LostMaster, master: MemberFact): boolean {
  const { record, replid, begun } = lost;
  const { pod } = master;
  const isSilent = master.redis?.state === "timeout" && master.sentinel?.state === "timeout";
  const isPodLost = pod.terminating || pod.ended || pod.orphan || pod.nodeLost !== undefined || isSilent;
  const isLastMaster = pod.uid === record.uid && pod.uid === (memory.master?.uid ?? record.uid);
  if (isPodLost || !isLastMaster || lost.steppedDown !== undefined || begun.length > 0 || facts.hint !== undefined) return false;
  // Without a replica that a failover could promote, the policy `recover` compares the files.
  if (!facts.members.some((member) => member !== master && mayHaveCopy(member, replid))) return false;
  const progressAt = Math.max(memory.lostAt ?? facts.at, memory.progress?.get(pod.uid)?.at ?? 0);
  if (facts.at - progressAt >= FAILOVER.restartMs) return false;
  const redis = ownRedis(master);
  // A server answers nothing while it loads one large value.
  if (redis === undefined) return master.redis?.state === "refused" || pod.containerEnded || memory.awaitsRestart === true;
  return redis.master?.port === PLACEHOLDER.port && (redis.loading || hasItsFile({ member: master, redis }, record));
}

function mayHaveCopy(member: MemberFact, replid: string): boolean {
  const redis = lastAnswer(member);
  return redis !== undefined && member.redis?.state !== "refused" && hasMastersData({ member, redis }, replid);
}

const hasItsFile = (server: RedisMember, record: MasterRecord): boolean =>
  server.redis.report?.appendonly === true && hasLastMastersFiles(server, record) && (server.redis.keys > 0 || isEmptied(server));

/** Priority 0 keeps Sentinel from failing over meanwhile. */
function wait(context: Context, master: MemberFact): Step {
  const { facts, memory } = context;
  const message =
    `master ${nameOf(master)} has ended, and its append-only file may have writes that no replica has. ` +
    `redis-ha waits until it has restarted, and fails over after ${FAILOVER.restartMs / 1000} s without progress. ` +
    `${toPreview(facts)}. To give up these writes now, choose a master: ${toChoose(facts)}`;
  return {
    ...waitingForFailover(REASON.WaitingForLastMaster, message),
    actions: priorityChanges({ ...context, memory: { ...memory, awaitsRestart: true } }),
  };
}

function promoteIfLoaded(context: Context, master: MemberFact): Step | undefined {
  const { facts, found, memory } = context;
  if (ownRedis(master)?.loading !== false || found.kind !== "named" || !isReadyToPromote(facts, memory)) return undefined;
  if (votingSentinels(facts, found.address).length < majority(facts)) return undefined;
  // Sentinels that still miss the master would elect a replica that has its priority, and discard the master's new writes.
  const mayBeElected = facts.members.some((member) => member !== master && (lastAnswer(member)?.priority ?? 0) !== 0);
  if (mayBeElected && sentinelsReaching(facts, found.address).length < majority(facts)) return undefined;
  return promotion(context, {
    cause: "recovery",
    isUrgent: true,
    candidates: [{ member: master }],
    votes: majority(facts),
    reason: REASON.Recovered,
    message: `${nameOf(master)} has restarted from its append-only file, and is the master again`,
  });
}

/** Sentinels that cannot log in to the restarted server would replace it. */
const isReadyToPromote = (facts: GroupFacts, memory: Memory): boolean =>
  facts.leading && facts.loginsPending !== true && !sentinelLeadsFailover(facts) && facts.at >= memory.promoteNotBefore;

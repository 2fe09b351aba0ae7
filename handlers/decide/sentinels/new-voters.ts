/**
 * Decides when a new sentinel must not watch the master yet (docs/design/failover.md). A sentinel that starts during a partition can
 * make the side without the master a majority. The election there would discard all writes since the partition began.
 * `may_vote` in docker/boot/sentinel leaves the doubtful cases to these functions. Pure.
 */

import type { Address, GroupFacts, MemberFact } from "../../../model/facts.ts";
import {
  lastAnswer,
  majority,
  memberAt,
  monitoring,
  ownRedis,
  redisMembers,
  redisUp,
  sameAddress,
  sentinelsUp,
  votingSentinels,
} from "../../../model/members.ts";
import { SENTINELS } from "../../../model/timing.ts";
import { minReplicasOf } from "../rules/min-replicas.ts";

/** The members whose sentinel answers, but watches no master. */
export const idleSentinels = (facts: GroupFacts): MemberFact[] =>
  sentinelsUp(facts).flatMap(({ member, sentinel }) => (sentinel.master === undefined ? member : []));

/**
 * Returns the silent pods that new sentinels must wait for before they vote on the lost master. Such a pod may have
 * taken or received writes behind a partition. Empty if the new sentinels may vote.
 */
export function awaitedBeforeVoting(facts: GroupFacts, lost: Address): MemberFact[] {
  if (votingSentinels(facts, lost).length >= majority(facts) || hasStoppedWrites(facts, lost)) return [];
  return redisMembers(facts).filter(
    ({ pod, redis }) => !pod.orphan && (redis?.state === "timeout" || (redis?.state === "unknown" && !pod.containerEnded)),
  );
}

/**
 * Whether min-replicas-to-write has stopped the lost master: too few of the replicas in its last answer can be on its
 * side. One of the others must have been up to date then.
 */
function hasStoppedWrites(facts: GroupFacts, lost: Address): boolean {
  const member = memberAt(facts, lost);
  const last = member && lastAnswer(member);
  if (member === undefined || last?.role !== "master") return false;
  const here = last.replicas.filter(({ ip }) => redisUp(facts).some((one) => one.member.pod.ip === ip));
  const isUpToDate = here.some(({ online, lagS }) => online && lagS <= member.pod.settings.minReplicasMaxLagS);
  return isUpToDate && last.replicas.length - here.length < minReplicasOf(last);
}

/**
 * Returns the new sentinels that must not watch a master that redis-ha reaches: they may be cut off from it, and would
 * form a majority with the sentinels that are. A replication link proves that a pod reaches the master.
 */
export function mayOutvote(facts: GroupFacts, master: Address): MemberFact[] {
  const apart = monitoring(facts).filter(
    (one) => sameAddress(one.master.address, master) && (one.master.unansweredMs ?? 0) >= SENTINELS.unansweredMs,
  );
  const doubtful = idleSentinels(facts).filter(
    (member) => member.pod.hasRedis && member !== memberAt(facts, master) && ownRedis(member)?.linkUp !== true,
  );
  return apart.length > 0 && apart.length + doubtful.length >= majority(facts) ? doubtful : [];
}

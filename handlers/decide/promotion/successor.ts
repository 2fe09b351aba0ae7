/**
 * Finds and sorts the replicas that may become the next master, for failover and hand-over. Pure. A failover reads the
 * offsets again before the promotion, and takes the replica with the highest offset (`freshest` in act/promote.ts).
 */

import type { Address, GroupFacts, MemberFact } from "../../../model/facts.ts";
import {
  addressOf,
  couldChooseForMs,
  hasReplid,
  isRecording,
  lastAnswer,
  lostForMs,
  memberAt,
  type RedisMember,
  redisUp,
  sameAddress,
} from "../../../model/members.ts";
import type { Memory } from "../../../model/memory.ts";
import { dataState, hasCopy } from "../../../model/servers/data-state.ts";
import { canFollow } from "../../../model/servers/rdb-format.ts";
import { FAILOVER } from "../../../model/timing.ts";
import { isOnVitalNode } from "../../../model/workloads/nodes.ts";
import { compareServers, NO_OFFSET } from "../data/position.ts";
import { isEnding } from "../rules/stopping.ts";

/**
 * Whether a replica still has the lost master's data: the same replication history, and a valid offset. This can also
 * be true during a full sync, because the replica keeps its old data and offset until it loads the snapshot (docs/design/failover.md).
 * @param replid the replication ID of the lost master. If it is "" (unknown), any history is accepted
 */
export function hasMastersData(one: RedisMember, replid: string): boolean {
  const { redis } = one;
  if (redis.role !== "replica" || redis.loading || redis.offset <= NO_OFFSET) return false;
  return replid === "" || hasReplid(redis, replid);
}

/**
 * Replicas that a failover may promote: they have the lost master's replication history, and followed that master until
 * its loss. A replica that was restarted or cut off for long may have old data, so it is left to `recover`.
 * @param lostAt when the master was lost
 */
export function fitForFailover(facts: GroupFacts, replid: string, lostAt: number | undefined): RedisMember[] {
  const lostFor = lostForMs(facts, lostAt);
  const up = redisUp(facts);
  const fit = up.filter((one) => isFit(one, replid, lostFor));
  if (replid === "") {
    // Offsets of different histories cannot be compared. Never take an empty server while another one has data.
    const data = fit.filter(({ redis }) => redis.keys > 0);
    return data.length > 0 ? data : fit;
  }
  // Also accept a replica that is ahead of all fit replicas. Example: a demoted master that has not connected to its
  // successor yet. `isFit` rejects it because its link was never up, but it can have the newest data.
  const isAhead = (one: RedisMember): boolean =>
    isEligible(one, "") && fit.length > 0 && fit.every((other) => compareServers(one, other) === "newer");
  return up.filter((one) => fit.includes(one) || isAhead(one));
}

/**
 * Returns the unreachable servers that a failover should still wait for, because they may have the newest data. Such a
 * server is a promotable replica or a former master. Right after a hand-over, the former master has all writes. The
 * failover does not wait for a server that refuses connections.
 * @param lost the failed master; the failover does not wait for it
 */
export function silentCandidates(facts: GroupFacts, replid: string, memory: Memory, lost: MemberFact | undefined): MemberFact[] {
  const lostFor = lostForMs(facts, memory.lostAt);
  const waitedMs = couldChooseForMs(facts, memory);
  if (waitedMs >= FAILOVER.silentReplicasInAllMs) return [];
  const isEarly = waitedMs < FAILOVER.silentReplicaMs;
  const answering = fitForFailover(facts, replid, memory.lostAt);
  return facts.members.filter((member) => {
    const { pod, redis } = member;
    if (
      pod.ended ||
      pod.containerEnded ||
      redis === undefined ||
      (redis.state !== "timeout" && redis.state !== "unknown") ||
      redis.last === undefined
    )
      return false;
    const last = { member, redis: redis.last };
    // The state is `unknown` while a closed connection is opened again, for example after CLIENT KILL in a hand-over.
    const isRecent = redis.state === "unknown" || redis.forMs < lostFor + FAILOVER.silentReplicaMs;
    // A server that had more data than all reachable candidates gets its own timeout. That timeout starts when the
    // server stops answering, even late in the failover (docs/design/failover.md).
    const isAhead =
      (redis.state === "unknown" || redis.forMs < FAILOVER.silentReplicaMs) &&
      answering.every((other) => compareServers(last, other) === "newer");
    const isFormerMaster = redis.last.role === "master" && member !== lost && !pod.orphan;
    // As in `fitForFailover`: a demoted master may never have connected to its successor.
    const wouldWin = isAhead && answering.length > 0 && isEligible(last, "");
    return wouldWin || (((isEarly && isRecent) || isAhead) && (isFormerMaster || isFit(last, replid, lostFor)));
  });
}

function isFit(one: RedisMember, replid: string, lostFor: number): boolean {
  return isEligible(one, replid) && one.redis.linkDownMs <= lostFor + FAILOVER.staleReplicaMs;
}

function isEligible(one: RedisMember, replid: string): boolean {
  return hasMastersData(one, replid) && !one.member.pod.orphan && priorityOf(one.member) !== 0;
}

/** The default of replica-priority in Redis. */
const DEFAULT_PRIORITY = 100;

/**
 * Returns a replica's priority from the pod's annotation, or else from the user's Redis configuration. A replica with
 * priority 0 must not be promoted.
 */
export function priorityOf(member: MemberFact): number {
  return member.pod.settings.priority ?? lastAnswer(member)?.report?.priority ?? DEFAULT_PRIORITY;
}

/** Whether this pod will probably still run in a minute. */
export function willStay(member: MemberFact): boolean {
  return !isEnding(member) && !member.pod.nodeGoing;
}

/** The hash of the newest Redis pod's template. During a roll-out, this is the revision that is being rolled out. */
export function newestRevision(facts: GroupFacts): string {
  const pods = facts.members.filter(({ pod }) => pod.hasRedis && !pod.orphan).map(({ pod }) => pod);
  return [...pods].sort((a, b) => b.createdAt - a.createdAt || (a.name < b.name ? -1 : 1))[0]?.revision ?? "";
}

/** The versions of the servers that will have to follow the next master. A lost master may restart, so it counts too. */
function stayingVersions({ members }: GroupFacts): string[] {
  const staying = members.filter(({ pod }) => !pod.terminating && !pod.orphan && !pod.ended);
  return [...new Set(staying.flatMap((member) => lastAnswer(member)?.version ?? []))];
}

/**
 * Sorts candidates, best first. The criteria, in order: highest offset, has keys, can save, is ready, will stay, has its data on
 * disk, the others can follow its version (so that an upgrade can still be undone), newest revision, configured role
 * (`master`, then `auto`), lowest priority value (as in Redis), not beside the only control plane, pod name. There are
 * no ties, so all processes of redis-ha choose the same candidate.
 * @param byOffset false: compare offsets only after the priority. A hand-over lets the replica catch up anyway
 */
export function rank(facts: GroupFacts, candidates: readonly RedisMember[], byOffset: boolean): RedisMember[] {
  const newest = newestRevision(facts);
  const versions = stayingVersions(facts);
  const followable = new Set(versions.filter((ofMaster) => versions.every((version) => canFollow(version, ofMaster))));
  const score = ({ member, redis }: RedisMember): number =>
    (redis.keys > 0 ? 256 : 0) +
    (redis.cannotSave ? 0 : 128) +
    (member.pod.unready || isEnding(member) ? 0 : 64) +
    (willStay(member) ? 32 : 0) +
    (dataState(redis) === "on-disk" ? 16 : 0) +
    (followable.has(redis.version) ? 8 : 0) +
    (member.pod.revision === newest ? 4 : 0) +
    (member.pod.role === "master" ? 2 : 0) +
    (member.pod.role === "auto" ? 1 : 0);
  const isBesideControlPlane = ({ member }: RedisMember): boolean => isOnVitalNode(member.pod.node, facts.nodes);
  return [...candidates].sort((a, b) => {
    if (byOffset && a.redis.offset !== b.redis.offset) return b.redis.offset - a.redis.offset;
    return (
      score(b) - score(a) ||
      priorityOf(a.member) - priorityOf(b.member) ||
      Number(isBesideControlPlane(a)) - Number(isBesideControlPlane(b)) ||
      // The archiver beside a master cannot go on recording.
      Number(isRecording(a.member)) - Number(isRecording(b.member)) ||
      b.redis.offset - a.redis.offset ||
      (a.member.pod.name < b.member.pod.name ? -1 : 1)
    );
  });
}

/**
 * Whether a replica looks in sync by its offset, but is empty while its master has keys. Returns false for a replica
 * that is still catching up, because the keys may yet arrive.
 */
export function lacksData(facts: GroupFacts, { redis }: RedisMember, master: Address): boolean {
  if (redis.keys > 0) return false;
  const from = redisUp(facts).find(({ member }) => sameAddress(addressOf(member), master))?.redis;
  return from !== undefined && from.keys > 0 && redis.offset >= from.offset;
}

/**
 * Replicas of a living master that could take over without loss, the best one first. A replica whose files are unfinished
 * is one only if the master ends anyway, and no other replica can take over.
 */
export function handoverCandidates(facts: GroupFacts, master: Address): RedisMember[] {
  const able = redisUp(facts).filter(
    (one) =>
      hasCopy(one.redis, master) &&
      !isEnding(one.member) &&
      !one.member.pod.ended &&
      priorityOf(one.member) !== 0 &&
      !lacksData(facts, one, master),
  );
  const onDisk = able.filter(({ redis }) => dataState(redis) === "on-disk");
  const masterMember = memberAt(facts, master);
  const masterEnds = masterMember !== undefined && isEnding(masterMember);
  return rank(facts, onDisk.length === 0 && masterEnds ? able : onDisk, false);
}

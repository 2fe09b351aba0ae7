/**
 * Recognizes keys that a person has put on a volume while the group was stopped. No offset and no file time says how they
 * relate to the data of the other volumes (docs/design/data.md, "Data that was put back"). Pure.
 */
import type { GroupFacts } from "../../../model/facts.ts";
import { hasNeverReplicated, hasReplid, lastMasterOf, type RedisMember, redisUp } from "../../../model/members.ts";
import { RECOVERY } from "../../../model/timing.ts";
import { contentOf } from "../archive/content.ts";
import { fileTime, hasTimesOfCopy, isEmptied } from "../data/files.ts";
import { isLastMaster, unlessReplaced } from "../data/last-master.ts";
import { compare, includes, NO_OFFSET, positionOf, supersedes } from "../data/position.ts";
import { rankForRecovery } from "../data/rank.ts";
import { knownPool, withoutOldClaims } from "./newest-claim.ts";

/** Whether the last master's pod is gone, as after a scale to 0. After a power cut or a crash it is still there. */
export const wasStopped = (facts: GroupFacts): boolean => !facts.members.some(({ pod }) => pod.uid === lastMasterOf(facts)?.uid);

/** Whether the server has loaded an RDB file that belongs to none of the recorded masters. */
function hasUnknownHistory(facts: GroupFacts, { redis }: RedisMember): boolean {
  const record = lastMasterOf(facts);
  if (record === undefined || redis.report?.appendonly !== false) return false;
  return ![record, ...(facts.masterService?.history ?? [])].some(({ replid }) => hasReplid(redis, replid || undefined));
}

const claimCreatedAt = ({ claims }: GroupFacts, { member }: RedisMember): number | undefined =>
  claims?.find(({ name }) => name === member.pod.volume)?.createdAt;

const writtenAt = (server: RedisMember): number => server.redis.report?.origin?.writtenAt ?? fileTime(server);

/** When a PVC was created for data that existed already, as on a retained volume or in a snapshot; otherwise 0. */
function boundAt(facts: GroupFacts, server: RedisMember): number {
  const createdAt = claimCreatedAt(facts, server) ?? 0;
  return writtenAt(server) > 0 && createdAt > writtenAt(server) ? createdAt : 0;
}

/** When the files were copied onto the volume; otherwise 0. */
function copiedAt(facts: GroupFacts, server: RedisMember): number {
  const { kind, placedAt = 0 } = server.redis.report?.origin ?? {};
  if (hasUnknownHistory(facts, server)) return kind === "copied" || kind === "received" ? placedAt : 0;
  // The file of a full sync looks copied if the clocks of two nodes differ. That must not halt a group after a power cut.
  return kind === "copied" && wasStopped(facts) ? placedAt : 0;
}

/** When the volume last began to run beside a master. What it had by then has become the group's data, or was replaced. */
export function joinedAt(facts: GroupFacts, volume: string): number {
  const record = lastMasterOf(facts);
  const joined = facts.masterService?.joined;
  const hasOwnEntry = joined !== undefined && joined.size > 0 && facts.pool === undefined && volume !== record?.volume;
  const promotedAt = record === undefined || hasOwnEntry ? 0 : Date.parse(record.since);
  return Math.max(promotedAt, joined?.get(volume) ?? 0);
}

/** Whether the volume has run beside a master after the stop that left its files. Its whole folder was then put back. */
function isOfEarlierStop(facts: GroupFacts, { member, redis }: RedisMember, volume: string): boolean {
  // The time of a promotion proves nothing: pods that end together can still elect a master after the first has stopped.
  const ranAt = facts.masterService?.joined?.get(volume) ?? 0;
  // The present pod does not count: it has started after that stop.
  return member.pod.createdAt > ranAt && (redis.report?.stoppedAt ?? ranAt) + RECOVERY.sameStopMs < ranAt;
}

export function hasFilesPutBack(facts: GroupFacts, server: RedisMember): boolean {
  const { volume } = server.member.pod;
  if (volume === undefined) return false;
  return (
    isOfEarlierStop(facts, server, volume) || Math.max(copiedAt(facts, server), boundAt(facts, server)) > joinedAt(facts, volume)
  );
}

/** Whether all PVCs are newer than the master record, as after the restore of a namespace. That record then fits their data. */
export function areRestoredTogether(facts: GroupFacts): boolean {
  const { claims = [] } = facts;
  const record = lastMasterOf(facts);
  const promotedAt = Date.parse(record?.since ?? "");
  // Under other names, the record does not say which volume was the master's.
  const canBeRanked = claims.some(({ name }) => name === record?.volume) || !redisUp(facts).some(hasTimesOfCopy);
  return claims.length > 0 && canBeRanked && claims.every(({ createdAt }) => createdAt > promotedAt);
}

/** Returns the servers with keys that were put back. There are none while a server has replicated since its start. */
function putBackServers(facts: GroupFacts): RedisMember[] {
  if (knownPool(facts)?.hasPlainPod === true || areRestoredTogether(facts)) return [];
  const up = redisUp(facts);
  const putBack = up.filter((one) => one.redis.keys > 0 && hasFilesPutBack(facts, one) && contentOf(facts, one) !== "partial");
  // One of them is a master already if its promotion was interrupted.
  const hasOnlyLoaded = (one: RedisMember): boolean =>
    one.redis.role === "master" ? putBack.includes(one) : hasNeverReplicated(one.redis);
  return up.every(hasOnlyLoaded) ? putBack : [];
}

/** Returns the server with the best keys that were put back. No other becomes the master, unless a person chooses it. */
export function bestPutBack(facts: GroupFacts): RedisMember | undefined {
  const putBack = putBackServers(facts).filter(({ member }) => !member.pod.orphan);
  const current = withoutOldClaims(facts, putBack);
  return rankForRecovery(current.length > 0 ? current : putBack, lastMasterOf(facts))[0];
}

/** Whether `own` has something that a start with `putBack` may undo: other keys, or the deletion of these very keys. */
function contradicts(own: RedisMember, putBack: RedisMember): boolean {
  const [ofOwn, ofPutBack] = [positionOf(own.redis), positionOf(putBack.redis)];
  return own.redis.keys === 0 ? isEmptied(own) && supersedes(ofOwn, ofPutBack) : !includes(ofPutBack, ofOwn);
}

/** Whether only file times say that `empty` is later than `other`, whose keys may never have been the group's. */
function isEmptiedByGuess(facts: GroupFacts, empty: RedisMember, other: RedisMember): boolean {
  if (
    other.redis.keys === 0 ||
    other.member.pod.volume === undefined ||
    supersedes(positionOf(empty.redis), positionOf(other.redis))
  )
    return false;
  if (boundAt(facts, other) > 0) return wasStopped(facts);
  const isSavedThere = other.redis.report?.origin?.kind === "saved";
  if (lastMasterOf(facts) === undefined) return !isSavedThere || claimCreatedAt(facts, other) === undefined;
  return wasStopped(facts) && hasUnknownHistory(facts, other) && (!isSavedThere || other.redis.offset <= NO_OFFSET);
}

/** Whether both have loaded copies of one file, or have every write of the same stop. Equal numbers of keys prove nothing. */
function haveSameFiles({ redis: { report: one } }: RedisMember, { redis: { report: other } }: RedisMember): boolean {
  if (one?.origin?.content !== undefined && one.origin.content === other?.origin?.content) return true;
  return one?.final !== undefined && other?.final !== undefined && compare(one.final, other.final) === "same";
}

/** The servers between which a person must choose. */
export interface Dispute {
  /** its keys were put back, or may have been */
  readonly putBack: RedisMember;
  /** those with other data; none if only the archive has some */
  readonly rivals: readonly RedisMember[];
}

/** Returns undefined if `chosen` may overwrite the other volumes, and the archive would not overwrite data that was put back. */
export function disputeOf(facts: GroupFacts, chosen: RedisMember, isArchiveAhead: boolean): Dispute | undefined {
  const record = lastMasterOf(facts);
  const ranked = rankForRecovery(withoutOldClaims(facts, redisUp(facts)), record && unlessReplaced(facts, record));
  const putBack = putBackServers(facts);
  if (!putBack.some(({ member }) => member === chosen.member)) {
    const doubted = ranked.find((other) => chosen.redis.keys === 0 && isEmptiedByGuess(facts, chosen, other));
    return doubted && { putBack: doubted, rivals: [chosen] };
  }
  const own = ranked.filter((one) => !putBack.includes(one));
  const isOwnDisputed = own.some((one) => contradicts(one, chosen) || (isEmptied(one) && hasFilesPutBack(facts, one)));
  // People often put the same backup on each volume. A backup tool copies all volumes of a running group, one after the other.
  // The newest of those is known from the master record, or from times that the copy has kept.
  const isNewestKnown = (record !== undefined && isLastMaster(chosen, record)) || !putBack.some(hasTimesOfCopy);
  const isSameBackup = (one: RedisMember): boolean =>
    haveSameFiles(one, chosen) ||
    (own.length === 0 && isNewestKnown && Math.abs(writtenAt(one) - writtenAt(chosen)) < RECOVERY.sameOutageMs);
  const otherBackups = putBack.filter((one) => !isSameBackup(one) && contradicts(one, chosen));
  const rivals = [...otherBackups, ...(isOwnDisputed ? own.slice(0, 1) : [])];
  return rivals.length > 0 || isArchiveAhead ? { putBack: chosen, rivals } : undefined;
}

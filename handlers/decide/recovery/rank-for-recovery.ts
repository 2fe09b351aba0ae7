/**
 * Finds which of several restarted servers has the freshest data (docs/design/data.md). Pure.
 *
 * A replication ID names a history of writes, and an offset is a place in it. A promotion continues the history under a new
 * ID, and keeps the former one as `replid2`. So offsets can be compared only in two ways:
 * - between two servers that share an ID (`hasLaterData`);
 * - within the last master's history, whose ID is in the master record (`hasRecordedId`, `hasMoreWritesOfLastMaster`).
 *
 * Where neither works, the times of the data files decide.
 */
import type { Address, GroupFacts, MasterRecord, MemberFact, RedisUp } from "../../../model/facts.ts";
import { hasReplid, missedAnswer, monitoring, type RedisMember, redisUp, sentinelsReaching } from "../../../model/members.ts";
import { plural } from "../../../model/text/plural.ts";
import { RECOVERY } from "../../../model/timing.ts";

/** Whether the server runs in the last confirmed master's pod, or uses that pod's volume. */
export function isLastMaster({ member }: RedisMember, record: MasterRecord): boolean {
  return member.pod.uid === record.uid || (record.volume !== undefined && member.pod.volume === record.volume);
}

/**
 * Returns the master record to use for the ranking. If Sentinel has failed over since the record was written, the
 * result has no pod UID and no volume. The ranking then does not prefer the replaced master.
 */
export function unlessReplaced(facts: GroupFacts, record: MasterRecord): MasterRecord {
  const isReplaced = monitoring(facts).some(
    ({ master: { configEpoch, address } }) =>
      configEpoch > record.epoch && address.ip !== record.ip && !isElectedStranger(facts, record, address),
  );
  if (!isReplaced) return record;
  const { volume: _, replid = "", ...rest } = record;
  // Clear the stale replication ID too. The ranking prefers servers with that ID, so old data could beat a snapshot of
  // the newer master. Keep the ID if a server has it as `replid2`: that server's offsets continue the old master's
  // offsets, so they can still be compared.
  const isContinued = redisUp(facts).some(({ redis }) => redis.replid2 === replid);
  return { ...rest, uid: "", replid: isContinued ? replid : "" };
}

/**
 * After an outage, Sentinel can elect another application's Redis at a replica's former address. A real successor may have had
 * that address too, but then its files are newer than the last master's by at least `down-after`.
 */
function isElectedStranger(facts: GroupFacts, record: MasterRecord, address: Address): boolean {
  const answers = sentinelsReaching(facts, address).some(({ sentinel }) => sentinel.master !== undefined);
  if (!answers || facts.members.some(({ pod }) => pod.ip === address.ip)) return false;
  const up = redisUp(facts);
  const last = up.find((one) => isLastMaster(one, record));
  return last === undefined || up.every((one) => fileTime(one) < fileTime(last) + facts.settings.downAfterMs);
}

/** Returns the last modification time of the data files at server start, in ms since 1970; 0 if there was no file. */
export function fileTime({ redis }: RedisMember): number {
  return Math.max(redis.report?.rdbModifiedAt ?? 0, redis.report?.aofModifiedAt ?? 0);
}

/** Whether a repair has cut off the end of the server's files. */
export const isRepaired = ({ redis }: RedisMember): boolean => redis.report?.repaired === true;

/** Like `fileTime`, but repaired files count as older than the intact files of the same outage. */
export const dataTime = (server: RedisMember): number => fileTime(server) - (isRepaired(server) ? RECOVERY.sameOutageMs : 0);

/** Whether the times of the server's files may say only in which order somebody has copied the volumes. */
export const hasTimesOfCopy = ({ redis }: RedisMember): boolean => redis.report?.hasTimesOfCopy === true;

const knownDataTime = (server: RedisMember): number => (hasTimesOfCopy(server) ? 0 : dataTime(server));

/** Whether server `a` has a higher offset than server `b` in the same replication history. */
export function isAheadInSameHistory({ redis: a }: RedisMember, { redis: b }: RedisMember): boolean {
  // Different IDs can still mean the same history: `b` has changed its ID, but has received no data since
  // (replication.c, slaveTryPartialResynchronization).
  const sharesFormerId = a.replid === b.replid2 && b.offset < (b.secondOffset ?? 0);
  return a.replid !== "" && (a.replid === b.replid || sharesFormerId) && a.offset > b.offset;
}

/** Whether `a` has continued the history of `b` under a new ID, and has come further than `b`. */
const isAheadUnderNewId = ({ redis: a }: RedisMember, { redis: b }: RedisMember): boolean =>
  b.replid !== "" && a.replid2 === b.replid && a.offset > b.offset;

/** Whether the offsets show that the data of `b` is an earlier state of that of `a`. */
export const hasLaterData = (a: RedisMember, b: RedisMember): boolean => isAheadInSameHistory(a, b) || isAheadUnderNewId(a, b);

/**
 * Whether a server is empty although its data files hold keys. The group must not start empty and overwrite these files
 * (docs/design/data.md).
 */
export function hasUnloadedFiles({ redis }: RedisMember): boolean {
  // Ignore a master. Also ignore a replica that has synced since its start: it may have copied an empty master.
  const copied = redis.role === "master" || redis.linkDownMs !== Number.MAX_SAFE_INTEGER;
  return redis.report?.holdsKeys === true && redis.keys === 0 && !redis.loading && !copied;
}

/**
 * The offset that INFO shows for a replica that cannot continue replication from any master, for example after a start
 * without a snapshot, or after a failed full sync (replication.c, genRedisInfoString).
 */
export const NO_OFFSET = 1;

/**
 * Whether a server has no keys because its master had none: it has a place in a replication history, or has loaded an
 * append-only file that was in use. A server that has lost its files, or has never had any, has neither.
 */
export function isEmptied(server: RedisMember): boolean {
  const { keys, loading, offset } = server.redis;
  if (keys > 0 || loading || hasUnloadedFiles(server) || isRepaired(server)) return false;
  return offset > NO_OFFSET || hasLoadedUsedAof(server);
}

const hasLoadedUsedAof = ({ redis: { report } }: RedisMember): boolean => report?.isAofUsed === true && report.deferred !== true;

/** A server that has replicated since its start is ahead of its files. */
export const hasOnlyFiles = (server: RedisMember): boolean =>
  fileTime(server) > 0 && server.redis.linkDownMs === Number.MAX_SAFE_INTEGER;

/**
 * Whether some of the servers have keys, and `one` proves that clients have deleted all of them since. An empty master
 * erases every other copy, so it needs a proof against each of these servers. File times are one only between
 * volumes that nobody has touched, which put-back.ts checks.
 */
export function provesKeysDeleted(one: RedisMember, servers: readonly RedisMember[], record: MasterRecord | undefined): boolean {
  const withKeys = servers.filter(({ redis }) => redis.keys > 0);
  return withKeys.length > 0 && isEmptied(one) && withKeys.every((other) => wasEmptiedAfter(one, other, record));
}

function wasEmptiedAfter(emptied: RedisMember, other: RedisMember, record: MasterRecord | undefined): boolean {
  if (hasLaterData(emptied, other)) return true;
  if (hasReplid(other.redis, emptied.redis.replid) || !hasOnlyFiles(other)) return false;
  // A restarted server saves its snapshot again when it ends. So the time of a snapshot from an earlier history proves nothing.
  if (record === undefined || !hasRecordedId(emptied, record))
    return hasLoadedUsedAof(emptied) && fileTime(emptied) > fileTime(other);
  return Math.max(fileTime(emptied), Date.parse(record.since)) > fileTime(other);
}

/** Says what `hasUnloadedFiles` found, and what a person can do. */
export const unloadedFilesMessage = (pod: string): string =>
  `pod ${pod} has a data file with keys that its server did not load: see the log of its redis container, then restart the pod`;

/**
 * Sorts the servers, freshest data first (docs/design/data.md). `grade` lists the criteria in order; a higher value is better. The
 * first criterion that differs decides. If none differs, the pod name decides.
 */
export function rankForRecovery(servers: readonly RedisMember[], record: MasterRecord | undefined): RedisMember[] {
  const hasLastData = (one: RedisMember): boolean => record !== undefined && hasLastMastersFiles(one, record);
  const lastMaster = record && servers.find((one) => hasLastData(one) && isComparableWithLastMaster(one, record));
  const hasLastMasterId = ({ redis }: RedisMember): boolean => redis.replid !== "" && redis.replid === lastMaster?.redis.replid;
  const serversBehind = (one: RedisMember): readonly RedisMember[] => servers.filter((other) => hasLaterData(one, other));
  const grade = (one: RedisMember): readonly number[] => [
    // Prefer a server that has data. An empty dataset is data too, if it is known to be the later one.
    one.redis.keys > 0 || provesKeysDeleted(one, servers, record) ? 1 : 0,
    // Prefer a master with the recorded replication ID. Its promotion began, but did not finish.
    one.redis.role === "master" && hasRecordedId(one, record) ? 1 : 0,
    // Prefer the last master if it restarted from an append-only file. Its replication ID is new, so its offset cannot
    // be compared.
    record !== undefined && hasLastData(one) && !isComparableWithLastMaster(one, record) ? 1 : 0,
    offsetInHistory(one, record),
    // Append-only files have no offset, but a stop may have shown that one of them is complete.
    record !== undefined && hasLastWrite(one, record) ? 1 : 0,
    // The last master may have restarted from a snapshot. Among the servers that share its replication ID, prefer the
    // higher offset. A replica can win: it may have saved at shutdown, while the master was killed without saving.
    hasLastMasterId(one) ? one.redis.offset : 0,
    // Prefer the last master, unless its files are from before its promotion.
    hasLastData(one) ? 1 : 0,
    // Prefer the newest data file. If A is ahead of B by offset, A's files count as at least as new as B's.
    Math.max(knownDataTime(one), ...serversBehind(one).map(knownDataTime)),
    // Prefer the server that is ahead of more servers by offset.
    serversBehind(one).length,
    one.redis.keys,
    // Prefer a pod that is not being deleted.
    one.member.pod.terminating ? 0 : 1,
  ];
  return [...servers].sort((a, b) => {
    const left = grade(a);
    const right = grade(b);
    for (let index = 0; index < left.length; index += 1) {
      const difference = (right[index] ?? 0) - (left[index] ?? 0);
      if (difference !== 0) return difference;
    }
    return a.member.pod.name < b.member.pod.name ? -1 : 1;
  });
}

/**
 * Whether the server's data can be compared with the last master's data. With the recorded replication ID, the offsets
 * decide. A snapshot with another ID counts as older, because the promotion created the recorded ID and later data
 * carries it. An append-only file stores no ID, so its data cannot be compared.
 */
function isComparableWithLastMaster(one: RedisMember, record: MasterRecord): boolean {
  return hasRecordedId(one, record) || one.redis.report?.appendonly === false;
}

/**
 * Whether this server has a snapshot from before the last master was promoted. An earlier master, or one of its
 * replicas, may have saved newer data.
 */
export function predatesPromotion(one: RedisMember, record: MasterRecord): boolean {
  return (record.replid ?? "") !== "" && one.redis.report?.appendonly === false && !hasRecordedId(one, record);
}

/**
 * Whether a server has restarted from append-only files that have no write since the last master's promotion. That master
 * may have had its data only in memory (model/servers/data-state.ts), so its files can be as old as its last full copy.
 */
function lacksWritesAsMaster(one: RedisMember, record: MasterRecord): boolean {
  const hasRestarted =
    one.redis.report?.appendonly === true && !hasRecordedId(one, record) && one.redis.linkDownMs === Number.MAX_SAFE_INTEGER;
  return hasRestarted && fileTime(one) < Date.parse(record.since);
}

/** Whether the server has the last master's files, and they are as new as that master's own writes. */
export const hasLastMastersFiles = (one: RedisMember, record: MasterRecord): boolean =>
  isLastMaster(one, record) && !predatesPromotion(one, record) && !lacksWritesAsMaster(one, record) && !isRepaired(one);

/** Whether the server is known to have loaded every write of the last master, because both were stopped together. */
export function hasLastWrite(one: RedisMember, record: MasterRecord): boolean {
  const { final, appendonly } = one.redis.report ?? {};
  if (final === undefined || final.replid !== record.replid || isRepaired(one)) return false;
  // The final save of a snapshot comes after the note, and may have failed.
  return appendonly === true || offsetInHistory(one, record) >= final.offset;
}

/** Whether the last master has loaded keys from its append-only file. No other server's files can rank before those. */
export function winsByAppendOnlyFile(one: RedisMember, record: MasterRecord): boolean {
  const { keys, loading, report } = one.redis;
  return (
    keys > 0 &&
    !loading &&
    report?.appendonly === true &&
    hasLastMastersFiles(one, record) &&
    !isComparableWithLastMaster(one, record)
  );
}

/** The offset of a server in the last master's replication history; 0 if the server has another history. */
const offsetInHistory = (one: RedisMember, record: MasterRecord | undefined): number =>
  hasRecordedId(one, record) ? one.redis.offset : 0;

/** Whether the offsets prove that `a` has more of the last master's writes than `b`. */
export const hasMoreWritesOfLastMaster = (a: RedisMember, b: RedisMember, record: MasterRecord): boolean =>
  isComparableWithLastMaster(b, record) && offsetInHistory(a, record) > offsetInHistory(b, record);

/** Whether the server's data belongs to the last master's history. */
function hasRecordedId({ redis }: RedisMember, record: MasterRecord | undefined): boolean {
  const replid = record?.replid;
  return replid !== undefined && replid !== "" && hasReplid(redis, replid);
}

/**
 * Returns the Event text that explains why `rankForRecovery` put this server first. The text must be the same in every
 * round, because a changed text is reported again.
 */
export function whyChosen(chosen: RedisMember, record: MasterRecord | undefined): string {
  const time = fileTime(chosen);
  const age = time === 0 ? "" : `, its files were last written at ${new Date(time).toISOString()}`;
  const keys = plural(chosen.redis.keys, "key");
  if (chosen.redis.report?.origin?.kind === "copied") return `its files were copied onto its volume, ${keys}${age}`;
  if (record !== undefined && chosen.member.pod.uid === record.uid) return `it was the last master (same pod), ${keys}${age}`;
  if (record !== undefined && isLastMaster(chosen, record))
    return `its volume ${record.volume ?? ""} was the last master's, ${keys}${age}`;
  if (hasRecordedId(chosen, record)) return `highest offset ${chosen.redis.offset} of the last master's history, ${keys}${age}`;
  if (time > 0) return `newest data files, ${keys}${age}`;
  return chosen.redis.keys > 0 ? `most keys: ${keys}` : "no pod has data";
}

/**
 * The last answer of an unreachable server that may still have that data in memory. Returns undefined for a terminating
 * pod, so that redis-ha does not wait for that pod.
 */
function answerOfSilent({ pod, redis }: MemberFact): RedisUp | undefined {
  if (pod.terminating || pod.containerEnded || redis === undefined) return undefined;
  return redis.state === "up" || redis.state === "refused" ? undefined : redis.last;
}

/** Whether an unreachable server had keys when it last answered, and may still have them in memory. */
export const mayHoldKeys = (member: MemberFact): boolean => (answerOfSilent(member)?.keys ?? 0) > 0;

/**
 * Whether a server that had data has been silent for only a short time (`missedAnswer`). The choice of a master waits
 * for such a server (docs/design/failover.md).
 */
export function isLateWithData(member: MemberFact): boolean {
  const redis = answerOfSilent(member);
  return redis !== undefined && missedAnswer(member.redis) && (redis.keys > 0 || isEmptied({ member, redis }));
}

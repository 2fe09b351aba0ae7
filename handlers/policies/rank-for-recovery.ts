/** Finds which of several restarted servers has the freshest data (ADR 0013). Pure. */
import type { GroupFacts, MasterRecord, MemberFact } from "../../model/facts.ts";
import { missedAnswer, monitoring, type RedisMember, redisUp } from "../../model/members.ts";

/** Whether this is the last confirmed master's pod, or has its volume. */
export function isLastMaster({ member }: RedisMember, record: MasterRecord): boolean {
  return member.pod.uid === record.uid || (record.volume !== undefined && member.pod.volume === record.volume);
}

/**
 * Returns the master record for the ranking. If a sentinel reports a later master, Sentinel failed over and redis-ha
 * did not record it. That master may have newer writes, so the result omits the old master's pod UID and volume.
 */
export function unlessReplaced(facts: GroupFacts, record: MasterRecord): MasterRecord {
  const isReplaced = monitoring(facts).some(({ master }) => master.configEpoch > record.epoch && master.address.ip !== record.ip);
  if (!isReplaced) return record;
  const { volume: _, replid = "", ...rest } = record;
  // The ranking prefers the recorded replication ID, which is now that of an earlier master. A server that restarted
  // from a snapshot of the later master lacks that ID, and would lose against older data. So drop the ID, unless a
  // server has it as `replid2`: that server continues the recorded history, so its offset can be compared.
  const isContinued = redisUp(facts).some(({ redis }) => redis.replid2 === replid);
  return { ...rest, uid: "", replid: isContinued ? replid : "" };
}

/** When a data file was last modified before the server started, in ms since 1970. 0: there was no file. */
export function fileTime({ redis }: RedisMember): number {
  return Math.max(redis.report?.rdbModifiedAt ?? 0, redis.report?.aofModifiedAt ?? 0);
}

/**
 * Whether `a` has a higher offset than `b` in the same replication history. The history is the same if both have the
 * same replication ID. It is also the same if `a` has the former ID of `b`, and `b` has received no data under its new
 * ID yet (replication.c, slaveTryPartialResynchronization).
 */
export function isAheadOf({ redis: a }: RedisMember, { redis: b }: RedisMember): boolean {
  const sharesFormerId = a.replid === b.replid2 && b.offset < (b.secondOffset ?? 0);
  return a.replid !== "" && (a.replid === b.replid || sharesFormerId) && a.offset > b.offset;
}

/**
 * Whether a server is empty although its data files hold keys. The group must not start empty and overwrite these files
 * (ADR 0060). Returns false for a master, and for a replica that has synchronized since it started: its master may have
 * been empty.
 */
export function missesItsFiles({ redis }: RedisMember): boolean {
  const copied = redis.role === "master" || redis.linkDownMs !== Number.MAX_SAFE_INTEGER;
  return redis.report?.holdsKeys === true && redis.keys === 0 && !redis.loading && !copied;
}

/** Says what `missesItsFiles` found, and what a person can do. */
export const missingFiles = (pod: string): string =>
  `pod ${pod} has a data file with keys that its server did not load: see the log of its redis container, then restart the pod`;

/**
 * Sorts the servers, freshest data first (ADR 0013). `grade` lists the criteria in order; a higher value is better. The
 * first criterion that differs decides. If none differs, the pod name decides.
 */
export function rankForRecovery(nodes: readonly RedisMember[], record: MasterRecord | undefined): RedisMember[] {
  const hasLastData = (one: RedisMember): boolean =>
    record !== undefined && isLastMaster(one, record) && !isFromBefore(one, record);
  const snapshot = record && nodes.find((one) => hasLastData(one) && comparable(one, record));
  const besideSnapshot = ({ redis }: RedisMember): boolean => redis.replid !== "" && redis.replid === snapshot?.redis.replid;
  const behind = (one: RedisMember): readonly RedisMember[] => nodes.filter((other) => isAheadOf(one, other));
  const grade = (one: RedisMember): readonly number[] => [
    // a server with keys
    one.redis.keys > 0 ? 1 : 0,
    // a master with the recorded replication ID: its promotion was begun, but not finished
    one.redis.role === "master" && ofHistory(one, record) ? 1 : 0,
    // the last master, if offsets cannot be compared: a restart from an append-only file begins a new replication ID
    record !== undefined && isLastMaster(one, record) && !comparable(one, record) ? 1 : 0,
    offsetInHistory(one, record),
    // the offset, if the server has the same replication ID as the restarted last master. A killed master may restart
    // with an older snapshot than a replica that shut down cleanly
    besideSnapshot(one) ? one.redis.offset : 0,
    // the last master, unless its snapshot is from before its promotion
    hasLastData(one) ? 1 : 0,
    // the time of the newest data file; a server also gets the file times of all servers that it is ahead of
    Math.max(fileTime(one), ...behind(one).map(fileTime)),
    // the number of servers that it is ahead of
    behind(one).length,
    one.redis.keys,
    // a pod that is not being deleted
    one.member.pod.terminating ? 0 : 1,
  ];
  return [...nodes].sort((a, b) => {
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
 * Whether the age of the server's data is known. True if the server has the recorded replication ID. Also true if it
 * loaded a snapshot, because a snapshot with another ID is older than the last master's promotion. An append-only file
 * stores no replication ID, so its age is unknown.
 */
function comparable(one: RedisMember, record: MasterRecord): boolean {
  return ofHistory(one, record) || one.redis.report?.appendonly === false;
}

/**
 * Whether this server has a snapshot from before the last master was promoted. An earlier master, or one of its
 * replicas, may have saved newer data.
 */
export function isFromBefore(one: RedisMember, record: MasterRecord): boolean {
  return (record.replid ?? "") !== "" && one.redis.report?.appendonly === false && !ofHistory(one, record);
}

/** The offset of a server in the last master's replication history; 0 if the server has another history. */
const offsetInHistory = (one: RedisMember, record: MasterRecord | undefined): number =>
  ofHistory(one, record) ? one.redis.offset : 0;

/** Whether the offsets prove that `a` has more of the last master's writes than `b`. */
export const isFurther = (a: RedisMember, b: RedisMember, record: MasterRecord): boolean =>
  comparable(b, record) && offsetInHistory(a, record) > offsetInHistory(b, record);

function ofHistory({ redis }: RedisMember, record: MasterRecord | undefined): boolean {
  const replid = record?.replid;
  return replid !== undefined && replid !== "" && (redis.replid === replid || redis.replid2 === replid);
}

/**
 * Why `rankForRecovery` put this server first, for the Event. The text must not change from round to round, or it is
 * reported again.
 */
export function whyChosen(chosen: RedisMember, record: MasterRecord | undefined): string {
  const time = fileTime(chosen);
  const age = time === 0 ? "" : `, its files were last written at ${new Date(time).toISOString()}`;
  const keys = `${chosen.redis.keys} keys`;
  if (record !== undefined && chosen.member.pod.uid === record.uid) return `it was the last master (same pod), ${keys}${age}`;
  if (record !== undefined && isLastMaster(chosen, record))
    return `its volume ${record.volume ?? ""} was the last master's, ${keys}${age}`;
  if (ofHistory(chosen, record)) return `highest offset ${chosen.redis.offset} of the last master's history, ${keys}${age}`;
  if (time > 0) return `newest data files, ${keys}${age}`;
  return chosen.redis.keys > 0 ? `most keys: ${keys}` : "no pod has data";
}

/**
 * Whether the server of a missing member had keys when it last answered, and may still run. redis-ha does not wait for
 * a pod that is being deleted.
 */
export const mayHoldKeys = ({ pod, redis }: MemberFact): boolean =>
  !pod.terminating &&
  !pod.containerEnded &&
  redis !== undefined &&
  redis.state !== "up" &&
  redis.state !== "refused" &&
  (redis.last?.keys ?? 0) > 0;

/**
 * Whether a server that had keys has been silent for only a short time (`missedAnswer`). The choice of a master waits
 * for such a server (ADR 0098).
 */
export const isLateWithKeys = (member: MemberFact): boolean => missedAnswer(member.redis) && mayHoldKeys(member);

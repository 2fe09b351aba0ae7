/** Gives a volume its position with the help of the master record, because an append-only file stores none. Pure. */
import type { Address, GroupFacts, MasterRecord } from "../../../model/facts.ts";
import {
  hasNeverReplicated,
  hasReplid,
  monitoring,
  type RedisMember,
  redisUp,
  sentinelsReaching,
} from "../../../model/members.ts";
import { fileTime, isRepaired } from "./files.ts";
import { includes, type Position, positionOf } from "./position.ts";

/** The offset of the last master's own append-only file: no other source has more of that history. */
const END = Number.MAX_SAFE_INTEGER;

export function positionOfVolume(server: RedisMember, record: MasterRecord | undefined): Position {
  const { redis } = server;
  if (record === undefined || hasRecordedId(server, record) || redis.report?.appendonly === false) return positionOf(redis);
  if (hasLastMastersFiles(server, record)) return { replid: record.replid ?? "", offset: END };
  return (!isRepaired(server) && hasNeverReplicated(redis) && redis.report?.final) || positionOf(redis);
}

/** Whether the last master has loaded keys from its append-only file. No other server's files can rank before those. */
export const winsByAppendOnlyFile = (server: RedisMember, record: MasterRecord): boolean =>
  server.redis.keys > 0 && !server.redis.loading && positionOfVolume(server, record).offset === END;

/** Whether the server is known to have loaded every write of the last master, because both were stopped together. */
export function hasLastWrite(server: RedisMember, record: MasterRecord): boolean {
  const final = server.redis.report?.final;
  // The final save of a snapshot comes after the note, and may have failed.
  return (
    final !== undefined &&
    final.replid === record.replid &&
    !isRepaired(server) &&
    includes(positionOfVolume(server, record), final)
  );
}

/** Whether the server's data belongs to the last master's history. */
export const hasRecordedId = ({ redis }: RedisMember, record: MasterRecord | undefined): boolean =>
  hasReplid(redis, record?.replid || undefined);

/** Whether the server runs in the last confirmed master's pod, or uses that pod's volume. */
export function isLastMaster({ member }: RedisMember, record: MasterRecord): boolean {
  return member.pod.uid === record.uid || (record.volume !== undefined && member.pod.volume === record.volume);
}

/** Whether the server has the last master's files, and they are as new as that master's own writes. */
export const hasLastMastersFiles = (server: RedisMember, record: MasterRecord): boolean =>
  isLastMaster(server, record) && !predatesPromotion(server, record) && !isRepaired(server);

/**
 * Whether the server has loaded files from before the last master's promotion. A snapshot shows that by its replication ID. An
 * append-only file can be that old because the master had its data only in memory (model/servers/data-state.ts).
 */
export function predatesPromotion(server: RedisMember, record: MasterRecord): boolean {
  const { report } = server.redis;
  if (report === undefined || hasRecordedId(server, record)) return false;
  if (!report.appendonly) return (record.replid ?? "") !== "";
  return hasNeverReplicated(server.redis) && fileTime(server) < Date.parse(record.since);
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

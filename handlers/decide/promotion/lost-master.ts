/**
 * Says how a group that has lost its master gets the next one. The policies `resume`, `awaitRestart`, `failover` and `recover` all
 * begin here, so that none must guess when another acts. Pure.
 */
import type { GroupFacts, MasterRecord, MemberFact } from "../../../model/facts.ts";
import {
  hasReplid,
  hasResigned,
  isKeptOut,
  ownRedis,
  type RedisMember,
  redisUp,
  sameAddress,
  sentinelElecting,
} from "../../../model/members.ts";
import type { Memory } from "../../../model/memory.ts";
import { isClaim } from "../../../model/reasons.ts";
import type { Context } from "../policy.ts";
import { fitForFailover } from "./successor.ts";

export interface LostMaster {
  readonly record: MasterRecord;
  /** its replication ID; "": it is not known */
  readonly replid: string;
  /** the servers whose promotion was interrupted */
  readonly begun: readonly RedisMember[];
  /** the master that the sentinels name, if it has stepped down and nobody was promoted since. It has every write */
  readonly steppedDown: MemberFact | undefined;
  /** the replicas that followed it until its end, and cannot have missed a master or a full sync */
  readonly electable: readonly RedisMember[];
  /**
   * How it is replaced, unless it has only stepped down. The first that applies:
   * - "election": Sentinel chooses a successor, or has just done so.
   * - "failover": a replica is known to have its data.
   * - "recovery": the files of the servers must be compared.
   */
  readonly way: "election" | "failover" | "recovery";
}

/** Returns undefined if the group has a master, or has never had one. */
export function lostMasterOf(context: Context): LostMaster | undefined {
  const { facts, found, memory } = context;
  const record = facts.masterService?.record;
  if (found.kind === "confirmed" || record === undefined || isClaim(record)) return undefined;
  const replid = lostHistory(memory, record);
  const begun = begunPromotions(facts, replid);
  const named = found.kind === "named" ? found.member : undefined;
  const steppedDown = named && hasResigned(ownRedis(named)) && begun.length === 0 ? named : undefined;
  // A master that has stepped down has more data than a replica that is cut off too, and returns when the network does.
  const overrulesGuards = steppedDown === undefined && isNamedHistory(context, record, replid);
  const electable = fitForFailover(facts, replid, memory.lostAt).filter((one) => mayBeElected(one, memory, overrulesGuards));
  const byData = replid !== "" && electable.length > 0 ? "failover" : "recovery";
  const way = sentinelElecting(facts) || facts.hint !== undefined ? "election" : byData;
  return { record, replid, begun, steppedDown, electable, way };
}

/**
 * The replication ID of the lost master; "" if it is unknown. What this process saw is usually newer than the record,
 * but another leader may have replaced that master while this process was cut off.
 */
function lostHistory({ master, leadingSince }: Memory, record: MasterRecord): string {
  if (master === undefined) return record.replid ?? "";
  const hasLedSince = leadingSince !== undefined && leadingSince <= master.seenAt;
  return record.epoch > master.epoch && !hasLedSince ? record.replid || master.replid : master.replid;
}

/**
 * Returns the servers whose promotion was interrupted, for example because redis-ha ended right after REPLICAOF NO ONE.
 * The policy `failover` finishes that promotion. A master without the lost master's replication ID does not count: it
 * is an old master that came back.
 * @param replid the replication ID of the lost master. If it is "", the IDs are not compared
 */
function begunPromotions(facts: GroupFacts, replid: string): RedisMember[] {
  return redisUp(facts).filter(
    ({ redis, member }) =>
      redis.role === "master" && !redis.loading && !member.pod.orphan && (replid === "" || hasReplid(redis, replid)),
  );
}

function mayBeElected({ redis }: RedisMember, { master }: Memory, overrulesGuards: boolean): boolean {
  if (!isKeptOut(redis)) return true;
  if (!overrulesGuards) return false;
  const standing = redis.guard?.standing;
  if (standing === "cut-off" || standing === "resigned") return true;
  // A guard's report can be a second old. The offset shows whether the full sync has been completed meanwhile.
  return master?.replid === redis.replid && master.offset !== undefined && redis.offset >= master.offset;
}

/**
 * Whether `replid` is that of the master that the sentinels name. If Sentinel has elected that master while the handlers
 * were away, it is the ID of an earlier master, which the servers of the cut-off side have too.
 */
function isNamedHistory({ found, memory: { master } }: Context, record: MasterRecord, replid: string): boolean {
  if (found.kind !== "named") return false;
  const isRemembered = master?.replid === replid && sameAddress(master.address, found.address) && master.epoch >= found.epoch;
  const isRecorded = record.replid === replid && record.ip === found.address.ip && record.epoch >= found.epoch;
  return isRemembered || isRecorded;
}

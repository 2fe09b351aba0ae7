/** What a recovery finds after a total outage: which servers are back, which has the best data, and what is missing. Pure. */
import type { GroupFacts, MasterRecord, MemberFact } from "../../../model/facts.ts";
import { couldChooseForMs, nameOf, type RedisMember, redisMembers, redisUp } from "../../../model/members.ts";
import { REASON } from "../../../model/reasons.ts";
import { listed } from "../../../model/text/short.ts";
import {
  fileTime,
  hasOnlyFiles,
  hasUnloadedFiles,
  isEmptied,
  isRepaired,
  mayHoldKeys,
  unloadedFilesMessage,
} from "../data/files.ts";
import {
  hasLastMastersFiles,
  hasRecordedId,
  isLastMaster,
  positionOfVolume,
  predatesPromotion,
  unlessReplaced,
} from "../data/last-master.ts";
import { compare, positionOf } from "../data/position.ts";
import { hasData, rankForRecovery } from "../data/rank.ts";
import type { Context } from "../policy.ts";
import { passedOverForRepair, repairableData } from "./damaged-files.ts";
import { withoutOldClaims } from "./newest-claim.ts";
import { bestPutBack } from "./put-back.ts";

export interface TotalOutage extends Context {
  readonly record: MasterRecord;
  /** the members whose Redis answers, except orphans. An answer from another pod at the same address does not count */
  readonly up: readonly RedisMember[];
}

interface Servers {
  /** the members of `up` that are the last master's pod or have its volume */
  readonly lastMasters: readonly RedisMember[];
  /** the Redis members that are not in `up`, except orphans and those that a repair has passed over */
  readonly missing: readonly MemberFact[];
}

/** An outage whose servers have loaded their data and were compared. */
export interface RankedOutage extends TotalOutage, Servers {
  /** the server with the freshest data */
  readonly best: RedisMember;
  readonly isLastVolumeMissing: boolean;
  /** true: fresher data may yet arrive, because the last master is not back with its keys, and `recovery-wait` is not over */
  readonly mayWait: boolean;
  /** if `best` has no keys: why the group must not start empty */
  readonly missingData: string | undefined;
}

/** Returns undefined if no server may become the master. */
export function rankOutage(outage: TotalOutage): RankedOutage | undefined {
  const { facts, memory, up, record } = outage;
  const current = unlessReplaced(facts, record);
  const [freshest] = rankForRecovery(withoutOldClaims(facts, [...up, ...orphansWithMoreData(facts, up, current)]), current);
  const best = bestPutBack(facts) ?? freshest;
  if (best === undefined) return undefined;
  const damaged = passedOverForRepair(facts);
  const missing = redisMembers(facts).filter(
    (member) => !member.pod.orphan && !damaged.includes(member.pod) && !up.some((one) => one.member === member),
  );
  const lastMasters = up.filter((one) => isLastMaster(one, record));
  const isLastMasterBack = lastMasters.some(
    (one) => isLastMaster(one, current) && one.redis.keys > 0 && hasLastMastersFiles(one, record),
  );
  return {
    ...outage,
    lastMasters,
    missing,
    best,
    isLastVolumeMissing: record.volume !== undefined && lastMasters.length === 0 && damaged.length === 0,
    mayWait: !isLastMasterBack && couldChooseForMs(facts, memory) < facts.settings.recoveryWaitMs,
    missingData: best.redis.keys === 0 ? missingDataOf(outage, { lastMasters, missing }) : undefined,
  };
}

/**
 * Returns the last master if its snapshot has no keys and no offset, and is newer than the files of all servers with keys.
 * A master without replicas saves such a snapshot after clients have deleted all keys. But so does a server that has lost
 * its files, if it is shut down while it waits for a master.
 */
export function perhapsEmptied({ facts, up, record, lastMasters }: RankedOutage): RedisMember | undefined {
  const promotedAt = Date.parse(record.since);
  const isClaimNew = facts.claims?.some(({ name, createdAt }) => name === record.volume && createdAt > promotedAt) === true;
  if (isClaimNew || isHaltedForData(facts)) return undefined;
  const withKeys = up.filter(({ redis }) => redis.keys > 0);
  return lastMasters.find((one) => {
    const hasEmptySnapshot = one.redis.keys === 0 && one.redis.report?.appendonly === false && !one.redis.report.holdsKeys;
    const isNewest =
      fileTime(one) > promotedAt && withKeys.every((other) => hasOnlyFiles(other) && fileTime(other) < fileTime(one));
    return one.member.pod.volume !== undefined && hasEmptySnapshot && isNewest && !isEmptied(one) && !isRepaired(one);
  });
}

export const isHaltedForData = ({ masterService }: GroupFacts): boolean =>
  masterService?.halted?.startsWith(REASON.HaltedDataMissing) === true;

export const lastVolume = ({ volume = "", pod }: MasterRecord): string => `volume ${volume} of the last master ${pod}`;

/**
 * Checks whether the group may start with an empty master. Returns undefined if it may. Otherwise returns a message
 * about the missing data, such as an unreachable server that had keys, or a missing volume.
 */
function missingDataOf({ facts, up, record }: TotalOutage, { lastMasters, missing }: Servers): string | undefined {
  const repair = repairableData(facts);
  if (repair !== undefined) return `some files are damaged. ${repair}`;
  const silent = missing.find(mayHoldKeys);
  if (silent !== undefined) return `${nameOf(silent)}, which had keys, does not answer`;
  const unread = up.find(hasUnloadedFiles);
  if (unread !== undefined) return unloadedFilesMessage(unread.member.pod.name);
  if (record.volume !== undefined && lastMasters.length === 0) return `${lastVolume(record)} is not there`;
  if (lastMasters.some(({ member }) => member.pod.uid === record.uid && member.pod.volume !== undefined)) return undefined;
  // No volume can have data that the servers do not save there. A plain Redis would start empty too.
  if (up.every(({ redis }) => !redis.saves || redis.report?.outsideVolume !== undefined)) return undefined;
  // If the last master has data files but no keys, the group really was empty. During a halt that needs a proof: an
  // empty server may have written the files since, when it shut down.
  const isHalted = isHaltedForData(facts);
  if (lastMasters.some((one) => isEmptied(one) || (!isHalted && fileTime(one) > 0))) return undefined;
  const absent = missing.find(({ pod }) => pod.volume !== undefined);
  if (absent !== undefined) return `volume ${absent.pod.volume} of pod ${nameOf(absent)} is not there`;
  const volumes = up.flatMap(({ member }) => member.pod.volume ?? []);
  if (volumes.length === 0) return undefined;
  if (isHalted) return `the files on ${listed(volumes)} were written after the outage`;
  return up.some((one) => fileTime(one) > 0) ? undefined : `no data file from before the outage is on ${listed(volumes)}`;
}

/**
 * Returns the orphans (running servers whose pods were force-deleted) that have more data than all servers in `up`. An
 * orphan is master only briefly: the replicas copy its data, and `handover` then promotes one of them.
 */
function orphansWithMoreData(facts: GroupFacts, up: readonly RedisMember[], record: MasterRecord): RedisMember[] {
  const hasMore = (orphan: RedisMember, one: RedisMember): boolean =>
    hasRecordedId(orphan, record) &&
    (predatesPromotion(one, record) || compare(positionOf(orphan.redis), positionOfVolume(one, record)) === "newer");
  return redisUp(facts).filter(
    (orphan) =>
      orphan.member.pod.orphan &&
      !orphan.redis.loading &&
      hasData(orphan, up, record) &&
      up.every((one) => one.redis.keys === 0 || hasMore(orphan, one)),
  );
}

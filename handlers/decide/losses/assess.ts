/**
 * Finds out what a change of master has lost (docs/design/data.md, "What was lost"). It compares what the successor has with
 * the readings of the former master, and with that server itself if it returns. Pure.
 */
import type { GroupFacts, MasterRecord } from "../../../model/facts.ts";
import { lastMasterOf, ownRedis, type RedisMember, redisUp } from "../../../model/members.ts";
import type { Memory } from "../../../model/memory.ts";
import { appendfsyncOf } from "../../../model/servers/data-state.ts";
import type { Change, LossMemory, Share } from "../../../model/servers/loss-memory.ts";
import type { Loss } from "../../../model/status/master-record.ts";
import { LEADERSHIP, LOSSES } from "../../../model/timing.ts";
import { dataTime, hasOnlyFiles, isEmptied, isRepaired } from "../data/files.ts";
import { hasLastMastersFiles, hasLastWrite, isLastMaster, unlessReplaced } from "../data/last-master.ts";
import { includes, NO_OFFSET, positionOf, reachIn } from "../data/position.ts";
import type { FoundMaster } from "../find-master.ts";
import { hasFilesPutBack } from "../recovery/put-back.ts";
import { isHeld } from "../rules/hold.ts";
import { withMark, writesEndOf } from "./marks.ts";

const WITHOUT_FIGURE = { kind: "bounded" } as const;

/** Call it in each round, with the memory of the round before. */
export function rememberLosses(facts: GroupFacts, found: FoundMaster, before: Memory): LossMemory {
  const record = lastMasterOf(facts);
  const known = { marks: [], wasEmpty: false, ...before.losses, record: before.losses?.record ?? record };
  if (found.kind !== "confirmed") return { ...known, vacancy: vacancyOf(facts, before) };
  const { redis, member } = found;
  const isNew = before.master === undefined ? isNewToRecord(found, known.record, facts) : before.master.runId !== redis.runId;
  const change = isNew ? changeTo(found, facts, known, before.master) : known.change;
  const marks = withMark(known.marks, { at: facts.askedAt ?? facts.at, replid: redis.replid, offset: writesEndOf(redis) });
  const slowest = Math.min(...redis.replicas.filter(({ online }) => online).map(({ offset }) => offset));
  return {
    marks,
    copiedAt: marks.findLast(({ replid, offset }) => replid === redis.replid && offset <= slowest)?.at ?? known.copiedAt,
    wasEmpty: redis.keys === 0,
    record: record?.uid === member.pod.uid ? record : known.record,
    change: change && withFormerMaster(change, facts),
  };
}

/**
 * Handlers that have just started know the last master only from its record. Each promotion changes the replication ID.
 * Their predecessors may have recorded the ID of a restarted master, and ended before they stored the answer.
 */
function isNewToRecord(master: RedisMember, record: MasterRecord | undefined, { wallTime }: GroupFacts): boolean {
  if (record?.replid !== master.redis.replid) return true;
  return hasRestarted(master, record) && wallTime - (master.redis.report?.bootedAt ?? 0) < LEADERSHIP.inheritMs;
}

/** A server that has restarted gets no new record, so the answer for its first start would stand. */
const hasRestarted = ({ member, redis }: RedisMember, record: MasterRecord): boolean =>
  member.pod.uid === record.uid && (redis.report?.bootedAt ?? 0) > Date.parse(record.since);

/** A promotion hides where a server's data came from, so that is noted before. */
function vacancyOf(facts: GroupFacts, { losses, master }: Memory): LossMemory["vacancy"] {
  const record = lastMasterOf(facts);
  const shares = redisUp(facts).flatMap((server): [string, Share][] => {
    const { runId, role, loading } = server.redis;
    const isNow = role === "replica" && !loading && record !== undefined;
    const share = isNow ? shareOf(server, facts, record, master) : losses?.vacancy?.shares.get(runId);
    return share === undefined ? [] : [[runId, share]];
  });
  const last = facts.members.find(({ pod }) => pod.uid === master?.uid)?.redis;
  const hasEnded = last === undefined || (last.state === "up" ? last.role === "replica" : last.state === "refused");
  return { shares: new Map(shares), endedAt: hasEnded ? (losses?.vacancy?.endedAt ?? facts.at) : undefined };
}

function shareOf(server: RedisMember, facts: GroupFacts, recorded: MasterRecord, master: Memory["master"]): Share {
  const { replid, offset, keys, report } = server.redis;
  if (!hasOnlyFiles(server) || (keys === 0 && !isEmptied(server))) return { replid, offset, keys };
  const share = { replid, offset, keys, filesAt: report?.origin?.writtenAt ?? dataTime(server) };
  if (hasFilesPutBack(facts, server) || isRepaired(server)) return share;
  const record = unlessReplaced(facts, recorded);
  if (hasLastWrite(server, record)) return { ...share, lacksMs: 0 };
  // The file of a master that took no write is older than its promotion, and complete all the same.
  const wasComplete = master?.uid === record.uid && master.appendfsync !== undefined && isLastMaster(server, record);
  if (report?.appendonly !== true || !(wasComplete || hasLastMastersFiles(server, record))) return share;
  const policy = master?.appendfsync ?? appendfsyncOf(server.redis);
  return { ...share, lacksMs: policy === "always" ? 0 : LOSSES.unsyncedMs[policy === "everysec" ? policy : "no"] };
}

/**
 * The record of a master between the last one seen and this successor. A master can crash before its switchover has
 * ended. No round has then read the writes that it took.
 */
function missedMaster({ masterService }: GroupFacts, successorUid: string, lastSeen: MasterRecord): MasterRecord | undefined {
  const { record, history = [] } = masterService ?? {};
  const before = record?.uid === successorUid ? history[0] : record;
  if (before === undefined || before.uid === lastSeen.uid) return undefined;
  return Date.parse(before.since) > Date.parse(lastSeen.since) ? before : undefined;
}

/** Returns undefined if nothing is known beyond the master records. */
function changeTo(
  { member, redis }: RedisMember,
  facts: GroupFacts,
  losses: LossMemory,
  master: Memory["master"],
): Change | undefined {
  if (losses.record === undefined) return undefined;
  const noticed = { at: new Date(facts.wallTime).toISOString(), runId: redis.runId };
  const missed = missedMaster(facts, member.pod.uid, losses.record);
  if (missed !== undefined)
    return { former: missed, formerRunId: undefined, cut: undefined, loss: { ...WITHOUT_FIGURE, ...noticed } };
  const { marks, copiedAt = Number.POSITIVE_INFINITY, wasEmpty, vacancy, record: former } = losses;
  const { fork } = positionOf(redis);
  const lastRead = vacancy?.shares.get(redis.runId);
  // A full sync since that reading has replaced the data.
  const seen = fork === undefined || fork.replid === lastRead?.replid ? lastRead : undefined;
  const cut = [fork, seen].find((place) => marks.some(({ replid }) => replid === place?.replid));
  const isEmpty = (seen ?? redis).keys === 0;
  const kept = wasEmpty && isEmpty ? marks.at(-1) : marks.findLast((one) => cut !== undefined && includes(cut, one));
  const wallTimeOf = (at: number): number => facts.wallTime - (facts.at - at);
  const endedAt = master === undefined ? undefined : wallTimeOf(vacancy?.endedAt ?? facts.at);
  const bound =
    boundOf(seen, kept && wallTimeOf(kept.at), wallTimeOf(copiedAt), endedAt) ??
    (hasRestarted({ member, redis }, former) ? WITHOUT_FIGURE : undefined);
  if (bound === undefined) return undefined;
  const loss = { ...bound, ...noticed };
  const change = { former, formerRunId: master?.uid === former.uid ? master.runId : undefined, cut, loss };
  return master?.replid === cut?.replid ? withLeast(change, master?.writesEndAt ?? 0) : change;
}

/**
 * @param keptUntil the time of the last mark that the successor has
 * @param copiedAt as in `LossMemory`. A replica that lags writes old data to its files, so their time is no bound by itself
 */
function boundOf(
  share: Share | undefined,
  keptUntil: number | undefined,
  copiedAt: number,
  endedAt: number | undefined,
): Omit<Loss, "at" | "runId"> | undefined {
  const { lacksMs, filesAt, offset = Number.POSITIVE_INFINITY } = share ?? {};
  if (lacksMs !== undefined) return lacksMs === 0 ? { kind: "nothing" } : { kind: "bounded", lastMs: lacksMs };
  const since = keptUntil ?? (filesAt && Math.min(filesAt - LOSSES.unsyncedMs.everysec, copiedAt));
  if (since === undefined) return offset <= NO_OFFSET ? { kind: "all" } : undefined;
  const lastMs = endedAt && Math.max(1, Math.ceil(endedAt - since));
  return { kind: "bounded", since: new Date(since).toISOString(), lastMs };
}

/** Only an answer that comes from offsets gets an amount. */
function withLeast(change: Change, writesEndAt: number): Change {
  const leastBytes = writesEndAt - (change.cut?.offset ?? writesEndAt);
  return leastBytes > 0 && change.loss.since !== undefined ? { ...change, loss: { ...change.loss, leastBytes } } : change;
}

/** The answer becomes exact when the former master's process is seen, and takes no more writes. */
function withFormerMaster(change: Change, facts: GroupFacts): Change {
  const { cut, formerRunId, loss } = change;
  const redis = facts.members.map(ownRedis).find((one) => one !== undefined && one.runId === formerRunId);
  if (cut === undefined || redis === undefined || redis.loading || (redis.role === "master" && !isHeld(redis))) return change;
  const settled = { ...change, formerRunId: undefined };
  // A partial resync makes the former ID the second one. A full sync leaves no trace of it.
  const end = redis.replid === cut.replid ? writesEndOf(redis) : reachIn(positionOf(redis), cut.replid);
  if (end === undefined) return settled;
  if (end <= cut.offset) return { ...settled, loss: { kind: "nothing", at: loss.at, runId: loss.runId } };
  // It may have taken writes until now.
  const lastMs = loss.since === undefined ? loss.lastMs : Math.ceil(facts.wallTime - Date.parse(loss.since));
  return withLeast({ ...settled, loss: { ...loss, lastMs } }, end);
}

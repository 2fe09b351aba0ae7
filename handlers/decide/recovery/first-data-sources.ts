/** Turns the facts into the columns of the table in first-data-table.ts. */
import { type HistoryEnd, isReplayId, type LastWrite, type Lineage, type Replay } from "../../../model/archive/archiver.ts";
import type { GroupFacts, MemberFact, OutsiderFact, RedisUp } from "../../../model/facts.ts";
import { hasReplid, type RedisMember, redisUp } from "../../../model/members.ts";
import { isClaim } from "../../../model/reasons.ts";
import { ARCHIVING } from "../../../model/timing.ts";
import { contentOf } from "../archive/content.ts";
import { choosePlayer, replayOf } from "../archive/player.ts";
import { dataTime, fileTime, hasOnlyFiles, isEmptied } from "../data/files.ts";
import { hasLastWrite, isLastMaster, predatesPromotion } from "../data/last-master.ts";
import { compare, includes, positionOf } from "../data/position.ts";
import type { InArchive, InPods } from "./first-data-table.ts";

/** The server whose data the group would start with, if there were no archive and no `from`. */
export interface StartCandidate {
  readonly has: InPods;
  readonly pod: string;
  readonly redis: RedisUp;
  /** absent: it is a plain Redis */
  readonly member?: MemberFact;
}

export const hasKeys = ({ has }: StartCandidate): boolean => has === "running" || has === "saved" || has === "plain";

/** @param isMissing a volume that should have data is not there */
export function startCandidateOf(facts: GroupFacts, best: RedisMember, isMissing = false): StartCandidate {
  return { ...best, pod: best.member.pod.name, has: inPods(facts, best, isMissing) };
}

function inPods(facts: GroupFacts, best: RedisMember, isMissing: boolean): InPods {
  if (contentOf(facts, best) === "partial") return "partial";
  if (best.redis.keys > 0) return best.redis.role === "master" || best.member.pod.terminating ? "running" : "saved";
  if (isMissing) return "missing";
  const record = facts.masterService?.record;
  return record && redisUp(facts).some((one) => isLastMaster(one, record) && fileTime(one) > 0) ? "emptied" : "nothing";
}

export function plainCandidate(
  { masterService }: GroupFacts,
  { pod, terminating }: OutsiderFact,
  redis: RedisUp,
): StartCandidate {
  if (redis.keys === 0 && !redis.loading) return { pod, redis, has: "nothing" };
  // An interrupted release or adoption has left the group's own data there.
  const isOwn = hasReplid(redis, masterService?.record?.replid || undefined);
  return { pod, redis, has: terminating || isOwn ? "running" : "plain" };
}

type Source = "archive" | "from";

/** An archiver's check of a source. It becomes the replay if that source is chosen. */
export interface Reading {
  readonly id: string;
  readonly source: Source;
  readonly player: MemberFact | undefined;
  readonly replay: Replay | undefined;
}

export function readingOf(facts: GroupFacts, source: Source): Reading {
  const [id, player] = [replayId(facts, source), choosePlayer(facts, source)?.member];
  return { id, source, player, replay: replayOf(player, id) };
}

/** The same in every round and process during one outage, and another in the next outage. */
function replayId({ masterService }: GroupFacts, source: Source): string {
  const { uid = "", record, restoration } = masterService ?? {};
  return [source, uid.slice(0, 8), record?.replid?.slice(-12) ?? "new", restoration?.since ?? 0].join("-").replace(/[^\w-]/g, "");
}

export const isChecked = (replay: Replay | undefined): boolean =>
  ["ready", "playing", "following", "done"].includes(replay?.stage ?? "");

export function inArchive(facts: GroupFacts, candidate: StartCandidate, waitedMs: number): InArchive {
  const { replay } = readingOf(facts, "archive");
  // The replay of `from` replaces the one that has found the group's own archive empty.
  if (facts.settings.archive === undefined || replay?.stage === "empty" || readingOf(facts, "from").replay) return "none";
  const { last, lineage, stage } = replay ?? {};
  if (lineage !== undefined && lineage.rivals.length > 0) return "forked";
  if (last !== undefined && wasEmptiedLater(facts, candidate, last, lineage)) return "behind";
  const relation = hasKeys(candidate) && last !== undefined ? compareWithArchive(facts, candidate, last, lineage) : "ahead";
  if (relation !== "ahead") return relation;
  if (lineage?.hasOtherSource && !hasKeys(candidate)) return "other-source";
  if (stage === "refused") return "refused";
  if (isChecked(replay)) return "ahead";
  return waitedMs < ARCHIVING.compareMs ? "reading" : "silent";
}

/** Whether clients have deleted all keys, and the archive has no later write. A restore could then only bring keys back. */
function wasEmptiedLater(facts: GroupFacts, candidate: StartCandidate, last: LastWrite, lineage: Lineage | undefined): boolean {
  const { has, member, redis } = candidate;
  if (has !== "emptied" || member === undefined || !isEmptied({ member, redis })) return false;
  return compareWithArchive(facts, candidate, last, lineage) === "behind";
}

/** Offsets decide where they can. Times decide only between files and an archive that are known to be of one group. */
function compareWithArchive(
  facts: GroupFacts,
  { member, redis }: StartCandidate,
  last: LastWrite,
  lineage: Lineage | undefined,
): "ahead" | "behind" | "apart" {
  const { played, own } = lineage ?? {};
  const order = compare(last, positionOf(redis));
  // A failover has given up the writes that only the archive has, so a server that has diverged from it counts as its successor.
  if (order !== "unknown") return order === "newer" ? "ahead" : "behind";
  if (hasReplid(redis, played?.replid || undefined)) return "behind";
  if (member === undefined) return "apart";
  const server = { member, redis };
  if (own !== undefined && own.name !== played?.name) return isWithin(server, own) ? "ahead" : "apart";
  const isAhead = isNewerThanFiles(facts, last, server);
  if (isOfGroup(facts, lineage) || isReplayId(redis.replid)) return isAhead ? "ahead" : "behind";
  const haveEndedTogether = hasOnlyFiles(server) && !isAhead && fileTime(server) <= (played ?? last).at + ARCHIVING.sameStopMs;
  return haveEndedTogether ? "behind" : "apart";
}

/** Whether the master Service proves that this group has written or restored the archive. */
function isOfGroup({ masterService }: GroupFacts, lineage: Lineage | undefined): boolean {
  const { record, restoration } = masterService ?? {};
  if (record === undefined || isClaim(record)) return false;
  return lineage === undefined || lineage.own !== undefined || restoration?.step === "done";
}

/** Whether a history has all writes of this server. */
const isWithin = (server: RedisMember, end: HistoryEnd): boolean =>
  includes(end, positionOf(server.redis)) ||
  (server.redis.replid !== end.replid && hasOnlyFiles(server) && fileTime(server) <= end.at);

function isNewerThanFiles({ masterService }: GroupFacts, last: LastWrite, server: RedisMember): boolean {
  const record = masterService?.record;
  // The time of a base says when it was made, and an idle group has no later write.
  if (record?.replid === last.replid && hasLastWrite(server, record)) return false;
  if (record?.replid === last.replid && server.redis.report?.appendonly === false && predatesPromotion(server, record))
    return true;
  // A snapshot from a replay may be only its base, however new the file is.
  return hasOnlyFiles(server) && (isReplayId(server.redis.replid) || last.at > dataTime(server) + ARCHIVING.fileTimeMs);
}

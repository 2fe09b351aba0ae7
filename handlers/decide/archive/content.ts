/** Judges what a server holds. All steps of a restore, and the choice of the data to start with, use this one judgement. */
import { isReplayId } from "../../../model/archive/archiver.ts";
import type { Playing, Undoing } from "../../../model/archive/restore.ts";
import type { GroupFacts } from "../../../model/facts.ts";
import { hasNeverReplicated, hasReplid, type RedisMember } from "../../../model/members.ts";
import { hasAllOf, replayOf } from "./player.ts";

/**
 * - "former": the group's own data, which no running restore has touched.
 * - "partial": it may be a part of a replay.
 * - "complete": all of the replay of the running restore.
 * - "unknown": only a person can vouch for it, as for the files of a server that has restarted during a restore.
 */
export type Content = "empty" | "former" | "partial" | "complete" | "unknown";

export function contentOf(facts: GroupFacts, server: RedisMember): Content {
  const restoration = facts.masterService?.restoration;
  const { replid, keys, loading } = server.redis;
  if (restoration?.step === "playing" && hasPlayed(server, restoration)) return "complete";
  if (restoration?.step === "following" && replid === restoration.played) return isLiveCopy(server) ? "complete" : "unknown";
  if (isReplayId(replid) && restoration?.step !== "done") return "partial";
  if (loading) return "unknown";
  if (restoration?.step === "playing" || restoration?.step === "undoing") return besideReplay(facts, server, restoration);
  if (keys === 0) return "empty";
  return restoration?.step === "following" ? "unknown" : "former";
}

function hasPlayed(server: RedisMember, { id, played }: Playing): boolean {
  const replay = replayOf(server.member, id);
  if (server.redis.role !== "master") return hasAllOf(server, replay);
  return server.redis.replid2 === (replay?.stage === "done" ? replay.replid : played);
}

/** A snapshot that a server has loaded at its start may be from the middle of a replay. */
const isLiveCopy = ({ member, redis }: RedisMember): boolean =>
  !hasNeverReplicated(redis) &&
  !redis.loading &&
  !redis.syncing &&
  !member.pod.orphan &&
  member.archiver?.replay?.stage !== "playing";

function besideReplay(
  { settings }: GroupFacts,
  { member: { pod }, redis }: RedisMember,
  restoration: Playing | Undoing,
): Content {
  const { kept, uid, volume, since } = restoration;
  const isPlayer = pod.uid === uid || (volume !== undefined && pod.volume === volume);
  // A server that has dropped its data for a base that it could not load may still show the former ID.
  const hasDropped = isPlayer && redis.keys === 0;
  // After a restart a server has only what it had saved, and the archive may have more.
  const mayBeOld = settings.archive !== undefined && (redis.report?.bootedAt ?? 0) > since;
  if (kept !== undefined && hasReplid(redis, kept) && (redis.role === "master" || !(hasDropped || mayBeOld))) return "former";
  if (redis.keys === 0) return "empty";
  // An append-only file keeps no replication ID.
  return isPlayer ? "partial" : "unknown";
}

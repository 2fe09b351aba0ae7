/**
 * A server whose data a full copy will replace starts empty, and keeps its files (docker/boot/deferred-load.sh). If the
 * group loses its master first, that server restarts and loads them. Pure.
 */
import type { GroupFacts, MemberFact, RedisUp } from "../../../model/facts.ts";
import { hasNeverReplicated, lastAnswer } from "../../../model/members.ts";
import { NO_OFFSET } from "../data/position.ts";

/** The termination message of a server that has ended for this reason. */
export const RESTARTS_TO_LOAD = "restarting to load the data files";

/** Whether the server's data is still only in its files. */
export function hasDeferredLoad(redis: RedisUp | undefined): boolean {
  if (redis?.report?.deferred !== true || redis.role !== "replica") return false;
  // A demoted master also says that its link was never up, but it has an offset.
  return redis.keys === 0 && hasNeverReplicated(redis) && redis.offset <= NO_OFFSET;
}

/** Whether such a server has ended, and its container is about to start again. */
export const isRestartingToLoad = (member: MemberFact): boolean =>
  member.redis?.state === "refused" && !member.pod.terminating && !member.pod.ended && hasDeferredLoad(lastAnswer(member));

/** For a group without a master: shows these servers as loading, so that no policy takes them for empty. */
export function withDeferredAsLoading(facts: GroupFacts): GroupFacts {
  const members = facts.members.map((member): MemberFact => {
    const { redis } = member;
    return redis?.state === "up" && hasDeferredLoad(redis) ? { ...member, redis: { ...redis, loading: true } } : member;
  });
  return members.every((member, at) => member === facts.members[at]) ? facts : { ...facts, members };
}

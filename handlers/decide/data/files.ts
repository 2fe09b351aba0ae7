/** What a restarted server's answer says about the files that it has loaded. Pure. */
import type { MemberFact, RedisUp } from "../../../model/facts.ts";
import { hasNeverReplicated, missedAnswer, type RedisMember } from "../../../model/members.ts";
import { RECOVERY } from "../../../model/timing.ts";
import { NO_OFFSET } from "./position.ts";

/** Returns the last modification time of the data files at server start, in ms since 1970; 0 if there was no file. */
export function fileTime({ redis }: RedisMember): number {
  return Math.max(redis.report?.rdbModifiedAt ?? 0, redis.report?.aofModifiedAt ?? 0);
}

/** Whether a repair has cut off the end of the server's files. */
export const isRepaired = ({ redis }: RedisMember): boolean => redis.report?.repaired === true;

/** Like `fileTime`, but repaired files count as older than the intact files of the same outage. */
export const dataTime = (server: RedisMember): number => fileTime(server) - (isRepaired(server) ? RECOVERY.sameOutageMs : 0);

/** An append-only file has no time in its content. So the times of a copy may say only in which order the volumes were copied. */
export const hasTimesOfCopy = ({ redis: { report } }: RedisMember): boolean =>
  report?.appendonly === true && report.origin?.kind === "copied";

/** A server that has replicated since its start is ahead of its files. */
export const hasOnlyFiles = (server: RedisMember): boolean => fileTime(server) > 0 && hasNeverReplicated(server.redis);

/** Whether a server is empty although its data files hold keys. The group must not start empty and overwrite these files. */
export const hasUnloadedFiles = ({ redis }: RedisMember): boolean =>
  redis.report?.holdsKeys === true && redis.keys === 0 && !redis.loading && hasNeverReplicated(redis);

/** Says what `hasUnloadedFiles` found, and what a person can do. */
export const unloadedFilesMessage = (pod: string): string =>
  `pod ${pod} has a data file with keys that its server did not load: see the log of its redis container, then restart the pod`;

/**
 * Whether a server has no keys because its master had none: it has a place in a replication history, or has loaded an
 * append-only file that was in use. A server that has lost its files, or has never had any, has neither.
 */
export function isEmptied(server: RedisMember): boolean {
  const { keys, loading, offset } = server.redis;
  if (keys > 0 || loading || hasUnloadedFiles(server) || isRepaired(server)) return false;
  return offset > NO_OFFSET || hasLoadedUsedAof(server);
}

export const hasLoadedUsedAof = ({ redis: { report } }: RedisMember): boolean =>
  report?.isAofUsed === true && report.deferred !== true;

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

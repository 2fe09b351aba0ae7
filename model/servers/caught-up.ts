/**
 * The one answer to "has this replica caught up?". Pure. A master and its replica are never read at the same moment, so
 * under writes their offsets always differ, by any number of bytes. The replica is therefore compared with an earlier
 * offset of the master.
 */
import type { GroupFacts, RedisUp } from "../facts.ts";
import { LAG } from "../timing.ts";

interface Sample {
  readonly at: number;
  readonly offset: number;
}

export interface RecentOffsets {
  /** the time of the last round */
  readonly at: number;
  /** the offsets of each master, the oldest first */
  readonly byStream: ReadonlyMap<string, readonly Sample[]>;
}

/** Offsets can be compared only within one process and one replication history. */
const streamOf = ({ runId, replid }: RedisUp): string => `${runId} ${replid}`;

/** Adds this round's offset of each master, also of a plain Redis, and drops the offsets that no question needs. */
export function rememberOffsets({ at, members, outsiders }: GroupFacts, before: RecentOffsets | undefined): RecentOffsets {
  const byStream = new Map<string, readonly Sample[]>();
  for (const { redis } of [...members, ...outsiders]) {
    if (redis?.state !== "up" || redis.role !== "master") continue;
    const known = (before?.byStream.get(streamOf(redis)) ?? []).filter((sample) => at - sample.at < LAG.forgetMs);
    const oldestNeeded = known.findLastIndex((sample) => at - sample.at >= LAG.shortMs);
    const kept = known.slice(Math.max(0, oldestNeeded));
    const isDue = kept.every((sample) => at - sample.at >= LAG.sampleMs);
    byStream.set(streamOf(redis), isDue ? [...kept, { at, offset: redis.offset }] : kept);
  }
  return { at, byStream };
}

/**
 * Whether the replica has all that its master had in the last round that is `withinMs` old. undefined: it lacks
 * something, but the master has not been watched long enough to say for how long.
 */
export function hasCaughtUp(
  recent: RecentOffsets | undefined,
  replica: RedisUp,
  master: RedisUp,
  withinMs: number = LAG.caughtUpMs,
): boolean | undefined {
  if (replica.offset >= master.offset) return true;
  if (recent === undefined) return undefined;
  const samples = recent.byStream.get(streamOf(master)) ?? [];
  const due = samples.findLast(({ at }) => recent.at - at >= withinMs);
  if (due !== undefined) return replica.offset >= due.offset;
  return samples.some(({ offset }) => replica.offset >= offset) ? true : undefined;
}

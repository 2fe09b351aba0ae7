/** Says whether a server has the memory for a full sync (docs/design/data.md). Pure. */
import type { SourceHistory } from "../../../model/servers/full-syncs.ts";
import { MIB } from "../../../model/text/amounts.ts";
import { COPIES } from "../../../model/timing.ts";
import { DISKLESS } from "../rules/sync-tuning.ts";
import { peakRate, type Source, syncBytes } from "./source.ts";

/** For the page tables. The container's other processes take about as much as the program file, which the RSS counts. */
const RESERVED_SHARE = 0.01;
/** A fork takes up to this much without any write. */
const IDLE_FORK_BYTES = 2 * MIB;

/** The memory that the server may still take. Infinity without a limit. */
export const freeBytes = ({ pod: { memoryLimit = Number.POSITIVE_INFINITY }, usage }: Pick<Source, "pod" | "usage">): number =>
  memoryLimit * (1 - RESERVED_SHARE) - usage.bytes;

/** Whether the sync has taken three quarters of its room, and has just grown by more than half of the rest. */
export function isNearLimit(source: Source, { growthBytes }: SourceHistory): boolean {
  const { redis, load } = source;
  // The guard's measure is exact, but it knows only the fork of a diskless sync.
  if (load.fork !== undefined && redis.guard?.aborts !== undefined && redis.settings?.[DISKLESS] === "yes") return false;
  const taken = syncBytes(source);
  const left = freeBytes(source) + load.bufferBytes - taken;
  return taken > IDLE_FORK_BYTES && growthBytes > 0 && left < Math.min(taken / 3, 2 * growthBytes);
}

// Only an adoption uses the estimates below, because there the only copy of the data is at stake.

/**
 * Whether a fork could get a server killed whose keys exist nowhere else, whatever its writes have been so far. A server
 * that saves forks anyway, and one that may evict every key is a cache.
 */
export const mayLoseAllInFork = (source: Source): boolean =>
  !source.redis.saves &&
  source.redis.keys > 0 &&
  !source.usage.policy.startsWith("allkeys-") &&
  freeBytes(source) < source.usage.bytes;

/** Until a fork shows better. One write to a full cache also evicts keys, and touches the table of expiry times. */
const COW_PER_CHANGE = 64 * 1024;
/** A measured cost counts this many times, because the writes may change. */
const SAFETY = 2;

/** What the server's last save has duplicated, if that was lately, and the writes have not risen much since. */
function lastCowBytes({ load: { lastFork, changes } }: Source, history: SourceHistory): number | undefined {
  if (lastFork === undefined || lastFork.ageS > COPIES.lastForkS) return undefined;
  const changesPerS = changes / Math.max(1, lastFork.ageS);
  return peakRate(history).changes <= 4 * changesPerS ? lastFork.cowBytes : undefined;
}

/** Whether the next `aheadS` may fill the memory, if the fork last reported `cowBytes` some `cowAgeS` ago. */
export function mayFill(aheadS: number, source: Source, history: SourceHistory, { cowBytes = 0, cowAgeS = 0 } = {}): boolean {
  const rate = peakRate(history);
  const perChange = history.cowPerChange === undefined ? COW_PER_CHANGE : SAFETY * history.cowPerChange;
  const estimated = cowBytes + (rate.changes * perChange + rate.bytes) * (cowAgeS + aheadS);
  // A fork duplicates each page only once.
  const duplicated = Math.min(estimated, source.usage.bytes, lastCowBytes(source, history) ?? estimated);
  return rate.changes > 0 && duplicated + rate.bytes * aheadS > freeBytes(source);
}

/**
 * Finds how far the writes of clients reach in a master's replication stream. The stream also grows without them, by
 * Sentinel's hello messages and the master's pings. Pure.
 */
import type { RedisUp } from "../../../model/facts.ts";
import { copyOf } from "../../../model/text/short.ts";

const MAX_COUNT_LENGTH = 50;

/** A text that changes with each write. A save lowers the number of changes, so the time of the last one is a part of it. */
export function writeCountOf(info: ReadonlyMap<string, string>): string | undefined {
  const [changes, savedAt] = [info.get("rdb_changes_since_last_save"), info.get("rdb_last_save_time")];
  return changes === undefined || savedAt === undefined ? undefined : copyOf(`${changes} ${savedAt}`.slice(0, MAX_COUNT_LENGTH));
}

/** Keeps the offset of the earlier answer, if the same master has taken no write since. */
export function withLastWrite(fact: RedisUp, before: RedisUp | undefined): RedisUp {
  const known = before?.replid === fact.replid && before.runId === fact.runId ? before.lastWrite : undefined;
  return known !== undefined && known.count === fact.lastWrite?.count ? { ...fact, lastWrite: known } : fact;
}

/**
 * Says what a source of data has, and compares two sources (docs/design/data.md, "Whose data is newer"). Pure.
 *
 * A replication ID names a history of writes, and an offset is a place in it. A promotion continues the history under a new ID.
 */
import type { RedisUp } from "../../../model/facts.ts";

export interface Place {
  /** "": it is not known */
  readonly replid: string;
  readonly offset: number;
}

export interface Position extends Place {
  /** where its history has branched off from the former one */
  readonly fork?: Place | undefined;
}

/**
 * - "newer": it has all writes of the other, and more.
 * - "diverged": each has writes that the other lacks.
 * - "unknown": they have no replication ID in common.
 */
export type Order = "newer" | "older" | "same" | "diverged" | "unknown";

/**
 * The offset that INFO shows for a replica that cannot continue replication from any master, for example after a start
 * without a snapshot, or after a failed full sync (replication.c, genRedisInfoString).
 */
export const NO_OFFSET = 1;

/** Of a server of the group, or of a plain Redis. Without a fork INFO shows zeros. Its offset is the first byte under the new ID. */
export const positionOf = ({ replid, offset, replid2, secondOffset = 0 }: RedisUp): Position => ({
  replid,
  offset,
  fork: /^0*$/.test(replid2) ? undefined : { replid: replid2, offset: secondOffset - 1 },
});

/** How far the source has followed this history; undefined: it is not known to have followed it. */
export function reachIn(position: Position, replid: string | undefined): number | undefined {
  const place = [position, position.fork].find((one) => replid && one?.replid === replid);
  return place && Math.min(place.offset, position.offset);
}

/** Says what the data of `a` is, compared with that of `b`. */
export function compare(a: Position, b: Position): Order {
  for (const replid of [a.replid, a.fork?.replid]) {
    const [ofA, ofB] = [reachIn(a, replid), reachIn(b, replid)];
    if (ofA === undefined || ofB === undefined) continue;
    const shared = Math.min(ofA, ofB);
    if (a.offset > shared) return b.offset > shared ? "diverged" : "newer";
    return b.offset > shared ? "older" : "same";
  }
  return "unknown";
}

/** Whether `a` is known to have every write of `b`. */
export const includes = (a: Position, b: Position): boolean => ["newer", "same"].includes(compare(a, b));

export const compareServers = (a: { readonly redis: RedisUp }, b: { readonly redis: RedisUp }): Order =>
  compare(positionOf(a.redis), positionOf(b.redis));

/** Whether `a` is newer, or has taken over from `b` and come further. That failover has given up what only `b` has. */
export function supersedes(a: Position, b: Position): boolean {
  const order = compare(a, b);
  return order === "newer" || (order === "diverged" && a.fork?.replid === b.replid && a.offset > b.offset);
}

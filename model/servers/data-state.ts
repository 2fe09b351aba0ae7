/** The one answer to "has this server the data?" (docs/design/data.md). Pure. */
import type { Address, RedisUp, ReplicaSeen } from "../facts.ts";
import { sameAddress } from "../members.ts";

/**
 * - "incomplete": the server receives or loads its data.
 * - "in-memory": it has all of it, but a restart would not: its append-only file is still being made.
 * - "on-disk": its files are as complete as those of a plain Redis with the same settings. A server that saves nothing
 *   has nothing to wait for, so it has this state too.
 */
export type DataState = "incomplete" | "in-memory" | "on-disk";

export function dataState(redis: RedisUp): DataState {
  if (redis.loading || redis.syncing) return "incomplete";
  return redis.rewrite?.isFirst === true ? "in-memory" : "on-disk";
}

export const APPENDFSYNC = "appendfsync";

/** Undefined unless the server has an append-only file with all its writes. */
export const appendfsyncOf = (redis: RedisUp): string | undefined =>
  redis.appendonly === true && dataState(redis) === "on-disk" && !redis.cannotSave ? redis.parameters[APPENDFSYNC] : undefined;

/** How much a server has of the data of the master at this address. Without a link to that master, its copy is incomplete. */
export function copyState(redis: RedisUp | undefined, master: Address | undefined): DataState {
  const follows = redis?.role === "replica" && redis.linkUp && sameAddress(redis.master, master);
  return follows ? dataState(redis) : "incomplete";
}

/** Whether a server follows the master at this address, and has its data at least in memory. */
export const hasCopy = (redis: RedisUp | undefined, master: Address | undefined): boolean =>
  copyState(redis, master) !== "incomplete";

/**
 * Whether a replica that its master lists has the data. The master calls a replica online as soon as the transfer has
 * ended, and counts it for min-replicas-to-write while it loads. Only an acknowledged offset shows that the load is over.
 * @param own the replica's own answer. It can show the end of the load a second before the first acknowledgement
 */
export const listedHasCopy = (listed: ReplicaSeen, own?: RedisUp, master?: Address): boolean =>
  listed.online && (listed.offset > 0 || hasCopy(own, master));

/**
 * Marks the rewrite that a server needs before it has an append-only file at all: after a full copy, and after
 * `appendonly` was switched on. INFO shows it like any other rewrite, so it is known by the answer before it.
 * @param before the last answer of the same pod
 * @param wasReady whether the pod is marked as in sync. That mark outlives the handlers, and decides without `before`
 */
export function withFirstRewrite(now: RedisUp, before: RedisUp | undefined, wasReady: boolean): RedisUp {
  if (now.rewrite === undefined) return now;
  const isFirst = before === undefined ? !wasReady : beginsFirstRewrite(now, before);
  return isFirst ? { ...now, rewrite: { ...now.rewrite, isFirst } } : now;
}

function beginsFirstRewrite(now: RedisUp, before: RedisUp): boolean {
  if (before.runId !== now.runId || before.appendonly !== true || dataState(before) === "incomplete") return true;
  if (before.rewrite !== undefined) return before.rewrite.isFirst === true && !hasRewritten(now, before);
  // A short copy can begin and end between two answers.
  return before.role === "replica" && !before.linkUp;
}

/** Whether the rewrite of `before` has succeeded, and the one of `now` is a later one. */
const hasRewritten = ({ rewrite: now }: RedisUp, { rewrite: before }: RedisUp): boolean =>
  before?.isRunning === true && now !== undefined && now.begun > before.begun && !now.lastFailed;

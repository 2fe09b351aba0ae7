/** Measures how long a replica's full copy takes, which no server reports. Pure. */

import type { RedisUp } from "../../../model/facts.ts";
import { dataState } from "../../../model/servers/data-state.ts";

/**
 * Adds the start of the running copy, and the duration of the last one from the transfer to the end of the load.
 * @param before the last answer of the same pod
 * @param at the time of `now`, in ms
 */
export function withCopyTime(now: RedisUp, before: RedisUp | undefined, at: number): RedisUp {
  const earlier = before?.runId === now.runId ? before.copyTime : undefined;
  if (earlier === undefined && !now.syncing) return now;
  const { since = now.syncing ? at : undefined, lastMs } = earlier ?? {};
  if (dataState(now) === "incomplete") return { ...now, copyTime: { since, lastMs } };
  // Without a link, the copy was broken off.
  return { ...now, copyTime: { lastMs: since !== undefined && now.linkUp ? at - since : lastMs } };
}

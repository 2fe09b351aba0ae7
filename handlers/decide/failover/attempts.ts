/**
 * Chooses the method and the retry delay for each try of a failover. First redis-ha promotes a replica itself. If that
 * fails, redis-ha sends SENTINEL FAILOVER. As a last resort, it waits for Sentinel's own failover. Pure.
 */
import type { GroupSettings } from "../../../model/settings/settings.ts";
import { FAILOVER } from "../../../model/timing.ts";

/**
 * `votes`: redis-ha wins the sentinels' votes, sends REPLICAOF NO ONE and announces the master.
 * `ask`: redis-ha sends SENTINEL FAILOVER to one sentinel.
 */
export type Way = "votes" | "ask";

/** How many tries in a row use `votes`, and then `ask`. */
const BY_VOTES = 2;
const BY_ASKING = 2;
/** After this many tries the sequence starts again. */
const TRIES = BY_VOTES + BY_ASKING;

/**
 * Returns the method for the next try.
 * @param tried number of promotions tried since the group last had a master
 */
export function wayOf(tried: number, settings: Pick<GroupSettings, "promotion">): Way {
  return settings.promotion === "sentinel" || tried % TRIES >= BY_VOTES ? "ask" : "votes";
}

/**
 * Returns the delay before the next try, in ms. `tried` is the number of tries so far.
 * The delay after a full sequence of tries is longer, so that Sentinel can fail over by itself. Sentinel needs that
 * time because a sentinel starts no election for 2 × failover-timeout after it has voted.
 */
export function nextTryAfterMs(
  tried: number,
  settings: Pick<GroupSettings, "promotion" | "downAfterMs" | "failoverTimeoutMs">,
): number {
  if (tried % TRIES === 0) return settings.downAfterMs + 2 * settings.failoverTimeoutMs + FAILOVER.nextTryMs.election;
  return wayOf(tried - 1, settings) === "ask" ? FAILOVER.nextTryMs.sentinel : FAILOVER.nextTryMs.votes;
}

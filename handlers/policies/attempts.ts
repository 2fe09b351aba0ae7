/**
 * Chooses how a failover is tried, and when the next try may start: first redis-ha promotes, then it uses Sentinel's
 * public command, then it leaves the failover to Sentinel. Pure.
 */
import type { GroupSettings } from "../../model/settings.ts";
import { FAILOVER } from "../../model/timing.ts";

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

/** @param tried number of promotions tried since the group last had a master */
export function wayOf(tried: number, settings: Pick<GroupSettings, "promotion">): Way {
  return settings.promotion === "sentinel" || tried % TRIES >= BY_VOTES ? "ask" : "votes";
}

/**
 * How long to wait after try number `tried` (the first is 1), in ms. After a vote, a sentinel starts no election for 2
 * × failover-timeout. So the wait after the last try of a sequence is longer, to let Sentinel fail over by itself.
 */
export function nextTryAfterMs(
  tried: number,
  settings: Pick<GroupSettings, "promotion" | "downAfterMs" | "failoverTimeoutMs">,
): number {
  if (tried % TRIES === 0) return settings.downAfterMs + 2 * settings.failoverTimeoutMs + FAILOVER.nextTryMs.election;
  return wayOf(tried - 1, settings) === "ask" ? FAILOVER.nextTryMs.sentinel : FAILOVER.nextTryMs.votes;
}

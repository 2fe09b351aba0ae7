/** Says how long a group waits for its next round if no event comes. Pure. */
import type { GroupFacts } from "../../model/facts.ts";
import type { Memory } from "../../model/memory.ts";
import type { Plan } from "../../model/plan.ts";
import { ARCHIVING, FAILOVER, ROUTINE } from "../../model/timing.ts";

/** The pause between rounds while Sentinel promotes a replica. Sentinel reports the new role late, so redis-ha polls. */
const PROMOTION_POLL_MS = 20;
/** The shortest and longest pause between rounds while a planned change of master waits for kube-proxy. */
const PROXY_WAIT_ROUND_MS = { least: 50, most: 200 } as const;
/**
 * The retry delay for a round that was skipped because the TLS process was unavailable. That separate process holds the
 * TLS connections (docs/design/security.md). The delay is short, because the skipped round may have left an event unhandled.
 */
const TLS_WAIT_ROUND_MS = 200;
/** The pause between the steps that let the sentinels log in to a restarted server. A recovery waits for these steps. */
const LOGIN_ROUND_MS = 50;
/** The pause while a group without a master loads its data. No event announces the end of a load. */
const LOADING_ROUND_MS = 200;

/** What the last round has left. */
export interface AfterRound {
  readonly now: number;
  readonly facts: GroupFacts | undefined;
  readonly state: Plan["state"] | undefined;
  readonly memory: Memory;
  readonly isSentinelPromoting: boolean;
  readonly waitsForTls: boolean;
  readonly areLoginsPending: boolean;
  readonly proxiesFreeInMs: number;
}

export function pauseBeforeNextRound(after: AfterRound): number {
  const { now, facts, memory } = after;
  if (after.isSentinelPromoting) return PROMOTION_POLL_MS;
  if (after.waitsForTls) return TLS_WAIT_ROUND_MS;
  if (after.areLoginsPending) return LOGIN_ROUND_MS;
  if (after.state === "handover")
    return Math.max(PROXY_WAIT_ROUND_MS.least, Math.min(PROXY_WAIT_ROUND_MS.most, after.proxiesFreeInMs));
  const { promoteNotBefore, handoverNotBefore, ableToChoose, restoreWait, lostAt } = memory;
  // Wake up in time for the next deadline, because no event announces it. The deadlines are the retry of a promotion,
  // the retry of a switchover, and the timeout for an unresponsive replica (policy `failover`).
  const retries = [promoteNotBefore, handoverNotBefore, (ableToChoose?.since ?? 0) + FAILOVER.silentReplicaMs]
    .map((at) => at - now)
    .filter((wait) => wait > 0);
  const isRestoring = restoreWait !== undefined && now - restoreWait.since < ARCHIVING.answerMs;
  const isLoading = facts?.members.some(({ redis }) => redis?.state === "up" && redis.loading) === true;
  const usualMs = isLoading && lostAt !== undefined ? LOADING_ROUND_MS : ROUTINE.roundMs;
  return Math.min(isRestoring ? ARCHIVING.roundMs : usualMs, ...retries);
}

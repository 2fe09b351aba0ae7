/**
 * Delays a planned change of master until kube-proxy is idle (docs/design/switchover.md). kube-proxy rate-limits its syncs, so a busy
 * kube-proxy would route clients to the new master late. These functions are pure.
 */
import type { PodFact } from "../../../model/facts.ts";
import type { Memory, WantedChange } from "../../../model/memory.ts";
import { PROXIES } from "../../../model/timing.ts";
import type { Context } from "../policy.ts";

/**
 * Returns the cause of the pending hand-over, and the time at which the hand-over began to wait. The wait restarts if
 * the cause changes, for example from a cordon to an eviction.
 */
export function pendingHandover(memory: Pick<Memory, "handoverWanted">, cause: string, at: number): WantedChange {
  return memory.handoverWanted?.cause === cause ? memory.handoverWanted : { cause, since: at };
}

/**
 * Whether a planned change of master may begin. A delay is safe, because the old master still serves clients.
 * @param leaving the old master's pod; undefined in an adoption, where the old master is not a member of the group
 * @param isStopping whether the kubelet stops the old master's container
 */
export function proxiesAreReady(
  { facts }: Pick<Context, "facts">,
  leaving: Pick<PodFact, "orphan" | "graceMs" | "terminating" | "nodeGoing"> | undefined,
  { since, dismissedAt }: WantedChange,
  isStopping = false,
): boolean {
  if (dismissedAt !== undefined) return true;
  const going = leaving !== undefined && (leaving.terminating || leaving.orphan || isStopping);
  if (going && (leaving.orphan || leaving.graceMs < PROXIES.shortGraceMs)) return true;
  const waited = facts.at - since;
  const longestMs = going && !leaving.terminating ? PROXIES.stopWaitMs : PROXIES.waitMs;
  if (waited >= longestMs) return true;
  if (waited < (going ? PROXIES.deletionMs : leaving?.nodeGoing === true ? PROXIES.evictionMs : 0)) return false;
  return facts.proxiesFreeInMs <= 0;
}

/** Whether a planned change of master has begun to wait for kube-proxy, and its time limit has not passed. */
export function waitsForProxies({ facts, memory }: Context): boolean {
  return memory.handoverWanted !== undefined && facts.at - memory.handoverWanted.since < PROXIES.waitMs;
}

/**
 * Holds a planned change of master back until a dry run has shown that its Service can move. The old master serves meanwhile,
 * and a change without its Service would end the writes (docs/design/switchover.md). Pure.
 */
import type { GroupFacts, MemberFact } from "../../../model/facts.ts";
import { ifRead } from "../../../model/lookup.ts";
import { ownRedis } from "../../../model/members.ts";
import type { WantedChange } from "../../../model/memory.ts";
import { failingRoute } from "../../../model/status/failed-writes.ts";
import { PROXIES, REHEARSAL } from "../../../model/timing.ts";
import { isEnding } from "../rules/stopping.ts";

export interface HeldBack {
  /** for the memory; it makes the lookup `rehearsal` send a dry run */
  readonly handoverWanted: WantedChange;
  /** what the API server says; undefined: it has refused nothing for long so far */
  readonly refusal: string | undefined;
}

/**
 * Returns undefined if the change may begin.
 * @param master undefined in an adoption, where the old master is not a member of the group
 */
export function heldBackByRehearsal(
  facts: GroupFacts,
  master: MemberFact | undefined,
  wanted: WantedChange,
): HeldBack | undefined {
  if (facts.rehearsal === undefined || (master !== undefined && mustPassOnData(facts, master, wanted))) return undefined;
  const rehearsal = ifRead(facts.rehearsal);
  const current = rehearsal !== undefined && rehearsal.askedAt >= wanted.since ? rehearsal : undefined;
  // A webhook may let dry runs pass, so a real patch that goes on failing counts too.
  const realFailure = failingRoute(facts.failedWrites?.filter(({ isRehearsal }) => !isRehearsal));
  const failure = realFailure ?? (current?.hasPassed === false ? failingRoute(facts.failedWrites) : undefined);
  const refusal = failure?.isPassing === true ? undefined : failure?.answer;
  const hasPassed = current?.hasPassed === true && failure === undefined && facts.at - current.answeredAt < REHEARSAL.validMs;
  return hasPassed ? undefined : { handoverWanted: { ...wanted, heldBackAt: facts.at }, refusal };
}

/** Whether the master ends so soon that its data must move, even if its clients cannot follow. */
function mustPassOnData(facts: GroupFacts, master: MemberFact, wanted: WantedChange): boolean {
  if (!isEnding(master)) return false;
  const { terminating, orphan, graceMs } = master.pod;
  // A stop without a deletion, as in the shutdown of a node, can have less time than the grace period.
  if (!terminating || orphan || graceMs < PROXIES.shortGraceMs) return true;
  // A new leader has wanted the change only since it leads.
  const endingSince = Math.min(wanted.since, ownRedis(master)?.stopping?.since ?? wanted.since);
  const { reserveMs, leastShare } = REHEARSAL.grace;
  return facts.at - endingSince >= Math.max(graceMs - reserveMs, graceMs * leastShare);
}

/** Says whether a group's state passes by itself, and what it waits for. `status`, `doctor` and the page then advise no repair. Pure. */

import { ADVICE } from "../../model/advice/catalogue.ts";
import type { GroupFacts } from "../../model/facts.ts";
import { lastAnswer, missedAnswer, monitoring } from "../../model/members.ts";
import type { Plan } from "../../model/plan.ts";
import { REASON, type Reason } from "../../model/reasons.ts";
import type { Passing } from "../../model/status/status.ts";
import { refusalOf, type Writes } from "../../model/status/writes.ts";
import { CAUSES } from "../../model/timing.ts";
import type { FoundMaster } from "../decide/find-master.ts";
import { groupWaitsFor } from "../decide/placement/pod-health.ts";

/** With these Warnings, waiting does not help. */
const LASTING: ReadonlySet<Reason> = new Set([
  REASON.Stalled,
  REASON.QuorumLost,
  REASON.CopyFailed,
  REASON.StartRefused,
  REASON.FailoverImpossible,
  REASON.WaitingForLastMaster,
]);

export function passingOf(facts: GroupFacts, plan: Plan | undefined, found: FoundMaster): Passing | undefined {
  if (plan === undefined || plan.notices.some(({ reason }) => LASTING.has(reason))) return undefined;
  const lateMaster = lateMasterOf(facts, plan, found);
  if (lateMaster !== undefined) return { waitsFor: `an answer of the master ${lateMaster}`, lateMaster };
  const { lostAt, spread } = plan.memory;
  if (found.kind !== "confirmed")
    return lostAt !== undefined && facts.at - lostAt < CAUSES.stallMs ? { waitsFor: "the next master" } : undefined;
  const waitsFor = plan.state === "handover" ? "the change of master" : spread?.health && groupWaitsFor(spread.health);
  return waitsFor === undefined ? undefined : { waitsFor };
}

/** The master, if its answer is late and nothing else suggests that it is lost. */
function lateMasterOf(facts: GroupFacts, { notices }: Plan, found: FoundMaster): string | undefined {
  const member = found.kind === "named" ? found.member : undefined;
  if (member === undefined || lastAnswer(member)?.role !== "master") return undefined;
  const isSuspected =
    monitoring(facts).some(({ master }) => master.flags.includes("s_down")) ||
    notices.some(({ reason }) => reason === REASON.MasterDead);
  return !isSuspected && missedAnswer(member.redis, facts.settings.downAfterMs) ? member.pod.name : undefined;
}

/** While pods come or go, missing replicas need no repair. */
export function waitingForReplicas(writes: Writes | undefined, passing: Passing | undefined): Writes | undefined {
  const refusal = refusalOf(writes);
  return refusal?.cause === "too-few-replicas" && passing !== undefined
    ? { ...refusal, help: ADVICE.waitFor(passing.waitsFor).text }
    : writes;
}

/** Lifts the write pause that a planned change has put on a master, unless Sentinel is replacing that master. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Address, MemberFact } from "../../model/facts.ts";
import { TRANSFER } from "../../model/timing.ts";
import { type ActContext, sentinelLink } from "./context.ts";
import { sentinelWasElected } from "./elected-sentinel.ts";
import { agrees } from "./hello.ts";
import { type Holdable, lift } from "./hold.ts";

/**
 * If the old master stays master, tries to lift the pause and returns true. If Sentinel has chosen or is choosing
 * another master, keeps the pause and returns false. Without the pause, the old master would accept writes and lose
 * them when the policy `fence` demotes it.
 */
export async function resume(
  context: ActContext,
  old: Holdable & { readonly address: Address },
  sentinels: readonly MemberFact[],
  endsAt = performance.now() + TRANSFER.pauseMs,
): Promise<boolean> {
  const state = await stateOf(context, old.address, sentinels);
  // Each retry asks the sentinels again: another server may become master while the old master does not answer.
  const lifted = state === "stays" && (await lift(old));
  // Retry in the background while an election runs, or if CLIENT UNPAUSE failed.
  if (!lifted && state !== "replaced" && performance.now() < endsAt && context.leading())
    context.background(sleep(TRANSFER.resumeMs).then(() => resume(context, old, sentinels, endsAt)));
  return state === "stays";
}

/** Asks the sentinels whether the old master is still the master. Ignores silent ones while they are too few to elect. */
async function stateOf(
  context: ActContext,
  old: Address,
  sentinels: readonly MemberFact[],
): Promise<"stays" | "undecided" | "replaced"> {
  if (await sentinelWasElected(context, sentinels)) return "undecided";
  const askedAt = performance.now();
  const ask = (members: readonly MemberFact[]) => Promise.all(members.map((member) => agrees(context, member, old, 0)));
  const answers = await ask(sentinels);
  // If one sentinel was slow, the earlier answers may be stale. Ask the sentinels that confirmed the old master again.
  if (performance.now() - askedAt > TRANSFER.resumeMs)
    answers.push(...(await ask(sentinels.filter((_, at) => answers[at] === true))));
  if (answers.includes(false)) return "replaced";
  const silent = sentinels.filter(
    (member, at) => answers[at] === undefined && sentinelLink(context, member)?.state !== "refused",
  );
  return silent.length > sentinels.length / 2 ? "undecided" : "stays";
}

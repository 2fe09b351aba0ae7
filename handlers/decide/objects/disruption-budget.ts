/** Decides which PodDisruptionBudgets a group needs, and builds their specs (docs/design/kubernetes.md). Has no side effects. */

import type { ServiceFact } from "../../../model/facts.ts";
import { ANNOTATION, LABEL } from "../../../model/names.ts";
import { REASON } from "../../../model/reasons.ts";
import type { GroupSettings } from "../../../model/settings/settings.ts";
import { listed } from "../../../model/text/short.ts";
import { BUDGET_STEADY_MS } from "../../../model/timing.ts";
import type { OwnedChange, Pace } from "./change.ts";
import type { BudgetFacts } from "./object-facts.ts";
import { same } from "./same.ts";

const PACE: Pace = { done: 2000, conflict: 2000, failed: 60_000 };

/**
 * The pods that a budget covers:
 * - "redis": the pods that run Redis.
 * - "sentinels": the pods that run only a sentinel (role sentinel).
 */

/** `retire`: change the budget so that it selects no pod, because redis-ha has no right to delete budgets. */
export type BudgetPlan =
  | { readonly act: "nothing" }
  | { readonly act: "make" | "repair"; readonly maxUnavailable: number }
  /** `atOnce`: do not wait, because Kubernetes refuses evictions until the budget is retired */
  | { readonly act: "retire"; readonly atOnce: boolean; readonly why: string };

/** A budget needs at least two pods. */
const MIN_PODS = 2;
/** A group of three sentinels can fail over with one sentinel missing, but not with two. */
const SENTINELS_AT_A_TIME = 1;

/**
 * The budget's spec. IfHealthyBudget allows evicting an unready pod only while enough other pods are Ready. It is
 * Kubernetes' default, but is set explicitly to protect the data: if no pod is Ready, any pod may have the only copy.
 */
export function budgetSpec(
  { part, excluded }: Pick<BudgetFacts, "part" | "excluded">,
  cluster: string,
  maxUnavailable: number,
): object {
  const matchLabels = { [LABEL.cluster]: cluster, ...(part === "redis" && { [LABEL.redis]: "true" }) };
  const matchExpressions = [
    ...(part === "redis" ? [] : [{ key: LABEL.redis, operator: "DoesNotExist" }]),
    ...(excluded === undefined ? [] : [{ key: LABEL.instance, operator: "NotIn", values: excluded }]),
  ];
  const selector = { matchLabels, ...(matchExpressions.length > 0 && { matchExpressions }) };
  return { maxUnavailable, selector, unhealthyPodEvictionPolicy: "IfHealthyBudget" };
}

export function planBudget(facts: BudgetFacts, { cluster, disruptionBudget }: GroupSettings): BudgetPlan {
  const { managed, pods, ready, ofUsers, taken, unscaled } = facts;
  if (managed === undefined || managed.retired) {
    const wanted = disruptionBudget !== "none" && ready >= MIN_PODS && unscaled.length === 0 && ofUsers.length === 0 && !taken;
    return wanted ? { act: "make", maxUnavailable: atATime(facts, disruptionBudget) } : { act: "nothing" };
  }
  const retire = (why: string, atOnce: boolean): BudgetPlan => ({ act: "retire", atOnce, why });
  if (disruptionBudget === "none") return retire(`${ANNOTATION.disruptionBudget} is none`, true);
  if (ofUsers.length > 0) {
    const names = listed(ofUsers);
    return retire(`${names} selects the same pods, and Kubernetes evicts no pod that two budgets select`, true);
  }
  if (unscaled.length > 0)
    return retire(
      `no Deployment or StatefulSet manages ${listed(unscaled)}, and Kubernetes evicts no such pod under a budget`,
      false,
    );
  // Use the desired number of pods, not the actual number, so that the budget stays while an evicted pod is replaced.
  if (pods === 0 || (managed.expected !== undefined && managed.expected < MIN_PODS))
    return retire(`fewer than ${MIN_PODS} pods are wanted, and a single pod that is not Ready could not be evicted`, false);
  const maxUnavailable = atATime(facts, disruptionBudget);
  const right = same(managed.spec, budgetSpec(facts, cluster, maxUnavailable));
  return right ? { act: "nothing" } : { act: "repair", maxUnavailable };
}

const atATime = ({ part }: BudgetFacts, wanted: number): number => (part === "redis" ? wanted : SENTINELS_AT_A_TIME);

/** Returns the changes that the budgets need. Returns undefined if their owner, the master Service, is missing. */
export function budgetChanges(
  budgets: readonly BudgetFacts[],
  settings: GroupSettings,
  owner: ServiceFact | undefined,
): OwnedChange[] | undefined {
  return owner && budgets.flatMap((facts) => changeOf(facts, planBudget(facts, settings), settings.cluster, owner) ?? []);
}

function changeOf(facts: BudgetFacts, plan: BudgetPlan, cluster: string, owner: ServiceFact): OwnedChange | undefined {
  if (plan.act === "nothing") return undefined;
  const { name, managed, part } = facts;
  const change = (spec: object, steadyMs: number, what: string): OwnedChange => ({
    kind: "PodDisruptionBudget",
    name,
    write: { spec, version: managed?.resourceVersion, owner },
    pace: PACE,
    steadyMs,
    done: { reason: REASON.DisruptionBudgetChanged, message: `PodDisruptionBudget ${name} ${what}` },
  });
  if (plan.act === "retire")
    return change(
      { ...managed?.spec, selector: undefined },
      plan.atOnce ? 0 : BUDGET_STEADY_MS,
      `selects no pods any more: ${plan.why}`,
    );
  const { act, maxUnavailable } = plan;
  const pods = part === "redis" ? "redis pods" : "sentinels";
  return change(
    budgetSpec(facts, cluster, maxUnavailable),
    act === "repair" ? 0 : BUDGET_STEADY_MS,
    `was ${managed === undefined ? "created" : "corrected"}: of the group's ${pods} at most ${maxUnavailable} may be evicted at a time`,
  );
}

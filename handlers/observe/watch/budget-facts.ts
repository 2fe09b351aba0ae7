/**
 * Collects the facts for `disruption-budget.ts` from the pods of a group and the PodDisruptionBudgets of its namespace.
 * Pure.
 */

import { isReady } from "../../../kube/objects.ts";
import { selects } from "../../../kube/selector.ts";
import type { Pod, PodDisruptionBudget } from "../../../kube/types.ts";
import { budgetName, LABEL, MANAGED_BY, sentinelBudgetName } from "../../../model/names.ts";
import { isJobPod } from "../../../model/workloads/job-pods.ts";
import type { BudgetFacts, BudgetPart } from "../../decide/objects/object-facts.ts";

/**
 * Controllers for which Kubernetes can compute the expected number of pods. If a budget selects a pod without such a
 * controller, the budget may allow no eviction at all (Kubernetes: pkg/controller/disruption, getExpectedScale).
 */
const SCALED: readonly string[] = ["ReplicaSet", "ReplicationController", "StatefulSet"];

/** A selector leaves out at most this many pods. With more, the budget is retired, so that it blocks no drain. */
const MAX_EXCLUDED = 100;

/**
 * The facts for one of the group's two PodDisruptionBudgets: for its Redis pods, or for its sentinel-only pods.
 * @param pods the pods with the labels of the group, also those of Jobs
 * @param budgets all budgets of its namespace that may select these pods, or have the name of the group's budget
 */
export function budgetFacts(
  part: BudgetPart,
  cluster: string,
  pods: readonly Pod[],
  budgets: readonly PodDisruptionBudget[],
): BudgetFacts {
  const name = part === "redis" ? budgetName(cluster) : sentinelBudgetName(cluster);
  const own = pods.filter((pod) => isOf(part, pod) && !isJobPod(pod));
  const jobPods = pods.filter((pod) => isJobPod(pod) && partOf(pod) === part);
  const excluded = jobPods.slice(0, MAX_EXCLUDED).flatMap(({ metadata }) => metadata?.labels?.[LABEL.instance] ?? []);
  const managed = budgets.find((one) => one.metadata?.name === name && isManaged(one, cluster));
  const ofUsers = budgets.filter(
    (one) =>
      one !== managed &&
      own.some(({ metadata }) => one.spec?.selector !== undefined && selects(one.spec.selector, metadata?.labels ?? {})),
  );
  return {
    part,
    name,
    pods: own.length,
    ready: own.filter(isReady).length,
    unscaled: [...own.filter((pod) => !isScaled(pod)), ...jobPods.slice(MAX_EXCLUDED)].map(nameOf),
    ...(excluded.length > 0 && { excluded: excluded.sort() }),
    ofUsers: ofUsers.map(nameOf),
    taken: managed === undefined && budgets.some((one) => one.metadata?.name === name),
    managed: managed === undefined ? undefined : managedFacts(managed),
  };
}

const partOf = ({ metadata }: Pod): BudgetPart => (metadata?.labels?.[LABEL.redis] === "true" ? "redis" : "sentinels");

function isOf(part: BudgetPart, pod: Pod): boolean {
  const ended = pod.status?.phase === "Succeeded" || pod.status?.phase === "Failed";
  return !ended && pod.metadata?.deletionTimestamp === undefined && partOf(pod) === part;
}

const nameOf = (object: Pod | PodDisruptionBudget): string => object.metadata?.name ?? "";

const isScaled = ({ metadata }: Pod): boolean =>
  metadata?.ownerReferences?.some(({ controller, kind }) => controller === true && SCALED.includes(kind)) ?? false;

const isManaged = ({ metadata }: PodDisruptionBudget, cluster: string): boolean =>
  metadata?.labels?.[LABEL.managedBy] === MANAGED_BY && metadata.labels[LABEL.cluster] === cluster;

function managedFacts({ metadata, spec, status }: PodDisruptionBudget): BudgetFacts["managed"] {
  const current = status !== undefined && status.observedGeneration === metadata?.generation;
  return {
    resourceVersion: metadata?.resourceVersion ?? "",
    spec: spec ?? {},
    retired: spec?.selector === undefined,
    expected: current ? status.expectedPods : undefined,
  };
}

/**
 * Scales a Deployment of one pod after its roll-out, to the number that the webhook has held back (model/adoption/growth.ts). While redis-ha
 * cannot manage a group, no policy runs, so the growth waits too: the new pods could not join.
 */
import type { GroupFacts } from "../../../model/facts.ts";
import { WRITE_AGAIN_MS } from "../../../model/timing.ts";
import { deploymentOf } from "../../../model/workloads/workload-of.ts";
import type { GrowAction, WorkloadFact } from "../../../model/workloads/workloads.ts";
import { NOTHING, type Policy } from "../policy.ts";
import { oncePerVersion } from "./writes.ts";

export const growth: Policy = ({ facts, memory }) => {
  const wanted = (facts.singlePodDeployments ?? []).flatMap((deployment): GrowAction[] => {
    const { pendingReplicas: replicas, isRollingOut } = deployment;
    return replicas === undefined || isRollingOut ? [] : [{ kind: "grow", deployment, replicas }];
  });
  if (!facts.leading || wanted.length === 0) return NOTHING;
  const { actions, planned } = oncePerVersion(wanted, memory.plannedGrowth, { at: facts.at, againMs: WRITE_AGAIN_MS.growth });
  return { actions, memory: { plannedGrowth: planned } };
};

/** The pods that are the only running one of their Deployment in the group. */
export function singlePods({ members }: GroupFacts): { readonly deployment: string; readonly uid: string }[] {
  const running = members.map(({ pod }) => pod).filter((pod) => pod.started && !pod.terminating && !pod.ended && !pod.orphan);
  return [...Map.groupBy(running, deploymentOf)].flatMap(([deployment, [pod, second]]) =>
    deployment === undefined || pod === undefined || second !== undefined ? [] : [{ deployment, uid: pod.uid }],
  );
}

/** The wish for more pods can also be added during the roll-out. */
export const mayGrowSoon = ({ replicas, isRollingOut, pendingReplicas }: WorkloadFact): boolean =>
  replicas === 1 && (isRollingOut || pendingReplicas !== undefined);

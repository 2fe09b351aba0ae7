/**
 * Tells a Deployment that its roll-out makes progress while a pod copies, loads or rewrites. Kubernetes counts only pods that
 * appear, become ready or end, and fails the roll-out `progressDeadlineSeconds` after the `lastUpdateTime` of the condition
 * Progressing. A higher deadline would change the user's manifest, and would also hide a roll-out that is stuck.
 */
import type { GroupFacts } from "../../../model/facts.ts";
import type { Memory } from "../../../model/memory.ts";
import { WRITE_AGAIN_MS } from "../../../model/timing.ts";
import { deploymentOf } from "../../../model/workloads/workload-of.ts";
import type { RenewDeadlineAction, WorkloadCondition, WorkloadFact } from "../../../model/workloads/workloads.ts";
import { awaitsWork } from "../diagnosis/long-work.ts";
import { NOTHING, type Policy } from "../policy.ts";
import { oncePerVersion } from "./writes.ts";

/** The deadline is renewed when this share of it has passed. */
const RENEW_AT_SHARE = 1 / 4;

export const progressDeadline: Policy = ({ facts, memory }) => {
  const wanted = (facts.deploymentsAtWork ?? []).flatMap((deployment): RenewDeadlineAction[] => {
    const conditions = renewedConditions(deployment, facts.wallTime);
    return conditions === undefined ? [] : [{ kind: "renew-deadline", deployment, conditions }];
  });
  if (!facts.leading || wanted.length === 0) return NOTHING;
  const againMs = WRITE_AGAIN_MS.progressDeadline;
  const { actions, planned } = oncePerVersion(wanted, memory.plannedRenewals, { at: facts.at, againMs });
  return { actions, memory: { plannedRenewals: planned } };
};

/** The names of the Deployments whose roll-out may wait for a pod that makes progress with its data. */
export function deploymentsAwaitingWork(facts: GroupFacts, memory: Memory): string[] {
  if (!awaitsWork(memory, facts.at)) return [];
  // A plain Redis has the Deployment of the group's pods.
  const concerned = facts.members.filter(({ pod }) => facts.outsiders.length > 0 || memory.work?.has(pod.uid) === true);
  return [...new Set(concerned.flatMap(({ pod }) => deploymentOf(pod) ?? []))];
}

/** The conditions with a renewed deadline; undefined: there is time, or the roll-out is complete, paused or has failed. */
export function renewedConditions(
  { conditions, progressDeadlineSeconds }: Pick<WorkloadFact, "conditions" | "progressDeadlineSeconds">,
  wallTime: number,
): WorkloadCondition[] | undefined {
  const progressing = conditions.find(({ type }) => type === "Progressing");
  if (progressing?.status !== "True" || progressing.reason === "NewReplicaSetAvailable") return undefined;
  const passedS = (wallTime - Date.parse(progressing.lastUpdateTime ?? "")) / 1000;
  const isDue = passedS >= RENEW_AT_SHARE * (progressDeadlineSeconds ?? Number.POSITIVE_INFINITY);
  const lastUpdateTime = new Date(wallTime).toISOString();
  return isDue ? conditions.map((one) => (one === progressing ? { ...one, lastUpdateTime } : one)) : undefined;
}

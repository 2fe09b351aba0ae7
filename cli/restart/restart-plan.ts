/** Decides what `redis-ha restart` does with a group, and when a restarted workload has recovered. Pure. */
import type { Deployment, Pod, StatefulSet } from "../../kube/types.ts";
import type { GroupStatus } from "../../model/status/status.ts";
import { writesText } from "../../model/status/writes.ts";
import { injectedVersionOf } from "../../model/workloads/injected-version.ts";
import { survivalText } from "../../model/workloads/survival.ts";

/** A workload of a group, with the group's pods that it owns. */
export interface SeenWorkload {
  readonly kind: "deployment" | "statefulset";
  readonly name: string;
  /** undefined: it is deleted, and its pods still run */
  readonly object: Deployment | StatefulSet | undefined;
  readonly pods: readonly Pod[];
}

export interface SeenGroup {
  readonly status: GroupStatus;
  readonly workloads: readonly SeenWorkload[];
  /** the pods that neither a Deployment nor a StatefulSet owns */
  readonly otherPods: readonly Pod[];
}

/** The pods to replace: those that meet each condition. */
export interface Choice {
  /** in ms since 1970, by the clock of the API server */
  readonly createdBefore: number;
  /** absent: any version */
  readonly otherVersionThan?: string | undefined;
}

export type Step =
  /** the master's workload is the last */
  | { readonly action: "restart"; readonly workloads: readonly SeenWorkload[] }
  /** the group is in a change that passes by itself, such as the rollout of an interrupted run */
  | { readonly action: "wait"; readonly why: string }
  | { readonly action: "skip"; readonly why: string }
  | { readonly action: "none" };

export const createdAt = ({ metadata }: Pod): number => new Date(metadata?.creationTimestamp ?? 0).getTime();
export const nameOfWorkload = ({ kind, name }: SeenWorkload): string => `${kind}/${name}`;
export const podsOf = ({ workloads, otherPods }: SeenGroup): Pod[] => [...workloads.flatMap(({ pods }) => pods), ...otherPods];

const isChosen = (pod: Pod, { createdBefore, otherVersionThan }: Choice): boolean =>
  createdAt(pod) < createdBefore && (otherVersionThan === undefined || injectedVersionOf(pod) !== otherVersionThan);

export function planRestart(group: SeenGroup, choice: Choice): Step {
  const { status, workloads } = group;
  const trouble = troubleOf(group);
  // This comes first, because the last old pod of an interrupted run can be gone before its group has recovered.
  if (trouble !== undefined && isChanging(group)) return { action: "wait", why: trouble };
  if (!podsOf(group).some((pod) => isChosen(pod, choice))) return { action: "none" };

  const chosen = workloads.filter(({ pods }) => pods.some((pod) => isChosen(pod, choice)));
  const obstacle = trouble ?? dangerOf(group) ?? chosen.map(obstacleOf).find((one) => one !== undefined);
  if (obstacle !== undefined) return { action: "skip", why: obstacle };
  const hasMaster = ({ pods }: SeenWorkload): number => Number(pods.some(({ metadata }) => metadata?.name === status.master));
  return { action: "restart", workloads: chosen.toSorted((a, b) => hasMaster(a) - hasMaster(b)) };
}

/** Says what a group still lacks after the restart of a workload with these pods. Returns undefined if it has recovered. */
export function stillMissing(group: SeenGroup, oldPods: readonly Pod[]): string | undefined {
  const oldUids = new Set(oldPods.map(({ metadata }) => metadata?.uid));
  const left = podsOf(group).filter(({ metadata }) => oldUids.has(metadata?.uid)).length;
  return left > 0 ? `${oldPods.length - left} of ${oldPods.length} pods are replaced` : troubleOf(group);
}

/** Says why a group will not recover without a person, if that is known before the time limit. */
export function lastingFault({ status, workloads }: SeenGroup): string | undefined {
  if (status.state === "halted") return `it is halted: ${status.halted}`;
  const stalled = workloads.find(({ object }) => {
    const isCurrent = object?.status?.observedGeneration === object?.metadata?.generation;
    return isCurrent && object?.status?.conditions?.some(({ reason }) => reason === "ProgressDeadlineExceeded");
  });
  return stalled && `the rollout of ${nameOfWorkload(stalled)} has exceeded its progress deadline`;
}

/** Says why the group is not whole and at rest. */
function troubleOf(group: SeenGroup): string | undefined {
  const { state, writes, intended, survival, members, notes } = group.status;
  if (intended !== undefined) return `it is ${intended.condition}`;
  if (writes?.accepted === false) return writesText(writes);
  if (state === "handover") return "it is in a switchover";
  if (state !== "ok") {
    const warning = notes.find(({ level }) => level !== "info");
    return `its state is ${state}${warning === undefined ? "" : ` (${warning.reason})`}`;
  }
  if (survival?.risks.some(({ kind }) => kind === "route")) return `it ${survivalText(survival)}`;
  const rolling = group.workloads.find((workload) => !isRolledOut(workload));
  if (rolling !== undefined) return `not all pods of ${nameOfWorkload(rolling)} are updated and ready`;
  // A StatefulSet's new pod has the name of the old one, so only the time shows that the status is about it.
  const unseen = podsOf(group).find(
    (pod) => !members.some((member) => member.pod === pod.metadata?.name && member.createdAt === createdAt(pod)),
  );
  return unseen && `the handlers have not read pod ${unseen.metadata?.name} yet`;
}

/** The handlers end both signs after the time that an ordinary change takes. */
const isChanging = (group: SeenGroup): boolean =>
  lastingFault(group) === undefined && (group.status.passing !== undefined || group.status.survival?.settled === false);

function isRolledOut(workload: SeenWorkload): boolean {
  const { object, pods } = workload;
  if (object === undefined) return true;
  const wanted = object.spec?.replicas ?? 1;
  const { observedGeneration, updatedReplicas = 0, readyReplicas = 0 } = object.status ?? {};
  const isUpdated = updatedReplicas === wanted || obstacleOf(workload) !== undefined;
  const hasOnlyItsPods = pods.length === wanted && pods.every(({ metadata }) => metadata?.deletionTimestamp === undefined);
  return observedGeneration === object.metadata?.generation && isUpdated && readyReplicas === wanted && hasOnlyItsPods;
}

/** Says why a restart of this healthy group could cost data, or leave a pod behind. */
function dangerOf({ status, otherPods: [other] }: SeenGroup): string | undefined {
  if (other !== undefined) return `no Deployment or StatefulSet owns its pod ${other.metadata?.name}`;
  if (status.successors.length === 0) return "no replica could take over from its master, so a restart could cost data";
  return undefined;
}

/** Says why a new pod template would not replace all pods of the workload, one after the other. */
function obstacleOf(workload: SeenWorkload): string | undefined {
  const name = nameOfWorkload(workload);
  if (workload.object === undefined) return `${name} is deleted`;
  if (workload.kind === "deployment") {
    const { paused, strategy } = (workload.object as Deployment).spec ?? {};
    if (paused === true) return `${name} is paused`;
    return strategy?.type === "Recreate" ? `${name} has the strategy Recreate, which ends all its pods at once` : undefined;
  }
  const strategy = (workload.object as StatefulSet).spec?.updateStrategy;
  if (strategy?.type === "OnDelete") return `${name} has the strategy OnDelete, so only you replace its pods`;
  return strategy?.rollingUpdate?.partition ? `${name} has a partition, which keeps some of its pods` : undefined;
}

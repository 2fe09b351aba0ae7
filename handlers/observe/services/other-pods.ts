/** Says whether a Service also leads to pods that are not this Redis, and that would lose their clients to the group. */

import { listTrimmed } from "../../../kube/pages.ts";
import { PATH } from "../../../kube/paths.ts";
import { selectorText } from "../../../kube/selector.ts";
import type { Pod, Service } from "../../../kube/types.ts";
import type { PodFact } from "../../../model/facts.ts";
import { hasEnded, isJobPod } from "../../../model/workloads/job-pods.ts";
import { workloadOfPod } from "../../../model/workloads/workload-of.ts";
import type { GroupOptions } from "../source.ts";

/** Whether the pod is in the group, or has the same Deployment or StatefulSet as a pod that is. */
function isOfSameWorkload(pod: Pod, members: readonly PodFact[]): boolean {
  const theirs = workloadOfPod(pod);
  const isSame = ({ workload }: PodFact): boolean => workload?.kind === theirs?.kind && workload?.name === theirs?.name;
  return members.some((member) => member.uid === pod.metadata?.uid || (theirs !== undefined && isSame(member)));
}

/** Whether a pod that the Service selects can have clients through it. A port with a name leads only to pods with that name. */
export function servesThrough({ spec: { ports = [] } = {} }: Service, pod: Pod): boolean {
  if (hasEnded(pod) || pod.metadata?.deletionTimestamp !== undefined || isJobPod(pod)) return false;
  const containers = [...(pod.spec?.containers ?? []), ...(pod.spec?.initContainers ?? [])];
  const names = new Set(containers.flatMap((container) => container.ports ?? []).map(({ name }) => name));
  return ports.length === 0 || ports.some(({ targetPort }) => typeof targetPort !== "string" || names.has(targetPort));
}

/** Whether the Service also selects pods of another workload, which would lose their clients. */
export async function selectsOthers({ kube, group }: GroupOptions, service: Service, pods: readonly PodFact[]): Promise<boolean> {
  const query = { labelSelector: selectorText({ matchLabels: service.spec?.selector ?? {} }) };
  let found = false;
  await listTrimmed<Pod>(kube, PATH.pods(group.namespace), query, (pod) => {
    found ||= !isOfSameWorkload(pod, pods) && servesThrough(service, pod);
    return false;
  });
  return found;
}

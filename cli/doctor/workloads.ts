/** Finds the Deployments and StatefulSets of groups among doctor's facts. Pure. */
import type { Deployment, Pod, StatefulSet } from "../../kube/types.ts";
import { type AdvisedWorkload, asAdvised, workloadIn } from "../../model/advice/kubectl.ts";
import { ANNOTATION, LABEL } from "../../model/names.ts";
import { workloadOfPod } from "../../model/workloads/workload-of.ts";
import type { Facts } from "./findings.ts";

export type WorkloadObject = Deployment | StatefulSet;

export const groupOfWorkload = ({ spec }: WorkloadObject): string | undefined =>
  spec?.template.metadata?.annotations?.[ANNOTATION.cluster] ?? spec?.template.metadata?.labels?.[LABEL.cluster];

export function ownerOf({ statefulSets = [], groupDeployments = [] }: Facts, pod: Pod | undefined): WorkloadObject | undefined {
  const workload = workloadOfPod(pod);
  const ofKind: readonly WorkloadObject[] = workload?.kind === "statefulset" ? statefulSets : groupDeployments;
  return (
    workload && ofKind.find(({ metadata }) => metadata?.name === workload.name && metadata.namespace === pod?.metadata?.namespace)
  );
}

/** What advice must know about the pod's workload. */
export function advisedWorkload(facts: Facts, pod: Pod | undefined): AdvisedWorkload {
  const named = workloadIn(pod?.metadata?.namespace ?? "NAMESPACE", workloadOfPod(pod));
  const owner = ownerOf(facts, pod);
  return owner === undefined ? named : asAdvised(named.kind, owner);
}

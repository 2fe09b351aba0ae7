import type { Pod } from "../../kube/types.ts";
import type { Workload } from "../adoption/comparison.ts";

/** The pod's Deployment or StatefulSet, if it has one. A Deployment's name is derived from the name of its ReplicaSet. */
export function workloadOfPod(pod: Pod | undefined): Workload | undefined {
  const owner = pod?.metadata?.ownerReferences?.find(({ controller }) => controller === true);
  const hash = pod?.metadata?.labels?.["pod-template-hash"];
  if (owner?.kind === "StatefulSet") return { kind: "statefulset", name: owner.name };
  const isDeployment = owner?.kind === "ReplicaSet" && hash !== undefined && owner.name.endsWith(`-${hash}`);
  return isDeployment ? { kind: "deployment", name: owner.name.slice(0, -hash.length - 1) } : undefined;
}

/** The name of the pod's Deployment, if it has one. */
export const deploymentOf = ({ workload }: { readonly workload?: Workload | undefined }): string | undefined =>
  workload?.kind === "deployment" ? workload.name : undefined;

/** Recognizes pods that run to their end. Charts give their pod annotations to their Jobs and hooks too. Pure. */
import type { Pod } from "../../kube/types.ts";

/** Deployments, StatefulSets and DaemonSets allow only the policy Always. */
export const mayRunToItsEnd = (restartPolicy: unknown): boolean => restartPolicy === "Never" || restartPolicy === "OnFailure";

/**
 * Whether the pod is of a Job or a similar controller, or is a bare pod that has finished. Such a pod is neither a member
 * nor a plain Redis, even if an earlier release injected it. A bare pod that still runs may be a server.
 */
export function isJobPod(pod: Pod): boolean {
  const { metadata, spec } = pod;
  const controller = metadata?.ownerReferences?.find((owner) => owner.controller === true);
  // Some lists have only the metadata of the pods.
  if (controller?.kind === "Job") return true;
  return mayRunToItsEnd(spec?.restartPolicy) && (controller !== undefined || hasEnded(pod));
}

/** Whether the pod's containers have ended and will not start again. */
export const hasEnded = ({ status }: Pod): boolean => status?.phase === "Succeeded" || status?.phase === "Failed";

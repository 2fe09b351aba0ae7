/** Reads the Kubernetes objects of groups. */
import { listTrimmed } from "../../kube/pages.ts";
import { PATH } from "../../kube/paths.ts";
import type { Pod, Service } from "../../kube/types.ts";
import { LABEL } from "../../model/names.ts";
import { isJobPod } from "../../model/workloads/job-pods.ts";
import type { Target } from "../target.ts";
import type { Objects } from "./from-kubernetes.ts";

/** Lists the pods and Services that belong to this group, or to any. If `namespace` is undefined, searches all namespaces. */
export async function groupObjects(target: Target, namespace: string | undefined, cluster?: string): Promise<Objects> {
  const query = { labelSelector: cluster === undefined ? LABEL.cluster : `${LABEL.cluster}=${cluster}` };
  const [pods, services] = await Promise.all([
    listTrimmed<Pod>(target.kube, PATH.pods(namespace), query, (pod) => !isJobPod(pod)),
    listTrimmed<Service>(target.kube, PATH.services(namespace), query),
  ]);
  return { pods, services };
}

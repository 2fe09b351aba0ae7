/** Finds the groups that would suffer from an uninstallation. Asks only the API server, because the handlers may be down. */
import type { Kube } from "../../kube/client.ts";
import { pagesOf } from "../../kube/pages.ts";
import { PATH } from "../../kube/paths.ts";
import type { Deployment, Pod } from "../../kube/types.ts";
import { ANNOTATION, LABEL } from "../../model/names.ts";
import { hasEnded } from "../../model/workloads/job-pods.ts";

const PAGE = 100;

/** Each as NAMESPACE/GROUP. A workload counts also while it is scaled to 0, and a pod also after its workload has left. */
export async function remainingGroups(kube: Kube): Promise<string[]> {
  const groups = new Set<string>();
  const add = ({ metadata: own }: Deployment | Pod, ofPods: Pod["metadata"]): void => {
    const group = ofPods?.annotations?.[ANNOTATION.cluster] ?? ofPods?.labels?.[LABEL.cluster];
    if (group !== undefined && own?.deletionTimestamp === undefined) groups.add(`${own?.namespace}/${group}`);
  };
  const visitWorkload = (workload: Deployment): void => add(workload, workload.spec?.template?.metadata);
  const visitPod = (pod: Pod): unknown => hasEnded(pod) || add(pod, pod.metadata);
  for (const path of [PATH.deployments(), PATH.statefulSets()])
    for await (const _ of pagesOf(kube, path, PAGE, {}, visitWorkload));
  for await (const _ of pagesOf(kube, PATH.pods(), PAGE, { query: { labelSelector: LABEL.instance } }, visitPod));
  return [...groups].sort();
}

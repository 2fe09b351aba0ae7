/** Advice that changes a Deployment or StatefulSet. */
import { shell } from "../shell.ts";
import { change, say } from "./advice.ts";
import { type AdvisedWorkload, inNamespace, onWorkload } from "./kubectl.ts";

const PARALLEL = JSON.stringify({ spec: { podManagementPolicy: "Parallel" } });

export const ON_WORKLOADS = {
  // The user's manifest may lack the annotations, so the new StatefulSet is a copy of the running one. The file keeps that
  // copy in case its creation fails.
  startPodsInParallel: change((workload: AdvisedWorkload) => {
    const file = `${workload.name}-parallel.yaml`;
    const copy = onWorkload(workload, "patch", shell`-p ${PARALLEL} --dry-run=client -o yaml > ${file}`);
    const replace = inNamespace(workload.namespace, shell`replace --force --cascade=orphan -f ${file}`);
    return say`${copy} && ${replace}   (replaces the StatefulSet by a copy with its annotations, while the pods keep running. Then set podManagementPolicy: Parallel in your manifest too)`;
  }),
};

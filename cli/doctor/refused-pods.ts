/** Doctor's check for workloads whose pods the API server refuses. A group without any pod has no status that could say so. Pure. */
import type { Deployment, StatefulSet } from "../../kube/types.ts";
import type { Workload } from "../../model/adoption/comparison.ts";
import { adviceForRefusal } from "../../model/advice/by-words.ts";
import { asAdvised } from "../../model/advice/kubectl.ts";
import { REASON } from "../../model/reasons.ts";
import { type Check, type Facts, type Finding, finding } from "./findings.ts";
import { statusOf } from "./passing.ts";
import { groupOfWorkload, ownerOf, type WorkloadObject } from "./workloads.ts";

export const refusedPods: Check = (facts) => [
  ...(facts.groupDeployments ?? []).flatMap((one) => report(facts, "deployment", one, refusalOfDeployment(one))),
  ...(facts.statefulSets ?? []).flatMap((one) => report(facts, "statefulset", one, refusalOfStatefulSet(facts, one))),
];

const refusalOfDeployment = ({ status }: Deployment): string | undefined =>
  status?.conditions?.find((one) => one.type === "ReplicaFailure" && one.status === "True" && one.reason === "FailedCreate")
    ?.message;

/** A StatefulSet has no condition for this. Its Event stays for an hour, so it counts only if no pod has come since. */
function refusalOfStatefulSet(facts: Facts, workload: StatefulSet): string | undefined {
  const { metadata, spec, status } = workload;
  if ((status?.replicas ?? 0) >= (spec?.replicas ?? 1)) return undefined;
  const [last] = (facts.failedCreates ?? [])
    .filter(({ involvedObject }) => involvedObject.uid === metadata?.uid)
    .sort((a, b) => (b.lastTimestamp ?? "").localeCompare(a.lastTimestamp ?? ""));
  if (last === undefined) return undefined;
  const later = facts.pods.filter((pod) => (pod.metadata?.creationTimestamp ?? "") >= (last.lastTimestamp ?? ""));
  return later.some((pod) => ownerOf(facts, pod) === workload) ? undefined : last.message;
}

function report(facts: Facts, kind: Workload["kind"], object: WorkloadObject, refusal: string | undefined): Finding[] {
  const cluster = groupOfWorkload(object);
  if (cluster === undefined || refusal === undefined) return [];
  const workload = asAdvised(kind, object);
  const { namespace, name } = workload;
  const status = statusOf(facts, { namespace, cluster });
  // The handlers report the refusals of a running group, once they have lasted.
  if (status?.master !== undefined || status?.notices.some(({ reason }) => reason === REASON.Stalled)) return [];
  const message = `${namespace}/${cluster}: the new pod of ${kind} ${name} is refused: ${refusal}`;
  return [finding("broken", "group", message, adviceForRefusal(refusal, workload))];
}

/**
 * Keeps a controller from deleting a master while no pod that stays has the data, because a copy can take longer than any
 * grace period (docs/design/kubernetes.md). The controller tries again by itself. Pure.
 */

import { ADVICE } from "../model/advice/catalogue.ts";
import { LABEL, MAX_NAME_LENGTH, MAY_END } from "../model/names.ts";
import { workloadOfPod } from "../model/workloads/workload-of.ts";
import { asNumber, asString, at, field, type JsonObject, objects, stringMap } from "./json.ts";
import type { ReviewRequest } from "./review.ts";
import type { ScaledResource } from "./scale.ts";
import { sizeProblem } from "./size-limits.ts";
import { endsAllPods } from "./workload/strategies.ts";
import { readWorkload, type WorkloadFacts } from "./workload/workload-reader.ts";

/** manifests/base/webhook.yaml sends only the deletion of a master by the controller of its workload. */
export const isPodDeletion = ({ resource, subResource, operation }: ReviewRequest): boolean =>
  operation === "DELETE" && resource.group === "" && resource.resource === "pods" && !subResource;

/** The workload of the pod that this request deletes. */
export function workloadOfDeleted({ oldObject: pod }: ReviewRequest): { resource: ScaledResource; name: string } | undefined {
  const ownerReferences = objects(at(pod, "metadata", "ownerReferences")).map(({ object }) => ({
    apiVersion: "apps/v1",
    uid: "",
    kind: asString(field(object, "kind")) ?? "",
    name: asString(field(object, "name")) ?? "",
    controller: field(object, "controller") === true,
  }));
  const workload = workloadOfPod({ metadata: { ownerReferences, labels: stringMap(at(pod, "metadata", "labels")) } });
  if (workload === undefined || workload.name.length > MAX_NAME_LENGTH) return undefined;
  return { resource: workload.kind === "deployment" ? "deployments" : "statefulsets", name: workload.name };
}

/** Stands for a workload that the API server has not delivered in time. */
export const UNREAD: JsonObject = Object.freeze({});

/**
 * Returns why the pod must stay, or undefined if it may be deleted.
 * @param stored the pod's workload, or UNREAD; undefined if it is gone, or if the webhook has no right to read it
 */
export function whyPodStays(
  { oldObject: pod, namespace = "" }: ReviewRequest,
  stored: JsonObject | undefined,
): string | undefined {
  if (stored === undefined || sizeProblem(stored, "workload") !== undefined) return undefined;
  const isMaster = at(pod, "metadata", "labels", LABEL.role) === "master";
  const isRunning = at(pod, "status", "phase") === "Running" && at(pod, "metadata", "deletionTimestamp") === undefined;
  const condition = objects(at(pod, "status", "conditions")).find(({ object }) => field(object, "type") === MAY_END);
  const mayEnd = condition && field(condition.object, "status") === "True";
  if (!isMaster || !isRunning || mayEnd === true || !isLastCopy(stored, mayEnd === false)) return undefined;

  const name = asString(at(pod, "metadata", "name"))?.slice(0, MAX_NAME_LENGTH) ?? "";
  return (
    `redis-ha keeps pod ${name} until a pod that stays has copied its data. Kubernetes then deletes it. ` +
    ADVICE.giveUpLastPod(namespace, name).text
  );
}

/** @param isMarked the handlers say that the pod must stay. They do so only some seconds after its Deployment has left the group */
function isLastCopy(stored: JsonObject, isMarked: boolean): boolean {
  if (stored === UNREAD) return isMarked;
  const workload = readWorkload(stored);
  const { kind, isBeingDeleted, replicas, strategy, template } = workload;
  if (isBeingDeleted || replicas === 0) return false;
  // With `OrderedReady`, Kubernetes itself scales down only while all pods that stay are Ready.
  if (workload.startsPodsInOrder && workload.pods.all > replicas) return false;
  if (kind === "StatefulSet") return mayLeaveOnlyUnready(workload, asNumber(at(stored, "status", "readyReplicas")) ?? 0);
  // A plain pod is Ready while it is still empty.
  return !endsAllPods(strategy, replicas) && (isMarked || !template.isInGroup);
}

/**
 * Whether all pods that stay may be among those that are not Ready. With `podManagementPolicy: Parallel`, a StatefulSet
 * deletes by ordinal, whatever the state of the others. The handlers know which pods are Ready, and overrule this by MAY_END.
 */
function mayLeaveOnlyUnready({ pods, replicas, hasClaimTemplates, template }: WorkloadFacts, ready: number): boolean {
  // After a roll-out the pod returns to its volume. And the new template may be what the other pods need.
  const returnsToVolume = hasClaimTemplates && pods.all <= replicas;
  const staying = Math.min(replicas, pods.all - 1);
  return template.isInGroup && !returnsToVolume && ready > 0 && staying > 0 && pods.all - ready >= staying;
}

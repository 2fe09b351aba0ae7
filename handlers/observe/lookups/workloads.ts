/**
 * The handlers' only reader of Deployments, StatefulSets and ReplicaSets. It reads them by name, because the handlers may
 * neither list nor watch them.
 */
import type { Kube, RequestOptions } from "../../../kube/client.ts";
import { undefinedIfNotFound } from "../../../kube/error.ts";
import { PATH } from "../../../kube/paths.ts";
import type { Deployment, StatefulSet } from "../../../kube/types.ts";
import { isRollingOut, pendingReplicas } from "../../../model/adoption/growth.ts";
import { workloadNamesOf } from "../../../model/adoption/pod-hostname.ts";
import { ANNOTATION, LABEL, MAX_NAME_LENGTH, PREFIX } from "../../../model/names.ts";
import { TABLE } from "../../../model/settings/annotation-table.ts";
import { short } from "../../../model/text/short.ts";
import { argoTrackingOf } from "../../../model/workloads/argo-cd.ts";
import type { WorkloadFact, WorkloadName } from "../../../model/workloads/workloads.ts";
import { quoted } from "../watch/kubelet-words.ts";

const PATH_OF = { Deployment: PATH.deployments, StatefulSet: PATH.statefulSets, ReplicaSet: PATH.replicaSets } as const;

/** The longest texts that a fact keeps. A tenant can make each of them a megabyte long. */
const MAX = { uid: 64, manager: 60, selector: 8192, conditions: 8192 } as const;

/** A ReplicaSet has the fields of a Deployment, as far as it has them. */
type Workload = Deployment | StatefulSet;
type Metadata = Workload["metadata"];

/** @throws also if the workload does not exist */
export function readWorkload(
  kube: Pick<Kube, "get">,
  namespace: string,
  workload: WorkloadName,
  options?: RequestOptions,
): Promise<WorkloadFact> {
  const path = PATH_OF[workload.kind](namespace, workload.name);
  return kube.get<Workload>(path, options).then((object) => workloadFact(workload, object));
}

/** Returns undefined if the workload does not exist. */
export function findWorkload(
  kube: Pick<Kube, "get">,
  namespace: string,
  workload: WorkloadName,
): Promise<WorkloadFact | undefined> {
  return readWorkload(kube, namespace, workload).catch(undefinedIfNotFound);
}

/** Pure. */
export function workloadFact({ kind, name }: WorkloadName, object: Workload): WorkloadFact {
  const { metadata, spec, status } = object as Deployment;
  const template = spec?.template?.metadata;
  const pending = pendingReplicas(object);
  const annotatedText = metadata?.annotations?.[ANNOTATION.replicas] ?? template?.annotations?.[ANNOTATION.replicas];
  const conditions = status?.conditions ?? [];
  const failure = conditions.find((one) => one.type === "ReplicaFailure" && one.status === "True");
  const selector = spec?.selector ?? {};
  return {
    kind,
    name,
    uid: metadata?.uid,
    resourceVersion: metadata?.resourceVersion,
    terminating: metadata?.deletionTimestamp !== undefined,
    group: groupNamedIn(template),
    requestedGroup: groupNamedIn(metadata),
    mentionsRedisHa: mentionsRedisHa(metadata) || mentionsRedisHa(template),
    replicas: spec?.replicas ?? 1,
    annotated: pending === undefined ? TABLE.replicas.parse(annotatedText ?? "") : undefined,
    scaledBy: managerOfReplicas(metadata),
    ...(deletesClaims(object as StatefulSet) && { deletesClaims: true }),
    firstOrdinal: (object as StatefulSet).spec?.ordinals?.start ?? 0,
    revision: revisionOf(object),
    pods: status?.replicas ?? 0,
    isRollingOut: isRollingOut(object),
    pendingReplicas: pending,
    progressDeadlineSeconds: spec?.progressDeadlineSeconds,
    conditions: JSON.stringify(conditions).length > MAX.conditions ? [] : conditions,
    replicaFailure: failure && { since: Date.parse(failure.lastTransitionTime ?? "") || undefined },
    selector: JSON.stringify(selector).length > MAX.selector ? "too-long" : selector,
    deployment: controllingDeployment(metadata),
    argoCd: argoTrackingOf(kind, object),
    names: workloadNamesOf({ ...object, kind }),
    annotations: { own: annotationsForAdvice(metadata), template: annotationsForAdvice(template) },
  };
}

const deletesClaims = ({ spec }: StatefulSet): boolean => spec?.persistentVolumeClaimRetentionPolicy?.whenScaled === "Delete";

function revisionOf(object: Workload): string | undefined {
  const revision =
    (object as StatefulSet).status?.updateRevision ?? object.metadata?.annotations?.["deployment.kubernetes.io/revision"];
  return revision === undefined ? undefined : short(revision, MAX_NAME_LENGTH);
}

function groupNamedIn(metadata: Metadata): string | undefined {
  const name = metadata?.annotations?.[ANNOTATION.cluster] ?? metadata?.labels?.[LABEL.cluster];
  return name === undefined ? undefined : short(name, MAX_NAME_LENGTH);
}

function mentionsRedisHa(metadata: Metadata): boolean {
  const keys = [...Object.keys(metadata?.annotations ?? {}), ...Object.keys(metadata?.labels ?? {})];
  return keys.some((key) => key.startsWith(PREFIX));
}

function managerOfReplicas(metadata: Metadata): string | undefined {
  const managers = (metadata?.managedFields ?? []).filter(({ fieldsV1 }) => Object(fieldsV1)["f:spec"]?.["f:replicas"]);
  const manager = managers.find(({ subresource }) => subresource === "scale") ?? managers[0];
  return manager && quoted(manager.manager, MAX.manager);
}

/** undefined: there is none, or its name or UID is too long to be real */
function controllingDeployment(metadata: Metadata): WorkloadFact["deployment"] {
  const owner = metadata?.ownerReferences?.find(({ controller, kind }) => controller === true && kind === "Deployment");
  if (owner === undefined || owner.uid.length > MAX.uid || owner.name.length > MAX_NAME_LENGTH) return undefined;
  return { name: owner.name, uid: owner.uid };
}

function annotationsForAdvice(metadata: Metadata): Record<string, string> {
  const kept: Record<string, string> = {};
  for (const key of [ANNOTATION.cluster, ANNOTATION.injectedResources, ANNOTATION.auth, ANNOTATION.authOptional]) {
    const value = metadata?.annotations?.[key];
    if (value !== undefined) kept[key] = short(value, MAX_NAME_LENGTH);
  }
  return kept;
}

/** What the handlers know of a Deployment, a StatefulSet or a ReplicaSet. handlers/observe/lookups/workloads.ts reads it. */
import type { WorkloadNames } from "../adoption/pod-hostname.ts";
import type { AdvisedWorkload } from "../advice/kubectl.ts";
import type { Unread } from "../lookup.ts";
import type { ArgoTracking } from "./argo-cd.ts";

export interface WorkloadName {
  readonly kind: "Deployment" | "StatefulSet" | "ReplicaSet";
  readonly name: string;
}

/** How many pods a workload runs. */
export interface WorkloadScale extends WorkloadName {
  /** `spec.replicas` */
  readonly replicas: number;
  /** the annotation `replicas`; absent: it has none, or redis-ha itself is about to add the pods */
  readonly annotated?: number | undefined;
  /** the field manager of `spec.replicas`. Absent after `kubectl scale`, whose entry the webhook removes (webhook/scale.ts) */
  readonly scaledBy?: string | undefined;
  /** a StatefulSet deletes the PVCs of the pods that a scale-down removes */
  readonly deletesClaims?: true;
}

export interface WorkloadCondition {
  readonly type?: string;
  readonly status?: string;
  readonly reason?: string;
  readonly lastUpdateTime?: string;
}

export interface PodSelector {
  readonly matchLabels?: Record<string, string>;
  readonly matchExpressions?: { key: string; operator: string; values?: string[] }[];
}

/** Each field is small, although a tenant's workload can take a megabyte. */
export interface WorkloadFact extends WorkloadScale {
  readonly uid: string | undefined;
  /** a write that rests on this fact names it, and so fails if the fact is stale */
  readonly resourceVersion: string | undefined;
  readonly terminating: boolean;
  /** the group that its template names, and that its new pods join */
  readonly group: string | undefined;
  /** the group that the workload itself names. The webhook copies it into the template */
  readonly requestedGroup: string | undefined;
  /** the workload or its template has a label or an annotation of redis-ha, perhaps a mistyped one */
  readonly mentionsRedisHa: boolean;
  /** the ordinal of a StatefulSet's first pod */
  readonly firstOrdinal: number;
  /** of a StatefulSet: `status.updateRevision`. Otherwise the number that a Deployment shares with its current ReplicaSet */
  readonly revision: string | undefined;
  /** `status.replicas` */
  readonly pods: number;
  /** pods of an earlier template may still run */
  readonly isRollingOut: boolean;
  /** the number of pods that the webhook has held back until the end of the roll-out (model/adoption/growth.ts) */
  readonly pendingReplicas: number | undefined;
  readonly progressDeadlineSeconds: number | undefined;
  /** empty if they are too long to keep */
  readonly conditions: readonly WorkloadCondition[];
  /** absent: its condition ReplicaFailure is not True. `since` is by the clock of the controller */
  readonly replicaFailure: { readonly since: number | undefined } | undefined;
  readonly selector: PodSelector | "too-long";
  /** of a ReplicaSet: the Deployment that controls it */
  readonly deployment: { readonly name: string; readonly uid: string } | undefined;
  readonly names: WorkloadNames;
  readonly argoCd?: ArgoTracking | undefined;
  /** only those that decide where advice sets an annotation */
  readonly annotations: AdvisedWorkload["annotations"];
}

/** The Deployments that a round needs. Each is absent in a round that does not need it. */
export interface DeploymentFacts {
  /** that of the master, while the master is its only pod */
  readonly mastersDeployment?: WorkloadFact | Unread | undefined;
  /** those with exactly one running pod, as far as they are read */
  readonly singlePodDeployments?: readonly WorkloadFact[] | undefined;
  /** those that wait for a pod's full sync, load or rewrite, as far as they are read */
  readonly deploymentsAtWork?: readonly WorkloadFact[] | undefined;
}

/** Scales a Deployment to the number of pods that the webhook has held back. */
export interface GrowAction {
  readonly kind: "grow";
  readonly deployment: WorkloadFact;
  readonly replicas: number;
}

/** Writes the conditions of a Deployment, with a new `lastUpdateTime` of the condition Progressing. */
export interface RenewDeadlineAction {
  readonly kind: "renew-deadline";
  readonly deployment: WorkloadFact;
  readonly conditions: readonly WorkloadCondition[];
}

/** By the name of a Deployment: the version for which a write was last planned, and when. */
export type PlannedWrites = ReadonlyMap<string, { readonly resourceVersion: string | undefined; readonly at: number }>;

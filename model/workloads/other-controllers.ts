/** The facts about other programs that act on a group: those that deploy it, scale it, or replicate from it. */
import type { Unread } from "../lookup.ts";
import type { ArgoDrift } from "./argo-cd.ts";
import type { WorkloadScale } from "./workloads.ts";

/** The last master's claim exists, but its workload has too few pods to start one on it. */
export interface UnstartedVolume {
  readonly claim: string;
  readonly workload: WorkloadScale;
  /** with this `spec.replicas`, a pod gets the claim */
  readonly neededReplicas: number;
}

export interface ScaleFacts {
  readonly workloads: readonly WorkloadScale[];
  /** "unread": the last master's volume has no pod, and it is not known yet whether one will come */
  readonly unstarted?: UnstartedVolume | Unread | undefined;
}

/** A server outside the group that replicates from one of its pods. */
export interface ForeignReplica {
  /** such as `Deployment reports`, or its address if no pod of the namespace has that */
  readonly who: string;
  /** the pod of the group that it replicates from */
  readonly source: string;
  /** the address that it announces */
  readonly address: { readonly ip: string; readonly port: number };
}

/**
 * The port that a replica outside the group should announce. No Redis listens there, so no sentinel can reach that replica
 * to change its master or to promote it.
 */
export const UNREACHABLE_PORT = 1;

export interface OtherControllerFacts {
  /** absent: not read, because the group has all its pods */
  readonly scale?: ScaleFacts | undefined;
  readonly argoDrift?: ArgoDrift | undefined;
  readonly foreignReplicas?: readonly ForeignReplica[] | undefined;
}

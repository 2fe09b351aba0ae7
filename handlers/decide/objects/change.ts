/**
 * Describes a change that brings a Kubernetes object of a group to its desired state. Pure functions compute the
 * change, and `reconcile.ts` sends it to the API server.
 */
import type { PatchOperation } from "../../../kube/types.ts";
import type { ServiceFact } from "../../../model/facts.ts";
import type { Notice } from "../../../model/plan.ts";

export interface OwnedChange {
  readonly kind: "Service" | "PodDisruptionBudget" | "NetworkPolicy";
  readonly name: string;
  readonly write: SpecWrite | PatchWrite | { readonly operations: readonly PatchOperation[] };
  readonly pace: Pace;
  /** debounce: write the change only after it has been needed for this many ms; absent: write at once */
  readonly steadyMs?: number;
  /** reported when the change is written; absent: nothing is reported */
  readonly done?: Notice;
}

/** Replaces the whole spec, for objects whose spec belongs to redis-ha alone. */
export interface SpecWrite {
  readonly spec: object;
  /** the resourceVersion of the object that is changed; undefined: the object is created */
  readonly version: string | undefined;
  /** the master Service, for the ownerReference: deleting the Service also deletes the object */
  readonly owner: ServiceFact | undefined;
}

/** A merge patch. All other fields stay: people and other programs may have set them. */
export interface PatchWrite {
  readonly patch: object;
}

/** The shortest time from one write of an object to the next, in ms. */
export interface Pace {
  /** after a successful write; gives the watch time to deliver the updated object */
  readonly done: number;
  /** after a conflict with the write of another program */
  readonly conflict: number;
  readonly failed: number;
}

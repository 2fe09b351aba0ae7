/**
 * Defines the types of Kubernetes objects as plain JSON, where times are strings. The V1* types of client-node have
 * Date objects instead, which only the deserializer of that library creates.
 */

import type * as k8s from "@kubernetes/client-node";

/** T with every Date replaced by a string. */
export type Raw<T> = T extends Date
  ? string
  : T extends readonly (infer Item)[]
    ? Raw<Item>[]
    : T extends object
      ? { [Key in keyof T]: Raw<T[Key]> }
      : T;

export type Pod = Raw<k8s.V1Pod>;
export type Container = Raw<k8s.V1Container>;
export type ContainerStatus = Raw<k8s.V1ContainerStatus>;
export type Service = Raw<k8s.V1Service>;
export type EndpointSlice = Raw<k8s.V1EndpointSlice>;
export type Secret = Raw<k8s.V1Secret>;
export type NetworkPolicy = Raw<k8s.V1NetworkPolicy>;
export type PodDisruptionBudget = Raw<k8s.V1PodDisruptionBudget>;
export type Node = Raw<k8s.V1Node>;
export type Lease = Raw<k8s.V1Lease>;
export type DaemonSet = Raw<k8s.V1DaemonSet>;
export type Deployment = Raw<k8s.V1Deployment>;
export type StatefulSet = Raw<k8s.V1StatefulSet>;
export type PersistentVolumeClaim = Raw<k8s.V1PersistentVolumeClaim>;
export type StorageClass = Raw<k8s.V1StorageClass>;
export type PersistentVolume = Raw<k8s.V1PersistentVolume>;
export type NodeSelector = Raw<k8s.V1NodeSelector>;
export type CoreEvent = Raw<k8s.CoreV1Event>;
export type MutatingWebhookConfiguration = Raw<k8s.V1MutatingWebhookConfiguration>;

/** The fields that the code in kube/ reads from an object of any kind. The V1* types of client-node also fit. */
export interface KubeObject {
  apiVersion?: string;
  kind?: string;
  metadata?: {
    name?: string;
    namespace?: string;
    uid?: string;
    resourceVersion?: string;
    managedFields?: unknown[];
    labels?: Record<string, string>;
    annotations?: Record<string, string>;
  };
}

export interface KubeList<T> {
  metadata?: { resourceVersion?: string; continue?: string };
  items: T[];
}

/** The object that an Event is about. */
export interface ObjectRef {
  apiVersion: string;
  kind: string;
  /** Absent for cluster-wide objects. */
  namespace?: string;
  name: string;
  uid?: string;
}

/** One RFC 6902 operation. */
export type PatchOperation =
  | { op: "add" | "replace" | "test"; path: string; value: unknown }
  | { op: "remove"; path: string }
  | { op: "move" | "copy"; from: string; path: string };

/** Returns the key under which a watch stores an object: "namespace/name", or "/name" for a cluster-wide object. */
export const keyOf = (object: KubeObject): string => `${object.metadata?.namespace ?? ""}/${object.metadata?.name ?? ""}`;

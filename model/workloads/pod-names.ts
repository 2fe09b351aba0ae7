/** Derives a workload from the name of its pod, which is all that a master record keeps. Pure. */
import { placeInStatefulSet } from "./stateful-set.ts";
import type { WorkloadName } from "./workloads.ts";

/**
 * The maximum length of a generated pod name. Kubernetes truncates the prefix `DEPLOYMENT-HASH-` if necessary, and then
 * appends five random characters.
 */
const MAX_POD_NAME_LENGTH = 63;
const WHOLE_NAME = /^(.+)-[a-z0-9]{5,10}-[a-z0-9]{5}$/;
/**
 * Matches a pod name with a truncated pod-template-hash. The hash uses only the characters 4-9 and bcdf. The pattern
 * requires three of them, so that it does not mistake the end of the Deployment's name for a hash.
 */
const SHORTENED_NAME = /^(.+)-[4-9bcdf]{3,10}-?[a-z0-9]{5}$/;

/**
 * Derives a Deployment's name from the name of its pod. Returns undefined if the pod is not from a Deployment, or if
 * the Deployment's name is longer than 54 characters.
 */
export function deploymentInName(pod: string): string | undefined {
  return (pod.length === MAX_POD_NAME_LENGTH ? SHORTENED_NAME : WHOLE_NAME).exec(pod)?.[1];
}

export function workloadInName(pod: string): WorkloadName | undefined {
  const [deployment, set] = [deploymentInName(pod), placeInStatefulSet(pod)?.set];
  if (deployment !== undefined) return { kind: "Deployment", name: deployment };
  return set === undefined ? undefined : { kind: "StatefulSet", name: set };
}

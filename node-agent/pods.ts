/**
 * Decides from pods which addresses the agent may act on. It reads only what a tenant cannot change on a running pod:
 * the status and the spec. A label can only exclude a pod. Pure.
 */
import { hasNoSandbox, isGivenUp } from "../handlers/observe/watch/pod-fact.ts";
import { admittedSettings, groupOf } from "../handlers/observe/watch/pod-spec.ts";
import { type Fields, METADATA, pick } from "../kube/pick.ts";
import type { Pod } from "../kube/types.ts";
import type { Address } from "../model/facts.ts";
import { SENTINEL_PORT } from "../model/names.ts";
import { hasEnded } from "../model/workloads/job-pods.ts";

const CONTAINER = { env: { name: true, value: true } } as const;
const ADDRESSES: Fields<Pod> & object = {
  metadata: METADATA,
  spec: { nodeName: true, hostNetwork: true },
  status: { phase: true, podIP: true, podIPs: true, conditions: { type: true, status: true } },
};
const WITH_PORTS: Fields<Pod> = {
  ...ADDRESSES,
  spec: { nodeName: true, hostNetwork: true, containers: CONTAINER, initContainers: CONTAINER },
};

/** Shrinks a pod, because each node keeps the pods of all groups. */
export const usedOfPod = (pod: Pod): Pod => pick(pod, isGivenUp(pod) ? WITH_PORTS : ADDRESSES);

/** The addresses that belong to this pod alone. In the host network it shares them with all programs of its node. */
export function ipsOf(pod: Pod): string[] {
  if (hasEnded(pod) || hasNoSandbox(pod) || pod.spec?.hostNetwork) return [];
  return pod.status?.podIPs?.map(({ ip }) => ip) ?? [];
}

/** The addresses of Redis and Sentinel in a group's pod that is given up. Empty for any other pod. */
export function lostServers(pod: Pod): Address[] {
  if (!isGivenUp(pod) || groupOf(pod) === undefined) return [];
  return ipsOf(pod).flatMap((ip) => [admittedSettings(pod).port, SENTINEL_PORT].map((port) => ({ ip, port })));
}

/**
 * Whether the pod is still given up, and no other pod has got its address.
 * @param holders all pods whose status has that address now
 */
export function isStillLost(pod: Pod, holders: readonly Pod[]): boolean {
  const living = holders.filter((one) => !hasEnded(one));
  return living.length > 0 && living.every((one) => one.metadata?.uid === pod.metadata?.uid && lostServers(one).length > 0);
}

/** Tells from the watch of pods whether a pod still has its address. */
import type { Pod } from "../../kube/types.ts";
import type { ObjectWatch } from "../../kube/watch.ts";
import type { PodFact } from "../../model/facts.ts";
import { ADDRESS } from "../../model/timing.ts";
import type { AddressState } from "../observe/address-owner.ts";
import { hasEnded } from "./pod-fact.ts";

/**
 * Whether the pod has lost its network sandbox. Its address is then free, although its status can keep the address and
 * the phase Running without a time limit (getPodIPs in the kubelet).
 */
export const hasNoSandbox = ({ status }: Pod): boolean =>
  status?.conditions?.some((one) => one.type === "PodReadyToStartContainers" && one.status === "False") === true;

/** The present state of the address that the pod had in this fact. */
export function addressState(
  pods: Pick<ObjectWatch<Pod>, "items" | "outdatedForMs">,
  namespace: string,
  { name, uid, ip }: Pick<PodFact, "name" | "uid" | "ip">,
): AddressState {
  const key = `${namespace}/${name}`;
  const pod = pods.items().get(key);
  if (pod?.metadata?.uid !== uid || hasEnded(pod) || hasNoSandbox(pod)) return "left";
  if (pods.outdatedForMs(key) > ADDRESS.doubtMs) return "unknown";
  return pod.status?.podIP === ip ? "held" : "left";
}

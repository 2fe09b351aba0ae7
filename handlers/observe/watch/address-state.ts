/** Uses the cache of the pod watch to check whether a pod still has its IP address. */
import type { Pod } from "../../../kube/types.ts";
import type { ObjectWatch } from "../../../kube/watch.ts";
import type { PodFact } from "../../../model/facts.ts";
import { ADDRESS } from "../../../model/timing.ts";
import { hasEnded } from "../../../model/workloads/job-pods.ts";
import type { AddressState } from "../../redis/address-owner.ts";
import { hasNoSandbox } from "./pod-fact.ts";

/** Checks in the watch cache whether the given pod still has the address `ip`. */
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

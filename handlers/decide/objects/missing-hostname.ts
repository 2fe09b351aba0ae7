/** Finds pods under which the DNS name of the plain pod would have no address (model/adoption/pod-hostname.ts). Pure. */
import type { Service } from "../../../kube/types.ts";
import { ADVICE } from "../../../model/advice/catalogue.ts";
import type { PodFact } from "../../../model/facts.ts";
import { MARK } from "../../../model/names.ts";
import type { Notice } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";

/** A pod lacks the host name if it was created before the Service began to follow, or while the webhook could not read it. */
export function missingHostnameNotice({ metadata }: Service, pods: readonly PodFact[]): Notice | undefined {
  const { name, namespace = "", annotations = {} } = metadata ?? {};
  const hostname = annotations[MARK.podHostname];
  if (hostname === undefined || annotations[MARK.follows] === undefined) return undefined;
  const workload = pods.find((pod) => pod.hasRedis && !pod.terminating && pod.hostname !== hostname)?.workload;
  if (workload === undefined) return undefined;
  return {
    reason: REASON.ServiceHeadless,
    message:
      `not all pods have the host name ${hostname}, so ${hostname}.${name} has no address while one of the others is the master. ` +
      ADVICE.renamePods({ namespace, ...workload }).text,
  };
}

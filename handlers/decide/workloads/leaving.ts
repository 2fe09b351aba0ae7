/**
 * Finds out that the master's Deployment has left the group. No pod shows that, because the webhook keeps the last one
 * running (webhook/keep-last-pod.ts).
 */
import type { GroupFacts, PodFact } from "../../../model/facts.ts";
import { ifRead } from "../../../model/lookup.ts";
import { deploymentOf } from "../../../model/workloads/workload-of.ts";

/** The master's pod, if it is the only one that its ReplicaSet keeps. Only then can it be the last pod of its Deployment. */
export function loneMaster(pods: readonly PodFact[]): { readonly uid: string; readonly deployment: string } | undefined {
  const staying = pods.filter(({ hasRedis, ended, terminating, orphan }) => hasRedis && !ended && !terminating && !orphan);
  const master = staying.find(({ roleLabel }) => roleLabel === "master");
  if (master === undefined || staying.some((pod) => pod !== master && pod.owner === master.owner)) return undefined;
  const deployment = deploymentOf(master);
  return deployment === undefined ? undefined : { uid: master.uid, deployment };
}

/** The UID of the master's pod, if the template of its Deployment is in no group. */
export function leavingMaster(pods: readonly PodFact[], mastersDeployment: GroupFacts["mastersDeployment"]): string | undefined {
  const deployment = ifRead(mastersDeployment);
  if (deployment === undefined || deployment.group !== undefined) return undefined;
  const master = loneMaster(pods);
  return master?.deployment === deployment.name ? master.uid : undefined;
}

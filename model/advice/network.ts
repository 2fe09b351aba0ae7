/** Advice about Services and NetworkPolicies. */

import { shell } from "../text/shell.ts";
import { change, command, say } from "./advice.ts";
import { inNamespace } from "./kubectl.ts";

export const ON_NETWORK = {
  rehearseHandover: change(
    (group: string) => say`${command(shell`redis-ha switchover ${group}`)}   (while a client writes, to see how long it waits)`,
  ),
  addNetworkPolicy: change((policy: object, remark?: string) => {
    const json = JSON.stringify({ apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy", ...policy });
    return say`${command(shell`echo ${json} | kubectl apply -f -`)}${remark === undefined ? "" : `   (${remark})`}`;
  }),
  routeThroughAllNodes: change((namespace: string, name: string) =>
    command(shell`kubectl -n ${namespace} patch service ${name} -p '{"spec":{"externalTrafficPolicy":"Cluster"}}'`),
  ),
  removeSelector: change(
    (namespace: string, service: string) =>
      say`remove spec.selector of this Service from your manifests or chart (${inNamespace(namespace, shell`get service ${service} --show-managed-fields -o yaml`)} shows which program changes it)`,
  ),
  findSelectorWriter: change(
    (namespace: string, service: string) =>
      say`Remove spec.selector from what that program writes. To find the program, run: ${inNamespace(namespace, shell`get service ${service} -o yaml --show-managed-fields`)}`,
  ),
  letSentinelsReachMaster: change(
    (namespace: string, pod: string) =>
      say`let the pods reach each other (NetworkPolicies, maxclients), or correct what the sentinels' logs name: ${inNamespace(namespace, shell`logs ${pod} --all-containers`)}`,
  ),
};

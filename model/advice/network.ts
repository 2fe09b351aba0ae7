/** Advice about Services and NetworkPolicies. */

import { GUARD_PORT } from "../names.ts";
import { shell } from "../text/shell.ts";
import type { Mesh } from "../workloads/mesh.ts";
import { change, command, look, say } from "./advice.ts";
import { inNamespace } from "./kubectl.ts";

const AROUND_MESH: ReadonlyMap<Mesh | undefined, string> = new Map([
  [
    "Istio",
    `add ${GUARD_PORT} to the pod template's annotations traffic.sidecar.istio.io/excludeInboundPorts and excludeOutboundPorts`,
  ],
  ["Linkerd", `add ${GUARD_PORT} to the pod template's annotations config.linkerd.io/skip-inbound-ports and skip-outbound-ports`],
  [
    "Istio ambient",
    "accept the slower failover, or label the pod template istio.io/dataplane-mode=none, which also ends the mesh's encryption and AuthorizationPolicies for these pods",
  ],
]);

export const ON_NETWORK = {
  excludeGuardFromMesh: change(
    (mesh: Mesh | undefined) =>
      `${AROUND_MESH.get(mesh) ?? `exclude port ${GUARD_PORT} from the service mesh`} (docs/compatibility.md#service-meshes)`,
  ),
  admitHandlersToMesh: change((mesh: Mesh) => {
    const step = mesh.startsWith("Istio")
      ? "give the workload a PeerAuthentication with the mode PERMISSIVE, which restarts no pod"
      : "let its policy admit their connections without an identity";
    return `if the service mesh ${mesh} requires mutual TLS, it keeps out the handlers of redis-ha: ${step} (docs/compatibility.md#service-meshes)`;
  }),
  findWhatKeepsOut: look(
    (namespace: string) =>
      say`see whether your clients still work, and check the pod's load and what is between it and redis-ha: ${inNamespace(namespace, "get networkpolicies")}`,
  ),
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

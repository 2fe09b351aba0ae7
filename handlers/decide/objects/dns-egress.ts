/**
 * The egress rules that let the boot scripts find the sentinels by name. manifests/base/handlers-policy.yaml allows the
 * handlers to write these peers and ports, and no others. Pure.
 */
import { isIPv6 } from "node:net";

/** NodeLocal DNSCache, and Cloud DNS on GKE. Both run on the node, so no pod selector can match them. */
const NODE_RESOLVERS: readonly string[] = ["169.254.20.10", "169.254.169.254"];

/** One address that does not lead to the internet: private, shared, link-local, or in GKE's range for Services. */
export const INTERNAL_ADDRESS: RegExp =
  /^((10|172[.](1[6-9]|2[0-9]|3[01])|192[.]168|100[.](6[4-9]|[7-9][0-9]|1[01][0-9]|12[0-7])|169[.]254|34[.]118[.]2(2[4-9]|3[0-9]))[.][0-9.]+\/32|f[cd][0-9a-f]{2}:[0-9a-f:]+\/128)$/;

const dnsPorts = (port: number): object[] => ["UDP", "TCP"].map((protocol) => ({ protocol, port }));

const podsIn = (namespace: string, matchLabels: Readonly<Record<string, string>>): object => ({
  namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": namespace } },
  podSelector: { matchLabels },
});

/**
 * @param resolvers the addresses that pods ask. Usually that is the ClusterIP of the DNS Service, at which NodeLocal
 * DNSCache answers too, without a translation to a pod.
 */
export function toDns(resolvers: readonly string[]): object[] {
  const addresses = [...new Set([...NODE_RESOLVERS, ...resolvers])];
  const blocks = addresses.map((ip) => `${ip}/${isIPv6(ip) ? 128 : 32}`).filter((cidr) => INTERNAL_ADDRESS.test(cidr));
  const inKubeSystem = ["kube-dns", "node-local-dns"].map((name) => podsIn("kube-system", { "k8s-app": name }));
  return [
    { to: inKubeSystem, ports: dnsPorts(53) },
    // A policy sees the port of the pod, and not the port 53 of OpenShift's Service.
    { to: [podsIn("openshift-dns", { "dns.operator.openshift.io/daemonset-dns": "default" })], ports: dnsPorts(5353) },
    { to: blocks.map((cidr) => ({ ipBlock: { cidr } })), ports: dnsPorts(53) },
  ];
}

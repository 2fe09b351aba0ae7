/** What redis-ha knows about the cluster's nodes. */
import { readOnce } from "../derived.ts";

export interface Taint {
  readonly key: string;
  readonly value?: string;
  readonly effect: string;
}

export interface NodeFact {
  readonly name: string;
  readonly zone: string | undefined;
  readonly labels: Readonly<Record<string, string>>;
  readonly taints: readonly Taint[];
  readonly cordoned: boolean;
  readonly allocatable?: Readonly<Record<string, string>> | undefined;
  /** its condition Ready is True */
  readonly ready: boolean;
  /** its condition Ready is Unknown: the kubelet has stopped reporting */
  readonly unreachable: boolean;
}

/** All nodes, by name. */
export type Nodes = ReadonlyMap<string, NodeFact>;

/** A label of the nodes that run the control plane, and often their taint too. A hosted control plane has no nodes. */
export const CONTROL_PLANE = "node-role.kubernetes.io/control-plane";

const MICROK8S_CONTROL_PLANE = "node.kubernetes.io/microk8s-controlplane";
/** k3s and RKE2 label the members of etcd. */
const ETCD = "node-role.kubernetes.io/etcd";

/** The taints with which distributions keep workloads off their servers. */
export const SERVER_TAINTS: ReadonlySet<string> = new Set([
  CONTROL_PLANE,
  "node-role.kubernetes.io/master",
  "CriticalAddonsOnly",
]);

/** The nodes that the control plane cannot do without, if the cluster has other nodes too. No Service can move while one is lost. */
export const vitalNodes = readOnce((nodes: Nodes): ReadonlySet<string> => {
  const labelled = (...keys: string[]): string[] =>
    [...nodes.values()].filter(({ labels }) => keys.some((key) => key in labels)).map(({ name }) => name);
  const [servers, etcd] = [labelled(CONTROL_PLANE, MICROK8S_CONTROL_PLANE), labelled(ETCD)];
  // Two members of etcd have no quorum after one loss.
  const vital = new Set([...(servers.length === 1 ? servers : []), ...(etcd.length <= 2 ? etcd : [])]);
  return vital.size < nodes.size ? vital : new Set();
});

export const isOnVitalNode = (node: string | undefined, nodes: Nodes | undefined): boolean =>
  node !== undefined && nodes !== undefined && vitalNodes(nodes).has(node);

/** With this taint an administrator states that a node is shut down. */
export const OUT_OF_SERVICE = "node.kubernetes.io/out-of-service";

/**
 * "unreachable": the node does not report, but its pods may still run behind a partition.
 * "gone": somebody has stated that it is off, by deleting the Node or with the taint OUT_OF_SERVICE.
 */
export type NodeLoss = "unreachable" | "gone";

/** @param node undefined: the Node is deleted */
export function nodeLossOf(node: NodeFact | undefined): NodeLoss | undefined {
  // Like Kubernetes, believe the taint only on a node that is not ready.
  if (node === undefined || (!node.ready && node.taints.some(({ key }) => key === OUT_OF_SERVICE))) return "gone";
  return node.unreachable ? "unreachable" : undefined;
}

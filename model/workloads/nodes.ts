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

/** The node that runs the only control plane, if the cluster has other nodes too. No Service can move while it is lost. */
export const soleControlPlane = readOnce((nodes: Nodes): string | undefined => {
  const [first, ...others] = [...nodes.values()].filter(({ labels }) => CONTROL_PLANE in labels);
  return others.length === 0 && nodes.size > 1 ? first?.name : undefined;
});

export const isOnSoleControlPlane = (node: string | undefined, nodes: Nodes | undefined): boolean =>
  node !== undefined && nodes !== undefined && node === soleControlPlane(nodes);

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

/** What redis-ha knows about the cluster's nodes. */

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

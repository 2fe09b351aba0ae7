/** Converts Node objects into facts. Ignores the frequent status reports of the kubelet. */
import { isDeepStrictEqual } from "node:util";
import type { Change } from "../../../kube/store.ts";
import type { Node } from "../../../kube/types.ts";
import type { PodFact } from "../../../model/facts.ts";
import { type NodeFact, type Nodes, nodeLossOf } from "../../../model/workloads/nodes.ts";

export function nodeFact({ metadata, spec, status }: Node): NodeFact {
  const labels = metadata?.labels ?? {};
  const ready = status?.conditions?.find(({ type }) => type === "Ready")?.status;
  return {
    name: metadata?.name ?? "",
    zone: labels["topology.kubernetes.io/zone"],
    labels,
    taints: spec?.taints ?? [],
    cordoned: spec?.unschedulable === true,
    allocatable: status?.allocatable,
    ready: ready === "True",
    unreachable: ready === "Unknown",
  };
}

/** Adds the state of the pod's node to the fact. Adds nothing while the nodes are not known. */
export function withNode(pod: PodFact, nodes: Nodes | undefined): PodFact {
  if (pod.node === undefined || nodes === undefined) return pod;
  const node = nodes.get(pod.node);
  const nodeGoing = node?.cordoned ?? true;
  const nodeLost = nodeLossOf(node);
  return nodeGoing || nodeLost !== undefined ? { ...pod, nodeGoing, ...(nodeLost && { nodeLost }) } : pod;
}

/** Holds the facts of all nodes, for all groups. */
export class NodeFacts {
  readonly #known = new Map<string, NodeFact>();
  readonly #onChange: (name: string) => void;
  #copy: Nodes | undefined;
  /** rises with each change of a fact */
  changes = 0;

  constructor(onChange: (name: string) => void) {
    this.#onChange = onChange;
  }

  /** Returns the same object until a fact changes. Undefined if no node is known. */
  all(): Nodes | undefined {
    if (this.#known.size > 0) this.#copy ??= new Map(this.#known);
    return this.#copy;
  }

  /** The callback for the watch of the nodes. */
  readonly onEvent = (type: Change, node: Node): void => {
    const fact = nodeFact(node);
    if (type === "DELETED") this.#known.delete(fact.name);
    else if (isDeepStrictEqual(fact, this.#known.get(fact.name))) return;
    else this.#known.set(fact.name, fact);
    this.#copy = undefined;
    this.changes += 1;
    this.#onChange(fact.name);
  };
}

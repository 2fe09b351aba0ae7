/** Finds the changes of nodes that matter to a group. Ignores the frequent status reports of the kubelet. */
import type { Change } from "../../kube/store.ts";
import type { Node } from "../../kube/types.ts";

/** Returns a callback for the node watch. It calls `changed` if a node is added, deleted, cordoned or uncordoned. */
export function onCordon(changed: (name: string) => void): (type: Change, node: Node) => void {
  const cordoned = new Set<string>();
  return (type, { metadata, spec }) => {
    const name = metadata?.name ?? "";
    const was = cordoned.delete(name);
    const is = type !== "DELETED" && spec?.unschedulable === true;
    if (is) cordoned.add(name);
    if (type !== "MODIFIED" || is !== was) changed(name);
  };
}

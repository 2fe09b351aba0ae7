/**
 * Blocks traffic between pods with nftables rules on a node. Works only in clusters that scripts/cluster has created. All
 * rules are in one table, so one command removes them.
 */
import { nodeExec } from "../../../scripts/cluster/cluster.ts";
import type { K8s } from "../../../scripts/driver/k8s.ts";

const TABLE = "redis-ha-fault";
/** With this priority the rules run before those of kube-proxy. */
const PRIORITY = -300;

/** Installs rules for forwarded packets on a node, such as `ip saddr 10.0.0.1 drop`. Replaces earlier rules. */
export async function filter(k8s: K8s, node: string, rules: readonly string[]): Promise<void> {
  const chain = [`type filter hook forward priority ${PRIORITY}; policy accept;`, ...rules];
  const input = [
    `add table ip ${TABLE}`,
    `delete table ip ${TABLE}`,
    `table ip ${TABLE} {`,
    "chain forward {",
    ...chain,
    "}",
    "}",
    "",
  ].join("\n");
  await nodeExec(node, ["nft", "-f", "-"], { name: clusterOf(k8s), input, timeoutMs: 10_000 });
}

/** Removes all rules that `filter` has installed on the node. */
export async function unfilter(k8s: K8s, node: string): Promise<void> {
  const input = `add table ip ${TABLE}\ndelete table ip ${TABLE}\n`;
  await nodeExec(node, ["nft", "-f", "-"], { name: clusterOf(k8s), input, timeoutMs: 10_000 });
}

export function clusterOf({ where }: K8s): string {
  if (!("cluster" in where)) throw new Error("packets can be filtered only in a cluster of scripts/cluster");
  return where.cluster;
}

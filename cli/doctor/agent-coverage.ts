/** Doctor's check that the node agent is wanted on every node that can run it. Its tolerations or selector may leave some out. */

import { isReady } from "../../kube/objects.ts";
import { listTrimmed } from "../../kube/pages.ts";
import { PATH } from "../../kube/paths.ts";
import { selects, withLabels } from "../../kube/selector.ts";
import type { DaemonSet, Node, Pod } from "../../kube/types.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { NODE_AGENT } from "../../model/names.ts";
import { listed } from "../../model/text/short.ts";
import type { Target } from "../target.ts";
import { type Check, finding } from "./findings.ts";

/** Rejects with 404 if the agent is not installed. */
export async function readNodesWithoutAgent({ kube, system }: Target): Promise<string[]> {
  const daemonSet = await kube.get<DaemonSet>(PATH.daemonSets(system, NODE_AGENT.name));
  const [nodes, agents] = await Promise.all([
    listTrimmed<Node>(kube, PATH.nodes(), {}),
    kube.list<Pod>(PATH.pods(system), { query: withLabels(NODE_AGENT.labels) }),
  ]);
  return nodesWithoutAgent(daemonSet, nodes, agents.items);
}

const requiredTerms = (spec: Pod["spec"]) =>
  spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];

/** The working Linux nodes for which the DaemonSet has made no pod. The virtual nodes that its affinity excludes do not count. */
export function nodesWithoutAgent(daemonSet: DaemonSet, nodes: readonly Node[], agents: readonly Pod[]): string[] {
  // A pod that is not scheduled yet names its node only in its affinity.
  const covered = new Set(agents.map(({ spec }) => spec?.nodeName ?? requiredTerms(spec)[0]?.matchFields?.[0]?.values?.[0]));
  const matchExpressions = requiredTerms(daemonSet.spec?.template.spec)[0]?.matchExpressions ?? [];
  const canRunAgent = (node: Node): boolean =>
    isReady(node) && selects({ matchLabels: { "kubernetes.io/os": "linux" }, matchExpressions }, node.metadata?.labels ?? {});
  return nodes.flatMap((node) => (canRunAgent(node) ? [node.metadata?.name ?? ""] : [])).filter((name) => !covered.has(name));
}

export const agentCoverage: Check = ({ nodesWithoutAgent: nodes = [] }) =>
  nodes.length === 0
    ? []
    : [
        finding(
          "hint",
          "node-agent",
          `the node agent has no pod for ${listed(nodes)}. There, clients without timeouts can hang when the master's node dies`,
          ADVICE.letAgentTolerate(),
        ),
      ];

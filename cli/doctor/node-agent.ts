/** Doctor's check that the node agent runs and can work on each node. */

import { isReady } from "../../kube/objects.ts";
import { PATH } from "../../kube/paths.ts";
import { withLabels } from "../../kube/selector.ts";
import type { DaemonSet, Pod } from "../../kube/types.ts";
import type { Advice } from "../../model/advice/advice.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { NODE_AGENT, POD_SECURITY } from "../../model/names.ts";
import { listed, short } from "../../model/text/short.ts";
import { POD_ANSWER, proxyPath } from "../handlers.ts";
import type { Target } from "../target.ts";
import { type AgentSeen, type Check, type Finding, finding, type Level, MISSING, type NodeAgentSeen } from "./findings.ts";

const COST = "clients without timeouts can hang for 15 minutes when the master's node dies";
const INSTALL = ADVICE.installNodeAgent();
const OTHER_CONNECTIONS = ADVICE.setClientTimeouts();

/** Rejects with 404 if the agent is not installed. */
export async function readNodeAgent({ kube, system }: Target): Promise<NodeAgentSeen> {
  const daemonSet = await kube.get<DaemonSet>(PATH.daemonSets(system, NODE_AGENT.name));
  const { items } = await kube.list<Pod>(PATH.pods(system), { query: withLabels(NODE_AGENT.labels) });
  const agents = items.map(async (pod): Promise<AgentSeen[]> => {
    const { metadata, spec } = pod;
    const node = spec?.nodeName;
    if (node === undefined) return [];
    if (!isReady(pod)) return [{ node, limits: [`is not ready. There, ${COST}`] }];
    const path = proxyPath(system, metadata?.name ?? "", "readyz", spec?.containers[0]?.ports?.[0]?.containerPort);
    const answer = await kube
      .get<{ limits: string[]; works: string }>(path, POD_ANSWER)
      .then(({ limits, works }) => ({ limits: limits.map((limit) => short(limit)), works: short(works) }))
      .catch(() => ({ limits: undefined }));
    return [{ node, ...answer }];
  });
  return { nodes: daemonSet.status?.desiredNumberScheduled ?? 0, agents: (await Promise.all(agents)).flat() };
}

export const nodeAgents: Check = ({ nodeAgent, system, systemLabels }) => {
  const about = (level: Level, text: string, mend: Advice): Finding =>
    finding(level, "node-agent", `the node agent ${text}`, mend);
  if (nodeAgent === undefined) return [];
  if (nodeAgent === MISSING) return [about("hint", `is not installed, so ${COST}`, INSTALL)];
  const { nodes, agents } = nodeAgent;
  const found: Finding[] = [];
  if (POD_SECURITY.levels.some((level) => level === systemLabels[POD_SECURITY.label])) {
    const label = ADVICE.allowNodeAgent(system);
    found.push(about("warning", `gets no new pods, because of the Pod Security level of ${system}. Without it, ${COST}`, label));
  }
  if (agents.length < nodes) {
    const describe = ADVICE.describe(system, "daemonset", NODE_AGENT.name);
    found.push(about("warning", `is missing on ${nodes - agents.length} of ${nodes} nodes. There, ${COST}`, describe));
  }
  const logs = ADVICE.readAgentLogs(system);
  const said = agents.flatMap(({ node, limits }) => (limits ?? [undefined]).map((limit) => ({ node, limit })));
  for (const [limit, all] of Map.groupBy(said, (one) => one.limit)) {
    const text = `on ${listed(all.map(({ node }) => node))} ${limit ?? "is ready, but could not be asked whether it can work"}`;
    found.push(about(limit === undefined ? "hint" : "warning", text, logs));
  }
  for (const [works, all] of Map.groupBy(agents, (one) => one.works))
    if (works !== undefined && !works.startsWith(NODE_AGENT.endsAll))
      found.push(about("hint", `on ${listed(all.map(({ node }) => node))} ${works}`, OTHER_CONNECTIONS));
  return found;
};

/** A cluster with three nodes in three zones, and a fourth, cordoned node for clients. */
import { askHandlers } from "../../../cli/handlers.ts";
import type { GroupStatus } from "../../../model/status/status.ts";
import { nodeNames, up } from "../../../scripts/cluster/cluster.ts";
import type { Group } from "../../../scripts/driver/group.ts";
import { connectK8s, installFromSources, type K8s, SYSTEM } from "../../../scripts/driver/k8s.ts";
import { binaries } from "./start-cluster.ts";

export interface Zones {
  /** the name of the cluster */
  readonly name: string;
  readonly k8s: K8s;
  readonly nodes: readonly string[];
  readonly clientNode: string;
}

export async function startZones(name: string, image = "docker.io/library/redis:7"): Promise<Zones> {
  await up({ name, nodes: 4, images: [image], binaries });
  const k8s = connectK8s({ cluster: name });
  const nodes = nodeNames({ name });
  for (const node of nodes) await labelZone(k8s, node);
  const clientNode = nodes.pop() ?? "";
  await k8s.kubectl(["cordon", clientNode]);
  await installFromSources(k8s, name);
  return { name, k8s, nodes, clientNode };
}

async function labelZone(k8s: K8s, node: string): Promise<void> {
  await k8s.kubectl(["label", "--overwrite", "node", node, `topology.kubernetes.io/zone=zone-${node}`]);
}

/** The group's status, as the command line reads it. Also works while a pod of the handlers is on a lost node. */
export async function statusOf({ k8s, namespace }: Group): Promise<GroupStatus> {
  const answer = await askHandlers({ kube: k8s.kube, system: SYSTEM, namespace });
  const status = answer.ok ? answer.groups.find((one) => one.namespace === namespace) : undefined;
  if (status === undefined) throw new Error(answer.ok ? "the handlers do not know the group" : answer.why);
  return status;
}

/** Throws unless exactly three sentinels vote, and every guard is armed. */
export function requireProtected({ state, sentinels, members }: GroupStatus): void {
  const unarmed = members.filter(({ guard }) => guard !== undefined && guard.state !== "armed" && guard.state !== "disabled");
  if (state !== "ok" || sentinels.watching !== 3 || sentinels.needed !== 2 || unarmed.length > 0)
    throw new Error(`${state}, sentinels ${JSON.stringify(sentinels)}, ${unarmed.length} guards are not armed`);
}

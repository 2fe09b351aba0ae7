/** Installs the node agent, and powers off the master's node under clients that have no settings. */
import { join } from "node:path";
import { PATH } from "../../kube/paths.ts";
import type { Pod } from "../../kube/types.ts";
import { NODE_AGENT } from "../../model/names.ts";
import { nodeExec, nodeNames, poweroff, poweron } from "../cluster/cluster.ts";
import { step } from "../cluster/progress.ts";
import type { Gaps } from "../writer/default-client.ts";
import { ClientPod } from "./client-pod.ts";
import { startDefaultClients } from "./default-clients.ts";
import { type Group, WHOLE_MS } from "./group.ts";
import { type K8s, PROJECT, SYSTEM } from "./k8s.ts";
import { NO_TRANSLATION, statelessTranslation } from "./stateless-translation.ts";
import { waitUntil } from "./wait.ts";

const CLIENT = "default-client";

export async function setNodeAgent(k8s: K8s, wanted: boolean): Promise<void> {
  const daemonSet = ["-n", SYSTEM, `daemonset/${NODE_AGENT.name}`];
  if (wanted) {
    await k8s.kubectl(["apply", "-k", join(PROJECT, "manifests/overlays/node-agent")]);
    await k8s.kubectl(["rollout", "status", ...daemonSet, "--timeout=100s"]);
  } else await k8s.kubectl(["delete", ...daemonSet, "--ignore-not-found", "--cascade=foreground"]);
}

/** Waits until all guards are armed. Before that, a lost master is replaced only after down-after. */
export async function untilGuarded(group: Group): Promise<void> {
  await waitUntil("armed guards", WHOLE_MS, async () => {
    for (const { metadata } of await group.pods()) {
      const { stdout } = await group.k8s.kubectl(["-n", group.namespace, "logs", metadata?.name ?? "", "-c", "redis"]);
      const state = stdout.split("\n").findLast((line) => line.includes("armed"));
      if (!state?.includes("is armed")) throw new Error(state ?? `the guard of ${metadata?.name} has logged nothing`);
    }
  });
}

/**
 * Returns the clients' longest silences. The node stays off until all of them have gone on.
 * @param translation what leads the clients from the Service to the master; see stateless-translation.ts
 */
export async function loseMastersNode(
  group: Group,
  cluster: string,
  translation: "kube-proxy" | "stateless" = "kube-proxy",
): Promise<Gaps> {
  const { k8s, namespace } = group;
  const where = { name: cluster };
  const master = await group.master();
  const node = master.pod.spec?.nodeName ?? "";
  await ClientPod.start(
    k8s,
    namespace,
    CLIENT,
    nodeNames(where).find((name) => name !== node),
  );
  await untilGuarded(group);
  const { port } = await group.throughService();
  const { spec } = await group.service();
  const service = { ip: spec?.clusterIP ?? "", port };
  const client = await k8s.kube.get<Pod>(PATH.pods(namespace, CLIENT));
  const translate = async (input: string): Promise<void> => {
    if (translation === "stateless") await nodeExec(client.spec?.nodeName ?? "", ["nft", "-f", "-"], { ...where, input });
  };
  const leadTo = (ip: string): Promise<void> => translate(statelessTranslation(client.status?.podIP ?? "", service, ip));
  await leadTo(master.ip);
  const { goOn, stop } = await startDefaultClients(group, cluster, CLIENT);
  try {
    await goOn();
    await step(`power off ${node}`, () => poweroff(node, where));
    const successor = await waitUntil("another master", WHOLE_MS, async () => {
      const present = await group.master();
      if (present.name === master.name) throw new Error(`the Service leads to ${master.name}`);
      return present;
    });
    await leadTo(successor.ip);
    return await goOn();
  } finally {
    stop();
    await translate(NO_TRANSLATION);
    await step(`power on ${node}`, () => poweron(node, where));
  }
}

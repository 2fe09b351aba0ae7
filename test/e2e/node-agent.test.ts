/** The master's node loses its power. With the node agent, clients without timeouts go on, and doctor says what it can do. */
import { join } from "node:path";
import { afterAll, expect } from "vitest";
import { REQUEST } from "../../model/names.ts";
import { type Group, WHOLE_MS } from "../../scripts/driver/group.ts";
import { connectK8s, EXAMPLES, installFromSources, SYSTEM } from "../../scripts/driver/k8s.ts";
import { loseMastersNode, setNodeAgent } from "../../scripts/driver/lost-node.ts";
import { say, waitUntil } from "../../scripts/driver/wait.ts";
import { commandLine } from "./lib/cli.ts";
import { ownCluster } from "./lib/clusters.ts";
import { keepHandlerOutside } from "./lib/handlers.ts";
import { untilWebhookAnswers } from "./lib/installation.ts";
import { test } from "./lib/scenario.ts";
import { untilSettled } from "./lib/settled.ts";

const THREE = { replicas: 2, sentinels: 3 };

/** The cluster may have only two nodes. A majority survives only if the master has its node to itself. */
async function moveMasterToLonePod(group: Group): Promise<string> {
  const byNode = Map.groupBy(await group.pods(), ({ spec }) => spec?.nodeName ?? "");
  const [node, [lone] = []] = [...byNode].find(([, pods]) => pods.length === 1) ?? [""];
  const name = lone?.metadata?.name;
  if (name === undefined) throw new Error("all pods of the group share one node");
  if ((await group.master()).name !== name) {
    const { host } = await group.throughService();
    await group.k8s.kubectl(["-n", group.namespace, "annotate", "service", host, `${REQUEST.handover}=${name}`]);
    await waitUntil(`${name} as the master`, WHOLE_MS, async () => expect((await group.master()).name).toBe(name));
  }
  return node;
}

afterAll(async () => {
  const k8s = connectK8s({ cluster: ownCluster() });
  await setNodeAgent(k8s, false);
  // The agent's overlay has changed the Pod Security level of the namespace.
  await installFromSources(k8s, ownCluster());
  k8s.close();
}, 300_000);

test.for(["kube-proxy", "stateless"] as const)("translation by %s", { timeout: 420_000 }, async (translation, { k8s, space }) => {
  const group = space.group();
  await space.apply({ file: join(EXAMPLES, "quickstart.yaml") });
  await setNodeAgent(k8s, true);
  await untilSettled(group, THREE);
  await keepHandlerOutside(k8s, await moveMasterToLonePod(group));
  await untilSettled(group, THREE);
  const { stdout: doctor } = await commandLine(ownCluster()).run("doctor", "--json");
  expect(doctor).toContain("the node agent works on each of its nodes");

  const lost = `${space.namespace}/${(await group.master()).name}`;
  say(`ms of silence: ${JSON.stringify(await loseMastersNode(group, ownCluster(), translation))}`);
  await waitUntil("the agent's log", WHOLE_MS, async () => {
    const agents = ["-l", "app.kubernetes.io/component=node-agent", "--tail=-1", "--ignore-errors"];
    const { stdout } = await k8s.kubectl(["-n", SYSTEM, "logs", ...agents]);
    const lines = stdout.split("\n").filter((line) => line.includes(`"pod":"${lost}"`));
    const sockets = lines.reduce((sum, line) => sum + Number(JSON.parse(line).socket), 0);
    // Only the agent can have ended the subscriber and the BLPOP. But without conntrack, a BLPOP that was sent to the dead master
    // is retransmitted to the new one, whose reset can come before the agent's sweep.
    expect(sockets).toBeGreaterThanOrEqual(translation === "stateless" ? 1 : 2);
  });
  await untilWebhookAnswers(k8s);
});

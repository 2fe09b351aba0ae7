/**
 * Upgrades the node agent from the last release with kubectl and with Helm, on a real cluster of two nodes. Then shows that it
 * preempts no pod, and that neither a virtual nor a dead node stops `helm --wait`. The virtual nodes are stand-ins: Node
 * objects with the real labels, and without a kubelet.
 */

import { strict as assert } from "node:assert";
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse } from "yaml";
import { PATH } from "../../kube/paths.ts";
import { withLabels } from "../../kube/selector.ts";
import type { DaemonSet, Node, Pod } from "../../kube/types.ts";
import { NODE_AGENT, POD_SECURITY } from "../../model/names.ts";
import { thousandths } from "../../model/settings/quantity.ts";
import { buildHelm } from "../../scripts/cluster/build/helm.ts";
import { buildProjectImages, down, kubeconfigPath, load, poweroff, up } from "../../scripts/cluster/cluster.ts";
import { run } from "../../scripts/cluster/process.ts";
import { PAUSE_IMAGE } from "../../scripts/cluster/versions.ts";
import { connectK8s, type K8s, PROJECT, SYSTEM } from "../../scripts/driver/k8s.ts";
import { say, waitUntil } from "../../scripts/driver/wait.ts";
import { CHART } from "../../scripts/manifests/chart.ts";
import { LAST_RELEASE } from "../install/lib/last-release.ts";

const OTHER_NODE = "node-2";
const STEP_MS = 180_000;
const VIRTUAL_NODES = { fargate: { "eks.amazonaws.com/compute-type": "fargate" }, virtual: { type: "virtual-kubelet" } };

type Helm = (major: 3 | 4, chart: string, ...args: string[]) => Promise<unknown>;

export async function agentOnCluster(name: string): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "redis-ha-agent-"));
  await up({ name, nodes: 2, images: [] });
  const k8s = connectK8s({ cluster: name });
  const helm: Helm = async (major, chart, ...args) => {
    const common = ["--kubeconfig", kubeconfigPath({ name }), "-n", SYSTEM, "--wait", "--timeout", `${STEP_MS}ms`];
    return await run(await buildHelm(major), ["upgrade", "--install", "redis-ha", chart, ...args, ...common], {
      timeoutMs: 2 * STEP_MS,
    });
  };
  try {
    const archives = (await buildProjectImages()).map(({ archive }) => archive);
    await load(archives, { name });
    await unpackLastRelease(folder);

    await upgradesWithKubectl(k8s, folder);
    say("kubectl upgrades the agent");
    await k8s.kubectl(["create", "namespace", SYSTEM]);
    await k8s.kubectl(["label", "namespace", SYSTEM, `${POD_SECURITY.label}=privileged`]);
    await helm(4, join(folder, "manifests", "chart"), "--set", "nodeAgent.enabled=true");
    await upgradesBesideVirtualNodes(k8s, helm);
    say("Helm upgrades it beside virtual nodes");
    await preemptsNobody(k8s);
    say("it preempts nobody");
    await poweroff(OTHER_NODE, { name });
    await upgradesBesideDeadNode(k8s, helm, folder);
  } finally {
    k8s.close();
    rmSync(folder, { recursive: true });
    await down({ name });
  }
}

/** Only the release's manifests are used. They get the version of the checkout, whose images the nodes have. */
async function unpackLastRelease(folder: string): Promise<void> {
  await run("git", ["-C", PROJECT, "archive", "-o", join(folder, "release.tar"), LAST_RELEASE, "manifests", "package.json"]);
  await run("tar", ["-xf", join(folder, "release.tar"), "-C", folder]);
  const versionIn = (root: string): string => JSON.parse(readFileSync(join(root, "package.json"), "utf8")).version;
  for (const file of globSync(join(folder, "manifests", "**", "*.yaml")))
    writeFileSync(file, readFileSync(file, "utf8").replaceAll(versionIn(folder), versionIn(PROJECT)));
}

const agentsOf = async ({ kube }: K8s): Promise<Pod[]> =>
  (await kube.list<Pod>(PATH.pods(SYSTEM), { query: withLabels(NODE_AGENT.labels) })).items;

async function upgradesWithKubectl(k8s: K8s, release: string): Promise<void> {
  const overlayOf = (root: string): string => join(root, "manifests", "overlays", "node-agent");
  for (const root of [release, PROJECT]) {
    await k8s.kubectl(["apply", "-k", overlayOf(root)], { timeoutMs: STEP_MS });
    await k8s.kubectl(["-n", SYSTEM, "rollout", "status", "daemonset", NODE_AGENT.name], { timeoutMs: STEP_MS });
  }
  assert.deepEqual(
    (await agentsOf(k8s)).map(({ spec }) => spec?.preemptionPolicy),
    ["Never", "Never"],
  );
  // Helm would refuse an object that only the release has.
  for (const root of [PROJECT, release])
    await k8s.kubectl(["delete", "--ignore-not-found", "-k", overlayOf(root)], { timeoutMs: STEP_MS });
}

async function upgradesBesideVirtualNodes(k8s: K8s, helm: Helm): Promise<void> {
  for (const [name, labels] of Object.entries(VIRTUAL_NODES))
    await k8s.kube.create(PATH.nodes(), { metadata: { name, labels: { "kubernetes.io/os": "linux", ...labels } } });
  await helm(4, CHART, "--reuse-values");
  const { status } = await k8s.kube.get<DaemonSet>(PATH.daemonSets(SYSTEM, NODE_AGENT.name));
  assert.equal(status?.desiredNumberScheduled, 2);
  await k8s.kubectl(["delete", "node", ...Object.keys(VIRTUAL_NODES)]);
}

/** Sends the agent away from a node, fills the node with one pod, and lets the agent come back. */
async function preemptsNobody(k8s: K8s): Promise<void> {
  await k8s.kubectl(["label", "node", OTHER_NODE, "type=virtual-kubelet"]);
  const query = { fieldSelector: `spec.nodeName=${OTHER_NODE},status.phase!=Succeeded,status.phase!=Failed` };
  const neighbours = await waitUntil("the agent and the replaced pods to leave", STEP_MS, async () => {
    assert.equal((await agentsOf(k8s)).length, 1);
    const { items } = await k8s.kube.list<Pod>(PATH.pods(), { query });
    assert.ok(items.every(({ metadata }) => metadata?.deletionTimestamp === undefined));
    return items.flatMap(({ spec }) => spec?.containers ?? []);
  });
  const { status } = await k8s.kube.get<Node>(PATH.nodes(OTHER_NODE));
  const taken = neighbours.reduce((sum, { resources }) => sum + thousandths(resources?.requests?.cpu ?? 0), 0);
  const resources = { requests: { cpu: `${thousandths(status?.allocatable?.cpu) - taken}m` } };
  const spec = { nodeName: OTHER_NODE, containers: [{ name: "victim", image: PAUSE_IMAGE, resources }] };
  const privileged = { metadata: { name: "tenant" }, spec: { ...spec, priorityClassName: NODE_AGENT.name } };
  await assert.rejects(k8s.kube.create(PATH.pods("default"), privileged), /only for the pods of redis-ha itself/);
  await k8s.kube.create(PATH.pods("default"), { metadata: { name: "victim" }, spec });
  await k8s.kubectl(["-n", "default", "wait", "--for=condition=Ready", "pod/victim"]);

  await k8s.kubectl(["label", "node", OTHER_NODE, "type-"]);
  await waitUntil("the scheduler to give up", STEP_MS, async () => {
    const conditions = (await agentsOf(k8s)).flatMap((agent) => agent.status?.conditions ?? []);
    assert.match(JSON.stringify(conditions), /Insufficient cpu.*preemptionPolicy=Never/);
  });
  assert.equal((await k8s.kube.get<Pod>(PATH.pods("default", "victim"))).metadata?.deletionTimestamp, undefined);
  await k8s.kubectl(["-n", "default", "delete", "pod", "victim"]);
  await k8s.kubectl(["-n", SYSTEM, "rollout", "status", "daemonset", NODE_AGENT.name], { timeoutMs: STEP_MS });
}

/** Uses the values of docs/gitops.md, except their images. */
async function upgradesBesideDeadNode(k8s: K8s, helm: Helm, folder: string): Promise<void> {
  const [, example = ""] = /## Helm\n.*?```yaml\n(.*?)```/s.exec(readFileSync(join(PROJECT, "docs", "gitops.md"), "utf8")) ?? [];
  const values = join(folder, "values.json");
  writeFileSync(values, JSON.stringify({ nodeAgent: parse(example).nodeAgent }));
  await waitUntil("the taint of the dead node", STEP_MS, async () => {
    const { spec } = await k8s.kube.get<Node>(PATH.nodes(OTHER_NODE));
    assert.ok(spec?.taints?.some(({ key }) => key === "node.kubernetes.io/unreachable"));
  });
  // The annotation replaces every pod, as a new version does.
  for (const major of [4, 3] as const) {
    await helm(major, CHART, "-f", values, "--set-string", `podAnnotations.helm=${major}`);
    say(`Helm ${major} upgrades it beside a dead node`);
  }
}

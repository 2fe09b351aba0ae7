/**
 * No cloud runs here. Packet filters stand in for the firewall of GKE and the overlay network of EKS, and a patch stands
 * in for the admissions enforcer of AKS.
 */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import type { Finding } from "../../cli/doctor/findings.ts";
import { EXIT } from "../../cli/exit.ts";
import { PATH } from "../../kube/paths.ts";
import type { KubeObject, MutatingWebhookConfiguration, Node } from "../../kube/types.ts";
import { ANNOTATION, DEPLOYMENT, LABEL, POD_SECURITY } from "../../model/names.ts";
import { buildHelm } from "../../scripts/cluster/build/helm.ts";
import { kubeconfigPath } from "../../scripts/cluster/cluster.ts";
import { type RunResult, run } from "../../scripts/cluster/process.ts";
import { type K8s, SYSTEM } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { CHART } from "../../scripts/manifests/chart.ts";
import { withNamespace } from "./lib/admission-space.ts";
import { commandLine } from "./lib/cli.ts";
import { ownCluster } from "./lib/clusters.ts";
import { filter, unfilter } from "./lib/firewall.ts";
import { webhookPods } from "./lib/installation.ts";
import { test } from "./lib/scenario.ts";
import { podWith, tryCreate } from "./lib/webhook-reach.ts";

async function install(...flags: string[]): Promise<void> {
  const { code, stdout, stderr } = await commandLine(ownCluster()).run("install", ...flags);
  expect(code, stderr).toBe(EXIT.ok);
  expect(stdout).toContain("\n  the API server reaches the webhook\n");
}

/** Doctor's findings about the installation. */
async function doctor(...flags: string[]): Promise<Finding[]> {
  const { stdout } = await commandLine(ownCluster()).run(...flags, "doctor", "--json");
  return (JSON.parse(stdout) as { findings: Finding[] }).findings.filter(({ check }) => check === "install");
}

/** Waits until the old pods of the webhook have ended, and returns the nodes of the others. */
const nodesOfWebhook = (k8s: K8s): Promise<unknown[]> =>
  waitUntil("two pods of the webhook", 60_000, async () => {
    const pods = await webhookPods(k8s);
    expect(pods).toHaveLength(2);
    return pods.map(({ spec }) => spec?.nodeName);
  });

test("a control plane that cannot reach the webhook is reported; another port or the host network helps", {
  timeout: 480_000,
}, async ({ k8s }) => {
  const cli = commandLine(ownCluster());
  const nodes = (await k8s.kube.list<Node>(PATH.nodes())).items.flatMap(({ metadata }) => metadata?.name ?? []);
  const closePortsOfPods = async (ports: string): Promise<void> => {
    for (const node of nodes) await filter(k8s, node, [`tcp dport { ${ports} } reject with tcp reset`]);
  };
  await install();
  try {
    await closePortsOfPods("8443");
    const blocked = await cli.run("install", "--timeout=1");
    expect(blocked).toMatchObject({
      code: EXIT.failed,
      stderr: expect.stringMatching(/cannot call its webhook.*--webhook-port=10250/s),
    });
    expect(await doctor()).toMatchObject([{ level: "broken", mend: expect.stringContaining("--webhook-port=10250") }]);

    await install("--webhook-port=10250");
    // An upgrade keeps the port, which the kubelet uses in the host network.
    expect((await cli.run("install", "--host-network")).stderr).toContain("needs the ports 10250 and 10251");

    await closePortsOfPods("8443, 9443, 10250");
    await install("--host-network", "--webhook-port=9443");
    const used = await nodesOfWebhook(k8s);
    expect(await doctor()).toEqual([]);

    // An update must also end if no node has the ports free.
    for (const node of nodes.filter((one) => !used.includes(one))) await k8s.kubectl(["cordon", node]);
    await k8s.kubectl(["-n", SYSTEM, "rollout", "restart", "deployment", DEPLOYMENT.webhook]);
    await install();
  } finally {
    for (const node of nodes) await unfilter(k8s, node);
    await k8s.kubectl(["uncordon", ...nodes]);
    await install("--no-host-network", "--webhook-port=8443");
    await nodesOfWebhook(k8s);
  }
  const { metadata } = await k8s.kube.get<KubeObject>(`/api/v1/namespaces/${SYSTEM}`);
  expect(metadata?.labels?.[POD_SECURITY.label]).toBe("restricted");
  expect((await webhookPods(k8s)).filter(({ spec }) => spec?.hostNetwork)).toEqual([]);
});

test("doctor says so if the user that it acts as may not make the dry run", async () => {
  expect(await doctor("--as", "nobody")).toMatchObject([
    { level: "hint", message: expect.stringContaining("you may not create") },
  ]);
});

/** A chart with only our webhook configuration, under another name and for requests that never come. */
function chartOfConfiguration(name: string): string {
  const folder = mkdtempSync(join(tmpdir(), "redis-ha-aks-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const file of ["Chart.yaml", "values.yaml"]) cpSync(join(CHART, file), join(folder, file));
  const template = readFileSync(join(CHART, "templates", "webhook.yaml"), "utf8")
    .replace("\n  name: redis-ha\n", `\n  name: ${name}\n`)
    .replace('"" "redis-ha"', `"" "${name}"`)
    .replaceAll(/operations: \[.*\]/g, "operations: [CONNECT]");
  mkdirSync(join(folder, "templates"));
  writeFileSync(join(folder, "templates", "webhook.yaml"), template);
  return folder;
}

test("Helm 4 upgrades the chart after AKS has changed the selectors of the webhooks", async ({ k8s }) => {
  const name = "like-on-aks";
  const [program, chart, path] = [await buildHelm(4), chartOfConfiguration(name), PATH.webhookConfigurations(name)];
  await withNamespace(k8s, async (namespace) => {
    const helm = (...words: string[]): Promise<RunResult> =>
      run(program, [...words, "-n", namespace, "--kubeconfig", kubeconfigPath({ name: ownCluster() })], { timeoutMs: 60_000 });
    await helm("install", name, chart);
    try {
      const { metadata, webhooks = [] } = await k8s.kube.get<MutatingWebhookConfiguration>(path);
      expect(metadata?.annotations).toMatchObject({ "admissions.enforcer/disabled": "true" });
      const terms = [
        { key: "control-plane", operator: "NotIn", values: ["true"] },
        { key: "kubernetes.azure.com/managedby", operator: "NotIn", values: ["aks"] },
      ];
      const patch = webhooks.flatMap((_, at) =>
        terms.map((value) => ({ op: "add" as const, path: `/webhooks/${at}/namespaceSelector/matchExpressions/-`, value })),
      );
      await k8s.kube.jsonPatch(path, patch, { query: { fieldManager: "admissionsenforcer" } });
      const withoutTerms = { input: (await helm("template", name, chart)).stdout, allowFailure: true };
      const plain = await k8s.kubectl(["apply", "--server-side", "--dry-run=server", "-f", "-"], withoutTerms);
      expect(plain.stderr).toContain('"admissionsenforcer"');

      for (const _ of [1, 2]) await helm("upgrade", name, chart);
      const after = await k8s.kube.get<MutatingWebhookConfiguration>(path);
      expect(after.webhooks?.[0]?.namespaceSelector?.matchExpressions?.slice(2)).toEqual(terms);
    } finally {
      await helm("uninstall", name);
    }
  });
});

test("the API server accepts an injected pod with pod-level resources", async ({ k8s }) => {
  const all = { cpu: "500m", memory: "100Mi" };
  await withNamespace(k8s, async (namespace) => {
    for (const [ofPod, ofRedis] of [
      [{ requests: all }, { requests: all }],
      [{ limits: { cpu: "1", memory: "1Gi" } }, { requests: all }],
      [{ limits: all }, { limits: all }],
      [{ limits: all }, {}],
      [{ limits: { cpu: "10m", memory: "24Mi" } }, {}],
    ]) {
      const pod = podWith({ [ANNOTATION.cluster]: "probe" }, { resources: ofRedis });
      expect(await tryCreate(k8s, namespace, { ...pod, spec: { ...pod.spec, resources: ofPod } })).toContain(
        `"${LABEL.instance}"`,
      );
    }
  });
});

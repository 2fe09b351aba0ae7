/**
 * `npm run suite -- own-chart` tests the Helm chart. The chart must be valid, render the same objects as
 * kustomize, and refuse wrong values.
 * With `--cluster NAME`, which the suite gives, the test also installs, upgrades and removes the chart on a real cluster with a Redis group.
 */

import { argv, env } from "node:process";
import { parseArgs } from "node:util";
import { parseAllDocuments } from "yaml";
import { manifests } from "../../cli/install/manifests.ts";
import type { Deployment, KubeObject } from "../../kube/types.ts";
import { EXPORTER } from "../../model/settings/exporter.ts";
import { buildHelm } from "../../scripts/cluster/build/helm.ts";
import { run } from "../../scripts/cluster/process.ts";
import { defaultImages, installObjects } from "../../scripts/manifests/base.ts";
import { CHART } from "../../scripts/manifests/chart.ts";
import { comparable } from "../../scripts/manifests/comparable.ts";
import { agentOnCluster } from "./node-agent.ts";
import { onCluster } from "./on-cluster.ts";

const { values } = parseArgs({ args: argv.slice(2), options: { cluster: { type: "string" } } });
const NAMESPACE = "redis-ha-system";
let [passed, failed] = [0, 0];

async function check(what: string, work: () => Promise<void>): Promise<void> {
  try {
    await work();
    passed += 1;
    console.log(`passed: ${what}`);
  } catch (error) {
    failed += 1;
    console.log(`FAILED: ${what}\n${error instanceof Error ? error.message : String(error)}`);
  }
}

const helmOf = async (major: 3 | 4, ...args: string[]): Promise<string> =>
  (await run(await buildHelm(major), args, { env, timeoutMs: 60_000 })).stdout;
const helm = (...args: string[]): Promise<string> => helmOf(4, ...args);
const rendered = (...args: string[]): Promise<KubeObject[]> => renderedBy(4, ...args);
const renderedBy = async (major: 3 | 4, ...args: string[]): Promise<KubeObject[]> =>
  parseAllDocuments(
    await helmOf(major, "template", "redis-ha", CHART, "-n", NAMESPACE, "--kube-version", "1.37.0", "--no-hooks", ...args),
  )
    .map((document) => document.toJS() as KubeObject | null)
    .filter((object) => object !== null);

function equal(one: unknown, other: unknown, what: string): void {
  const [a, b] = [JSON.stringify(one, null, 1), JSON.stringify(other, null, 1)];
  if (a === b) return;
  const lines = a.split("\n");
  const at = lines.findIndex((line, index) => line !== b.split("\n")[index]);
  throw new Error(
    `${what} differ at:\n${lines.slice(Math.max(0, at - 5), at + 3).join("\n")}\n--- other:\n${b
      .split("\n")
      .slice(Math.max(0, at - 5), at + 3)
      .join("\n")}`,
  );
}

async function refused(set: string, words: RegExp): Promise<void> {
  const answer = await helm("template", "redis-ha", CHART, "--kube-version", "1.37.0", "--set", set).catch(
    (error: Error) => error.message,
  );
  if (!words.test(answer)) throw new Error(`--set ${set} is not refused: ${answer.slice(0, 300)}`);
}

await check("helm lint --strict", async () => void (await helm("lint", "--strict", CHART)));
await check("it renders the objects that kustomize makes", async () => {
  const wanted = installObjects().filter(({ kind }) => kind !== "Namespace");
  equal([...comparable(await rendered())], [...comparable(wanted)], "chart and kustomize");
});
await check("Helm 3 renders the same objects as Helm 4", async () => {
  equal([...comparable(await renderedBy(3))], [...comparable(await rendered())], "Helm 3 and Helm 4");
});
await check("images, replicas, flags and the namespace are rendered where they belong", async () => {
  const set =
    "image.repository=r.example/a,image.tag=v9,bootImage.repository=r.example/b,bootImage.tag=v8,replicas=3,extraArgs={--drain-ms=1},logLevel=debug";
  const text = JSON.stringify(await rendered("--set", set, "-n", "elsewhere"));
  for (const word of [
    '"r.example/a:v9"',
    '"r.example/b:v8"',
    '{"name":"REDIS_HA_ARCHIVER_IMAGE","value":"r.example/a:v9"}',
    '"replicas":3',
    '"--drain-ms=1"',
    '"debug"',
    '"namespace":"elsewhere"',
  ])
    if (!text.includes(word)) throw new Error(`${word} is not in what is rendered`);
  for (const word of [NAMESPACE, defaultImages().server])
    if (text.includes(word)) throw new Error(`${word} is still in what is rendered`);
});
await check("the alert rules keep the templates of Prometheus", async () => {
  const text = JSON.stringify(await rendered("--set", "monitoring.enabled=true"));
  if (!text.includes("{{ $labels.namespace }}/{{ $labels.group }}")) throw new Error("a template of Prometheus is missing");
  if (!text.includes('"docs/runbooks.md#redishadown"')) throw new Error("the runbook of RedisHaDown is not named");
  const docs = "https://git.example.org/main/";
  const linked = JSON.stringify(await rendered("--set", `monitoring.enabled=true,monitoring.docs=${docs}`));
  if (!linked.includes(`"${docs}docs/runbooks.md#redishadown"`)) throw new Error("the runbook of RedisHaDown is no link");
});
await check("the NetworkPolicy allows the addresses of the API server", async () => {
  const ofPolicy = async (...args: string[]): Promise<string[]> =>
    (await rendered(...args)).filter(({ kind }) => kind === "NetworkPolicy").map((object) => JSON.stringify(object));
  equal(await ofPolicy(), [], "without addresses");
  const [policy = ""] = await ofPolicy("--set", "networkPolicy.apiServer={10.0.0.10/32,10.0.0.11/32}");
  for (const word of ['"cidr":"10.0.0.10/32"', '"cidr":"10.0.0.11/32"'])
    if (!policy.includes(word)) throw new Error(`${word} is not in ${policy}`);
});
await check("onlyNamespaces renders the objects of redis-ha install --only-namespaces", async () => {
  const wanted = manifests({ onlyNamespaces: ["shop"] }).filter(({ kind }) => kind !== "Namespace");
  equal([...comparable(await rendered("--set", "onlyNamespaces={shop}"))], [...comparable(wanted)], "chart and command");
});
await check("requirePodSecurity renders the objects of redis-ha install --require-pod-security", async () => {
  const wanted = manifests({ onlyNamespaces: ["shop"], requirePodSecurity: true }).filter(({ kind }) => kind !== "Namespace");
  const objects = await rendered("--set", "onlyNamespaces={shop},requirePodSecurity=true");
  equal([...comparable(objects)], [...comparable(wanted)], "chart and command");
});
await check("separateHandlers renders the objects of redis-ha install --separate-handlers", async () => {
  const wanted = manifests({ onlyNamespaces: ["shop", "blog"], separateHandlers: true }).filter(
    ({ kind }) => kind !== "Namespace",
  );
  const objects = await rendered("--set", "onlyNamespaces={shop,blog},separateHandlers=true");
  equal([...comparable(objects)], [...comparable(wanted)], "chart and command");
  await refused("separateHandlers=true", /needs onlyNamespaces/);
});
await check("onlyNamedSecrets renders the objects of redis-ha install --only-named-secrets", async () => {
  const wanted = manifests({ onlyNamedSecrets: true }).filter(({ kind }) => kind !== "Namespace");
  equal([...comparable(await rendered("--set", "onlyNamedSecrets=true"))], [...comparable(wanted)], "chart and command");
});
await check("webhook.port and webhook.hostNetwork render the objects of redis-ha install", async () => {
  for (const network of [
    { port: 10_250, hostNetwork: false },
    { port: 8443, hostNetwork: true },
    { port: 9443, hostNetwork: true },
  ]) {
    const wanted = manifests({ network }).filter(({ kind }) => kind !== "Namespace");
    const objects = await rendered("--set", `webhook.port=${network.port},webhook.hostNetwork=${network.hostNetwork}`);
    equal([...comparable(objects)], [...comparable(wanted)], "chart and command");
  }
  const policies = await rendered("--set", "webhook.port=10250,networkPolicy.apiServer={10.0.0.10/32}");
  if (!JSON.stringify(policies).includes('{"port":10250}')) throw new Error("the NetworkPolicy lacks the webhook's port");
  equal(await rendered("--set", "webhook=null"), await rendered(), "the values of an older chart and the defaults");
  await refused("webhook.port=443", /port/);
  await refused("webhook.port=8080", /is the admin port/);
  await refused("webhook.port=10250,webhook.hostNetwork=true", /each node uses/);
});
await check("labels, annotations, affinity and tolerations reach the pods, and the built-in ones stay", async () => {
  const toleration = { key: "pool", operator: "Exists" };
  const nodeAffinity = { preferredDuringSchedulingIgnoredDuringExecution: [] };
  const given = {
    podLabels: { team: "data" },
    podAnnotations: { "prometheus.io/scrape": "false", owner: "data" },
    tolerations: [toleration],
    affinity: { nodeAffinity },
  };
  const flags = Object.entries(given).flatMap(([key, value]) => ["--set-json", `${key}=${JSON.stringify(value)}`]);
  const parts = "nodeAgent.enabled=true,onlyNamespaces={shop},separateHandlers=true";
  for (const major of [3, 4] as const) {
    const workloads = (await renderedBy(major, "--set", parts, ...flags)).filter(({ kind = "" }) =>
      /Deployment|DaemonSet/.test(kind),
    );
    equal(workloads.length, 4, "the numbers of workloads");
    for (const workload of workloads as Deployment[]) {
      const { metadata: { labels = {}, annotations = {} } = {}, spec } = workload.spec?.template ?? {};
      const seen = [labels.team, labels["app.kubernetes.io/name"], annotations.owner, annotations["prometheus.io/scrape"]];
      equal(seen, ["data", "redis-ha", "data", "false"], "labels and annotations");
      if (workload.kind === "DaemonSet") continue;
      equal([spec?.tolerations?.[0], spec?.tolerations?.length], [toleration, 3], "tolerations");
      equal(Object.keys(spec?.affinity ?? {}), ["nodeAffinity", "podAntiAffinity"], "affinities");
    }
  }
  const older = "podLabels=null,podAnnotations=null,tolerations=null,affinity=null";
  equal(await rendered("--set", older), await rendered(), "the values of an older chart and the defaults");
  await refused("podLabels.app\\.kubernetes\\.io/name=mine", /podLabels/);
});
await check("the node agent is that of redis-ha install, also with the values of an older chart", async () => {
  const wanted = manifests({ nodeAgent: true }).filter(({ kind }) => kind !== "Namespace");
  for (const older of ["", ",nodeAgent.tolerations=null,nodeAgent.nodeSelector=null,nodeAgent.resources=null"])
    equal(
      [...comparable(await rendered("--set", `nodeAgent.enabled=true${older}`))],
      [...comparable(wanted)],
      "chart and command",
    );
});
await check("exporterImage reaches the webhook, and the values of an older chart lack it", async () => {
  const imagesWith = async (values: string): Promise<unknown[]> =>
    ((await rendered("--set", values)) as Deployment[])
      .flatMap(({ spec }) => spec?.template?.spec?.containers[0]?.env ?? [])
      .flatMap(({ name, value }) => (name === EXPORTER.imageVariable ? [value] : []));
  equal(await imagesWith("exporterImage.repository=mirror/exporter"), [`mirror/exporter:v${EXPORTER.version}`], "the images");
  equal(await imagesWith("exporterImage.tag=v2"), [`${EXPORTER.repository}:v2`], "the images");
  equal(await imagesWith("exporterImage=null"), [], "the images");
});
await check("the PodMonitors and the PrometheusRule get monitoring.labels", async () => {
  const objects = await rendered("--set", "monitoring.enabled=true,monitoring.labels.release=stack");
  const labelled = objects.filter(({ metadata }) => metadata?.labels?.release === "stack").map(({ kind }) => kind);
  equal(labelled.toSorted(), ["PodMonitor", "PodMonitor", "PrometheusRule"], "the labelled kinds");
});
await check("wrong values are refused, and the message names them", async () => {
  await refused("replicas=0", /replicas/);
  await refused("imagePolicy=x", /imagePolicy/);
  await refused("extraArgs={serve}", /extraArgs/);
  await refused("monitoring.docs=here", /docs/);
  await refused("networkPolicy.apiServer={here}", /apiServer/);
});
if (values.cluster !== undefined) {
  const { cluster } = values;
  await check(
    "installed, upgraded and removed on a real cluster, while a group runs",
    async () => await onCluster(cluster, CHART),
  );
  await check("the node agent upgrades from the last release, and harms nobody", async () => await agentOnCluster(cluster));
}
process.exitCode = failed > 0 ? 1 : 0;
console.log(
  `${passed} passed, ${failed} failed${values.cluster === undefined ? " (for the test on a cluster: --cluster NAME)" : ""}`,
);

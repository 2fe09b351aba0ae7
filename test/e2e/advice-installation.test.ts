/** Follows the advice about the installation of redis-ha (test/advice/README.md). */
import { expect } from "vitest";
import { PATH } from "../../kube/paths.ts";
import type { Advice } from "../../model/advice/advice.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { DEPLOYMENT, ENV, NODE_AGENT, POD_SECURITY, WEBHOOK_CONFIGURATION } from "../../model/names.ts";
import { nodeNames } from "../../scripts/cluster/cluster.ts";
import { installFromSources, PROJECT, SYSTEM } from "../../scripts/driver/k8s.ts";
import { setNodeAgent } from "../../scripts/driver/lost-node.ts";
import { follow, followByHand } from "../advice/follow.ts";
import { outputOf, untilAdvised, untilPassed, untilPrinted, untilSlowly } from "../advice/printed.ts";
import { LONG, withCache } from "../advice/rows.ts";
import { ownCluster } from "./lib/clusters.ts";
import { filter, unfilter } from "./lib/firewall.ts";
import { scaleRedisHa } from "./lib/installation.ts";
import { test } from "./lib/scenario.ts";

const findings = outputOf("doctor", "--verbose");
const untilGone = ({ text }: Advice): Promise<void> =>
  untilSlowly(`the end of "${text}"`, async () => expect(await findings()).not.toContain(text));

test("one replica, no PriorityClass, and a webhook that may fail", LONG, async ({ k8s }) => {
  const patch = (spec: object): Promise<unknown> => k8s.kube.mergePatch(PATH.deployments(SYSTEM, DEPLOYMENT.webhook), { spec });
  const withClass = (priorityClassName: string | null): object => ({ template: { spec: { priorityClassName } } });
  await patch({ replicas: 1, paused: true, ...withClass(null) });
  await followByHand(ADVICE.setPriorityClass(), findings, () => patch({ paused: null, ...withClass("redis-ha") }));
  await follow(ADVICE.scaleOwnDeployment(SYSTEM, DEPLOYMENT.webhook), findings);
  await untilPassed("default", "install", "priority");
  const ignore = JSON.stringify([{ op: "replace", path: "/webhooks/0/failurePolicy", value: "Ignore" }]);
  await k8s.kubectl(["patch", "mutatingwebhookconfiguration", WEBHOOK_CONFIGURATION, "--type=json", "-p", ignore]);
  await follow(ADVICE.install(), await untilAdvised("default", "install"));
  await untilPassed("default", "install", "webhook");
});

test("a firewall before the admin port", LONG, async ({ k8s }) => {
  const nodes = nodeNames({ name: ownCluster() });
  const open = (): Promise<unknown> => Promise.all(nodes.map((node) => unfilter(k8s, node)));
  for (const node of nodes) await filter(k8s, node, ["tcp dport 8080 reject with tcp reset"]);
  await followByHand(ADVICE.openAdminPort(), findings, open).finally(open);
  await untilPassed("default", "install");
});

test("no alerts, with stand-ins for the CRDs of the Prometheus Operator", LONG, async ({ k8s }) => {
  const group = "monitoring.coreos.com";
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  const items = ["PrometheusRule", "PodMonitor"].map((kind) => {
    const plural = `${kind.toLowerCase()}s`;
    const spec = {
      group,
      scope: "Namespaced",
      names: { kind, plural },
      versions: [{ name: "v1", served: true, storage: true, schema }],
    };
    return {
      apiVersion: "apiextensions.k8s.io/v1",
      kind: "CustomResourceDefinition",
      metadata: { name: `${plural}.${group}` },
      spec,
    };
  });
  const onCrds = (...words: string[]): Promise<unknown> =>
    k8s.kubectl([...words, "-f", "-"], { input: JSON.stringify({ apiVersion: "v1", kind: "List", items }) });
  await onCrds("apply");
  try {
    await onCrds("wait", "--for=condition=Established");
    await follow(ADVICE.installAlerts(), findings, { before: `cd '${PROJECT}'` });
    await untilPassed("default", "alerts");
  } finally {
    await onCrds("delete");
    await k8s.kubectl(["-n", SYSTEM, "delete", "configmap", "redis-ha-dashboard", "--ignore-not-found"]);
  }
});

test("no node agent, and one that gets no pods", LONG, async ({ k8s }) => {
  const [node = ""] = nodeNames({ name: ownCluster() });
  const tolerate = (tolerations: object[]): Promise<unknown> =>
    k8s.kube.mergePatch(PATH.daemonSets(SYSTEM, NODE_AGENT.name), { spec: { template: { spec: { tolerations } } } });
  try {
    await follow(ADVICE.installNodeAgent(), findings);
    await untilGone(ADVICE.installNodeAgent());
    await k8s.kubectl(["label", "--overwrite", "namespace", SYSTEM, `${POD_SECURITY.label}=baseline`]);
    await follow(ADVICE.allowNodeAgent(SYSTEM), findings);
    await untilGone(ADVICE.allowNodeAgent(SYSTEM));

    await k8s.kubectl(["taint", "node", node, "reserved:NoSchedule"]);
    await tolerate([]);
    await k8s.kubectl(["-n", SYSTEM, "delete", "pods", "-l", "app.kubernetes.io/component=node-agent"]);
    await followByHand(ADVICE.letAgentTolerate(), findings, () => tolerate([{ key: "reserved", operator: "Exists" }]));
    await untilGone(ADVICE.letAgentTolerate());
  } finally {
    await k8s.kubectl(["taint", "node", node, "reserved-"], { allowFailure: true });
    await setNodeAgent(k8s, false);
    // This restores the Pod Security level of the namespace.
    await installFromSources(k8s, ownCluster());
  }
});

test("while the handlers are down, all pods are on one node, and the Secrets are deleted", LONG, async ({ k8s }) => {
  const [, ...others] = nodeNames({ name: ownCluster() });
  await withCache(k8s, async (cache) => {
    const { namespace } = cache;
    await k8s.kubectl(["cordon", ...others]);
    let printed: string;
    try {
      await cache.start({}, 2);
      await k8s.kubectl(["-n", SYSTEM, "scale", "deployment", DEPLOYMENT.handlers, "--replicas=0"]);
      await k8s.kubectl(["-n", SYSTEM, "wait", "--for=delete", "pod", "-l", "app.kubernetes.io/component=handlers"]);
      printed = await untilAdvised(namespace, "requireSpread");
      await cache.kubectl("delete", "secrets", "--all");
    } finally {
      await k8s.kubectl(["uncordon", ...others]);
      await scaleRedisHa(k8s, 2);
    }
    const halt = await untilPrinted(cache.events, "HaltedSecretMissing");
    const [, pod = "", container] = /exec (\S+)(?: -c (\S+))? -- printenv/.exec(halt) ?? [];
    const place = { name: "cache-redis-ha", key: "password" };
    await follow(ADVICE.putPasswordBack(namespace, place, { pod, container, variable: ENV.password }, false), halt);
    await follow(ADVICE.requireSpread(cache.workload), printed);
    expect(new Set((await cache.untilRolledOut(2)).map(({ spec }) => spec?.nodeName)).size).toBe(2);
    await cache.expectMended();
  });
});

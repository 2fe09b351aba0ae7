/**
 * Creates most of the problems that `redis-ha doctor` can detect, and checks that it reports them. After the advised
 * repairs, doctor must report only findings of the level "hint".
 */
import { join } from "node:path";
import { expect } from "vitest";
import { makeAuthority } from "../../certs/authority.ts";
import type { Finding, Level } from "../../cli/doctor/findings.ts";
import { EXIT } from "../../cli/exit.ts";
import { PATH } from "../../kube/paths.ts";
import type { MutatingWebhookConfiguration, PatchOperation, Pod, Service } from "../../kube/types.ts";
import { ANNOTATION, LABEL, MARK, POD_SECURITY, WEBHOOK_CONFIGURATION } from "../../model/names.ts";
import { WHOLE_MS } from "../../scripts/driver/group.ts";
import { EXAMPLES, type K8s, SYSTEM } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { type CommandLine, commandLine } from "./lib/cli.ts";
import { ownCluster } from "./lib/clusters.ts";
import { scaleRedisHa } from "./lib/installation.ts";
import { inOtherNamespace } from "./lib/namespace.ts";
import { type Space, test } from "./lib/scenario.ts";
import { withoutSelectorWebhook } from "./lib/selector-webhook.ts";

const EXPECTED = { replicas: 2, sentinels: 3 };
const DNS_SLICE = "/apis/discovery.k8s.io/v1/namespaces/kube-system/endpointslices/kube-dns";
const CLUSTER_ROLE = "/apis/rbac.authorization.k8s.io/v1/clusterroles/redis-ha-groups";
const CONFIGURATION = PATH.webhookConfigurations(WEBHOOK_CONFIGURATION);
const DAY_MS = 86_400_000;
const HOUR_MS = 3_600_000;

interface Answer {
  readonly code: number;
  readonly findings: readonly Finding[];
}

async function doctor(cli: CommandLine, ...args: readonly string[]): Promise<Answer> {
  const { code, stdout, stderr } = await cli.run("doctor", "--json", ...args);
  expect(stdout, stderr).not.toBe("");
  return { code, findings: (JSON.parse(stdout) as { findings: Finding[] }).findings };
}

/** Checks that each problem was found, with this check, level and text, and with a command or advice. */
function expectFound({ findings }: Answer, wanted: readonly (readonly [check: string, level: Level, words: RegExp])[]): void {
  for (const [check, level, words] of wanted) {
    const found = findings.find((one) => one.check === check && words.test(one.message));
    expect(found, `${check} ${words}: ${JSON.stringify(findings, null, 1)}`).toBeDefined();
    expect(found?.level, found?.message).toBe(level);
    expect(found?.mend.length, found?.message).toBeGreaterThan(10);
  }
}

async function patchJson(k8s: K8s, kind: string, name: string, operations: readonly PatchOperation[]): Promise<void> {
  await k8s.kubectl(["patch", kind, name, "--type=json", "-p", JSON.stringify(operations)]);
}

/** Breaks one group in several ways. Returns an undo function, because `redis-ha install` does not repair the group. */
async function breakGroup(k8s: K8s, { namespace, apply }: Space): Promise<() => Promise<void>> {
  await k8s.kubectl(["-n", namespace, "annotate", "pods", "-l", "app=cache", "--overwrite", `${ANNOTATION.networkPolicy}=none`]);
  await apply({
    yaml: "apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: { name: deny }\nspec: { podSelector: {}, policyTypes: [Ingress] }\n",
  });
  const inside = ["-n", namespace];
  await k8s.kubectl([...inside, "annotate", "pods", "-l", "app=cache", "--overwrite", `${ANNOTATION.minReplicasToWrite}=0`]);
  const [pod = ""] = (await k8s.kubectl([...inside, "get", "pods", "-l", "app=cache", "-o", "name"])).stdout.split("\n");
  const { metadata } = await k8s.kube.get<Pod>(PATH.pods(namespace, pod.replace("pod/", "")));
  const status = `${MARK.status}=${metadata?.annotations?.[MARK.status] ?? ""}`;
  await k8s.kubectl([
    ...inside,
    "annotate",
    pod,
    "--overwrite",
    `${MARK.status}={"version":"0.0.9"}`,
    `${ANNOTATION.quorum}=many`,
  ]);
  return async () => {
    await k8s.kubectl([...inside, "delete", "networkpolicy", "deny"]);
    await k8s.kubectl([...inside, "delete", "events", "--field-selector", "reason=SelectorRepaired"]);
    const given = [`${ANNOTATION.networkPolicy}-`, `${ANNOTATION.minReplicasToWrite}-`, `${ANNOTATION.quorum}-`];
    await k8s.kubectl([...inside, "annotate", "pods", "-l", "app=cache", ...given]);
    await k8s.kubectl([...inside, "annotate", pod, "--overwrite", status]);
  };
}

/** Changes the selector, like a tool that applies its own version of the Service, and waits for the repair. */
async function misroute(k8s: K8s, namespace: string): Promise<void> {
  const service = PATH.services(namespace, "cache-master");
  const change = { spec: { selector: { [LABEL.instance]: "of-somebody-else" } } };
  await withoutSelectorWebhook(k8s, namespace, "cache-master", async () => await k8s.kube.mergePatch(service, change));
  await waitUntil("the selector to be repaired", 10_000, async () => {
    const { spec } = await k8s.kube.get<Service>(service);
    if (spec?.selector?.[LABEL.instance] === "of-somebody-else") throw new Error("not yet");
  });
}

/** A pod that was not injected. Its node selector matches no node, because the pod only has to exist. */
const PLAIN_POD = {
  metadata: { name: "plain", annotations: { [ANNOTATION.cluster]: "cache" } },
  spec: { containers: [{ name: "redis", image: "docker.io/library/redis:7" }], nodeSelector: { nobody: "has-it" } },
};

/**
 * Breaks the handlers' rights, the webhook's failure policy and the cluster's DNS. Returns a function that restores
 * DNS. `redis-ha install` repairs the rest.
 */
async function breakCluster(k8s: K8s): Promise<() => Promise<void>> {
  const { rules } = await k8s.kube.get<{ rules: { resources: string[] }[] }>(CLUSTER_ROLE);
  const secrets = rules.findIndex(({ resources }) => resources.includes("secrets"));
  // Remove the right to create Secrets. The handlers do not try to create one, because no group is created meanwhile.
  // That matters, because rights.test.ts fails if the API server has denied any request of redis-ha.
  await patchJson(k8s, "clusterrole", "redis-ha-groups", [{ op: "replace", path: `/rules/${secrets}/verbs`, value: ["get"] }]);
  await patchJson(k8s, "mutatingwebhookconfiguration", WEBHOOK_CONFIGURATION, [
    { op: "replace", path: "/webhooks/0/failurePolicy", value: "Ignore" },
  ]);
  const slice = await k8s.kube.get<{ endpoints: { conditions: object }[] }>(DNS_SLICE);
  const endpoints = slice.endpoints.map((one) => ({ ...one, conditions: { ready: false } }));
  await k8s.kube.mergePatch(DNS_SLICE, { endpoints });
  return async () => await k8s.kube.mergePatch(DNS_SLICE, { endpoints: slice.endpoints });
}

async function expectAllProblems(k8s: K8s, { namespace }: Space, cli: CommandLine): Promise<void> {
  // Cause one more selector repair on each retry. Doctor warns only when the `count` of a single Event is high enough,
  // and earlier repairs may be split between the Events of two handler pods.
  await misroute(k8s, namespace);
  // Simulate clock skew: set the renewTime of the node's Lease to the future. The kubelet corrects it within 10 s.
  const renewTime = new Date(Date.now() + HOUR_MS).toISOString().replace("Z", "000Z");
  await k8s.kube.mergePatch("/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/node-1", { spec: { renewTime } });
  const answer = await doctor(cli, "-n", namespace);
  expect(answer.code).toBe(EXIT.broken);
  expectFound(answer, [
    ["webhook", "warning", /failurePolicy Ignore/],
    ["rights", "broken", /may not create secrets/],
    ["dns", "broken", /the cluster's DNS Service has no endpoints/],
    ["clock", "warning", /clock of node node-1 is at least/],
    ["version", "hint", /pods of another version than \S+: \S+\/cache \(0\.0\.9\)/],
    ["network", "broken", /NetworkPolicy \S+\/deny blocks traffic from redis-ha to port 6379/],
    ["selector", "warning", /repaired \d+ times/],
    ["data", "warning", /min-replicas-to-write 0/],
    ["data", "hint", /no volumes/],
    ["settings", "warning", /redis-ha\.io\/quorum: "many" is not allowed/],
  ]);
}

/** Checks that doctor finds a pod that was created without the webhook. */
async function uninjected(k8s: K8s, namespace: string, cli: CommandLine): Promise<void> {
  await k8s.kube.mergePatch(`/api/v1/namespaces/${namespace}`, { metadata: { labels: { [LABEL.injection]: "disabled" } } });
  await k8s.kube.create(PATH.pods(namespace), PLAIN_POD);
  const wanted = ["injection", "broken", /plain asks for group cache but was not injected/] as const;
  expectFound(await doctor(cli, "-n", namespace), [wanted]);
}

/** Puts an expired CA into the webhooks' caBundle, as if redis-ha had been down for too long to renew it. */
async function expireAuthority(k8s: K8s): Promise<void> {
  const caBundle = Buffer.from((await makeAuthority(DAY_MS, Date.now() - 8 * DAY_MS)).cert).toString("base64");
  const { webhooks = [] } = await k8s.kube.get<MutatingWebhookConfiguration>(CONFIGURATION);
  const at = (index: number): string => `/webhooks/${index}/clientConfig/caBundle`;
  const expired = webhooks.map((_, index): PatchOperation => ({ op: "replace", path: at(index), value: caBundle }));
  await patchJson(k8s, "mutatingwebhookconfiguration", WEBHOOK_CONFIGURATION, expired);
}

test("doctor finds every problem and the command that fixes it; after the repair it finds nothing", { timeout: 240_000 }, async ({
  k8s,
  space,
}) => {
  const cli = commandLine(ownCluster());
  const group = space.group();
  const inside = ["-n", space.namespace];
  // Doctor warns about a namespace without this label (chosen-namespaces.test.ts).
  await k8s.kubectl(["label", "namespace", space.namespace, `${POD_SECURITY.label}=baseline`]);
  await space.apply({ file: join(EXAMPLES, "quickstart.yaml") });
  await waitUntil("a whole group", WHOLE_MS, async () => await group.whole(EXPECTED));
  const nothingToMend = async (): Promise<void> => {
    const { code, findings } = await doctor(cli, ...inside);
    expect(findings.filter(({ level }) => level !== "hint")).toEqual([]);
    expect(code).toBe(EXIT.ok);
  };
  await waitUntil("no findings", 30_000, nothingToMend);

  const mendDns = await breakCluster(k8s);
  try {
    const mendGroup = await breakGroup(k8s, space);
    for (let times = 1; times <= 3; times += 1) await misroute(k8s, space.namespace);
    await waitUntil("all findings", 60_000, async () => await expectAllProblems(k8s, space, cli));
    await mendGroup();
    const elsewhere = await doctor(cli, ...inside, "--system-namespace", space.namespace);
    expectFound(elsewhere, [
      ["install", "broken", /no Deployment redis-ha-handlers in namespace/],
      ["install", "broken", /no Deployment redis-ha in namespace/],
    ]);
    await inOtherNamespace(k8s, async (namespace) => await uninjected(k8s, namespace, cli));
    await mendDns();
    await scaleRedisHa(k8s, 0);
    await expireAuthority(k8s);
    expectFound(await doctor(cli, ...inside), [
      ["install", "broken", /redis-ha-handlers is scaled to 0/],
      ["install", "broken", /redis-ha is scaled to 0/],
      ["webhook", "broken", /the CA of \S+ has expired/],
    ]);
  } finally {
    await mendDns();
    // Follow doctor's advice. The installation restores the replicas, the rights and the failure policy. The webhook
    // then publishes its CA again.
    const installed = await cli.run("install");
    expect(installed.code, installed.stderr).toBe(EXIT.ok);
  }
  await waitUntil("no findings", 90_000, async () => {
    await group.whole(EXPECTED);
    await nothingToMend();
  });
  const redisHaPods = await k8s.kube.list<object>(PATH.pods(SYSTEM));
  expect(redisHaPods.items).toHaveLength(4);
});

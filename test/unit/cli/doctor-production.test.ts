/**
 * Gives doctor the pods that the webhook makes from manifests/examples/production.yaml, and then takes out one item
 * after the other. The handlers' status is a stand-in here.
 */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parseAllDocuments } from "yaml";
import { requiredItems, unmetItems, withChecklist } from "../../../cli/doctor/checklist.ts";
import { diagnose, exitCode, findingLines, renderDiagnosis } from "../../../cli/doctor/examine.ts";
import type { Facts } from "../../../cli/doctor/findings.ts";
import { ITEMS } from "../../../cli/doctor/items.ts";
import { aboutGroup } from "../../../cli/doctor/one-group.ts";
import type { PrintedPod } from "../../../cli/status/printed.ts";
import { PLAIN } from "../../../cli/terminal.ts";
import type { Deployment, Pod, StatefulSet } from "../../../kube/types.ts";
import type { JsonObject } from "../../../webhook/json.ts";
import { injected } from "../webhook/support.ts";
import { DEPLOYMENT, group, healthy, NOW, redis, service } from "./doctor-facts.ts";

const read = (path: string): string => readFileSync(new URL(`../../../${path}`, import.meta.url), "utf8");
const EXAMPLE = read("manifests/examples/production.yaml");

function podOf({ spec }: StatefulSet, index: number): Pod {
  const name = `store-${index}`;
  const owner = { apiVersion: "apps/v1", kind: "StatefulSet", name: "store", uid: "store", controller: true };
  const identity = { name, uid: name, namespace: "shop", creationTimestamp: new Date(NOW).toISOString() };
  const volume = spec?.volumeClaimTemplates ? { persistentVolumeClaim: { claimName: `data-${name}` } } : { emptyDir: {} };
  const pod = {
    metadata: { ...spec?.template.metadata, ...identity, ownerReferences: [owner] },
    spec: { ...spec?.template.spec, volumes: [{ name: "data", ...volume }] },
  };
  const admitted = injected(JSON.parse(JSON.stringify(pod)) as JsonObject) as Pod;
  return { ...admitted, spec: { containers: [], ...admitted.spec, nodeName: `node-${index}` }, status: { phase: "Running" } };
}

function statusOf({ metadata, spec }: Pod): PrintedPod {
  const args = spec?.containers[0]?.args?.join(" ") ?? "";
  const [, megabytes] = /--maxmemory (\d+)mb/.exec(args) ?? [];
  const memory = { usedBytes: 1, ...(megabytes === undefined ? {} : { maxmemoryBytes: Number(megabytes) * 2 ** 20 }) };
  const answers = {
    hasPassword: metadata?.annotations?.["redis-ha.io/auth"] !== "none",
    configuredMaxmemoryBytes: memory.maxmemoryBytes ?? 0,
    guard: { state: "armed" },
  };
  return { name: metadata?.name, memory, ...answers, appendOnly: args.includes("--appendonly yes") } as PrintedPod;
}

function factsOf(manifest: string): Facts {
  const workload = parseAllDocuments(manifest)[1]?.toJS() as StatefulSet;
  const pods = Array.from({ length: workload.spec?.replicas ?? 0 }, (_, index) => podOf(workload, index));
  return {
    ...healthy(),
    pods,
    statefulSets: [{ ...workload, metadata: { uid: "store", namespace: "shop", name: "store" } }],
    budgets: [{ namespace: "shop", name: "store-redis-ha", selector: { matchLabels: { app: "store" } } }],
    groups: [group("ok", { cluster: "store", source: "handlers", master: "store-0", pods: pods.map(statusOf) })],
  };
}

const passedItems = (facts: Facts, isAboutOneGroup: boolean): string[] =>
  diagnose(facts, isAboutOneGroup).passed.map(({ item }) => item);

/** The names in the first column of the tables of docs/production.md. */
const CHECKLIST = [...read("docs/production.md").matchAll(/^\| `([a-z-]+)` +\|/gm)].map(([, name]) => name);

test("doctor finds nothing in the production example, and says that each item of the checklist has passed", () => {
  const facts = factsOf(EXAMPLE);
  expect(diagnose(facts, true).findings).toEqual([]);
  const ofGroups = ITEMS.filter(({ name, about }) => about === "groups" && CHECKLIST.includes(name)).map(({ name }) => name);
  expect(passedItems(facts, true)).toEqual(expect.arrayContaining(ofGroups));
});

test("each row of the checklist is an item of doctor, and each item for production has a row", () => {
  expect(ITEMS.map(({ name }) => name)).toEqual(expect.arrayContaining(CHECKLIST));
  expect(CHECKLIST).toEqual(expect.arrayContaining(ITEMS.filter((item) => item.isForProduction).map(({ name }) => name)));
});

test("--checklist demands the group's checklist, and fails for a hint or an unchecked item unless that is skipped", () => {
  const ofGroups = CHECKLIST.filter((name) => ITEMS.find((item) => item.name === name)?.about === "groups");
  expect(requiredItems([])).toEqual(ofGroups);
  const gate = (facts: Facts, ...skipped: string[]): unknown[] => {
    const diagnosis = diagnose(facts, true);
    const unmet = unmetItems(diagnosis, requiredItems(skipped));
    return [withChecklist(exitCode(diagnosis.findings, true), diagnosis, unmet), ...unmet];
  };
  const withoutTls = factsOf(EXAMPLE.replace(/redis-ha.io\/tls.*/, ""));
  expect([gate(factsOf(EXAMPLE)), gate(withoutTls), gate(withoutTls, "tls")]).toEqual([[0], [1, "tls"], [0]]);
  expect(gate(factsOf(EXAMPLE.replace(/ {2}volumeClaimTemplates.*/s, "")))).toEqual([1, "persistence"]);
  expect(gate({ ...factsOf(EXAMPLE), policies: undefined })).toEqual([3, "network"]);
  expect(() => requiredItems(["tsl"])).toThrow(/no item "tsl"/);
});

const LIMIT = /limits:\n( +)memory: 1Gi/;

test.each<[item: string, place: string | RegExp, replacement: string, level: string, message: string]>([
  ["pods", "replicas: 3", "replicas: 2", "warning", "has 2 sentinels"],
  ["archive", /redis-ha.io\/archive.*/g, "", "hint", "has no archive"],
  ["tls", /redis-ha.io\/tls.*/, "", "hint", "does not use TLS"],
  ["persistence", '--appendonly, "yes", ', "", "hint", "appendonly is off"],
  ["persistence", "podManagementPolicy: Parallel", "", "hint", "one after the other"],
  ["persistence", / {2}volumeClaimTemplates.*/s, "", "hint", "has no volumes"],
  ["memory", "--maxmemory, 512mb, ", "", "hint", "has no maxmemory"],
  ["memory", "512mb,", "800mb,", "warning", "maxmemory 800 MiB under a memory limit of 1024 MiB"],
  ["memory", "512mb,", "600mb,", "hint", "maxmemory 600 MiB under a memory limit of 1024 MiB"],
  ["memory", LIMIT, "", "hint", "has no memory limit"],
  ["memory", "memory: 1Gi", "memory: 128Mi", "hint", "requests 128 MiB of memory"],
  ["cpu", LIMIT, "$&\n$1cpu: 500m", "warning", "CPU limit of 500m"],
  ["cpu", "automountServiceAccountToken: false", "resources: { limits: { cpu: 2 } }", "hint", "CPU limit of 2000m"],
  ["cpu", "cpu: 250m", "", "hint", "has no CPU request"],
  ["grace-period", "Seconds: 60", "Seconds: 10", "hint", "grace period of 10 s"],
  ["image", "redis:7", "redis:latest", "warning", "another server version"],
  ["password", "redis-ha.io/cluster: store", "$&\n        redis-ha.io/auth: none", "warning", "has no password"],
])("%s: doctor notices that %s became %j", (item, place, replacement, level, message) => {
  const facts = factsOf(EXAMPLE.replace(place, replacement));
  expect(diagnose(facts, true).findings).toMatchObject([{ level, message: expect.stringContaining(message) }]);
  expect(passedItems(facts, true)).not.toContain(item);
});

test.each<[item: string, change: Partial<Facts>]>([
  ["disruption", { budgets: [] }],
  ["security", { namespaceLabels: new Map([["shop", {}]]) }],
  ["network", { policies: [{ metadata: { name: "deny", namespace: "shop" }, spec: { podSelector: {} } }] }],
])("%s: doctor notices what is missing around the example", (item, change) => {
  const facts = { ...factsOf(EXAMPLE), ...change };
  expect(diagnose(facts, true).findings).not.toEqual([]);
  expect(passedItems(facts, true)).not.toContain(item);
});

test("the installation's items pass with a PriorityClass, digests and alerts, and each is a hint without", () => {
  const containers = [{ name: "redis-ha", image: `registry.test/redis-ha:0.1.0@sha256:${"a".repeat(64)}` }];
  const template = { spec: { priorityClassName: "redis-ha", containers } };
  const ready: Deployment = { ...DEPLOYMENT, spec: { replicas: 2, selector: {}, template } };
  const complete = { ...factsOf(EXAMPLE), deployments: { webhook: ready, handlers: ready }, hasAlerts: true };
  expect(diagnose(complete).findings).toEqual([]);
  expect(passedItems(complete, false)).toEqual(expect.arrayContaining(["install", "priority", "digests", "alerts"]));

  const { findings } = diagnose({ ...factsOf(EXAMPLE), hasAlerts: false });
  expect(findings.map(({ level, check }) => `${level} ${check}`)).toEqual(["hint priority", "hint digests", "hint alerts"]);
});

test("what doctor could not read has not passed", () => {
  const facts = {
    ...factsOf(EXAMPLE),
    budgets: undefined,
    groups: [group("unknown", { cluster: "store", source: "kubernetes" })],
  };
  for (const item of ["memory", "guard", "disruption", "alerts", "storage"])
    expect(passedItems(facts, false)).not.toContain(item);
  expect(passedItems({ ...healthy(), pods: [], groups: [] }, false)).not.toContain("tls");
});

test("with one group as the argument, doctor reports a broken installation and a shared password, and no other group", () => {
  const password = { name: "shared", key: "password" };
  const pods = [redis("a", { password }), redis("b", { cluster: "other", password, image: "redis" })];
  const { findings } = diagnose(aboutGroup({ ...healthy(), pods, dnsEndpoints: 0 }, "cache"), true);
  const messages = findings.map(({ message }) => message);
  expect(messages).toContainEqual(expect.stringContaining("DNS Service has no endpoints"));
  expect(messages.filter((message) => message.includes("shop/other"))).toEqual([expect.stringContaining("the same password")]);
});

const NO_VOLUMES = EXAMPLE.replace(/ {2}volumeClaimTemplates.*/s, "");

test.each<[manifest: string, status: Partial<PrintedPod>, level: string | undefined, source?: string, seconds?: number]>([
  [EXAMPLE, { lastSaveSeconds: 100, lastCopySeconds: 200 }, undefined],
  [EXAMPLE, { appendOnly: false, lastSaveSeconds: 20, lastCopySeconds: 200 }, undefined],
  [EXAMPLE, { appendOnly: false, lastSaveSeconds: 40 }, "hint", "its last save took 40 s", 120],
  [EXAMPLE, { appendOnly: false, lastSaveSeconds: 100 }, "warning", "its last save took 100 s", 240],
  [EXAMPLE, { appendOnly: false, memory: { usedBytes: 5e9 } }, "warning", "takes about 100 s", 240],
  [EXAMPLE, { appendOnly: false, saves: false, lastCopySeconds: 70 }, "warning", "its last full sync took 70 s", 180],
  [NO_VOLUMES, { lastSaveSeconds: 30, lastCopySeconds: 70 }, "warning", "its last full sync took 70 s", 180],
  [NO_VOLUMES, { lastSaveSeconds: 40 }, "warning", "a full sync of its data takes about 80 s", 180],
])("doctor compares the grace period with the last save and copy (%#)", (manifest, status, level, source = "", seconds = 0) => {
  const findings = (text: string): unknown[] => {
    const facts = factsOf(text);
    const groups = facts.groups.map((one) => ({ ...one, pods: one.pods.map((pod) => ({ ...pod, ...status })) }));
    return diagnose({ ...facts, groups }, true).findings.filter(({ check }) => check === "grace-period");
  };
  const mend = `kubectl -n shop patch statefulset store -p '{"spec":{"template":{"spec":{"terminationGracePeriodSeconds":${seconds}}}}}'`;
  expect(findings(manifest)).toMatchObject(
    level === undefined ? [] : [{ level, message: expect.stringContaining(source), mend }],
  );
  if (level !== undefined) expect(findings(manifest.replace("Seconds: 60", `Seconds: ${seconds}`))).toEqual([]);
});

function withAnswers(answers: Partial<PrintedPod>, facts: Facts = factsOf(EXAMPLE)): Facts {
  return { ...facts, groups: facts.groups.map((one) => ({ ...one, pods: one.pods.map((pod) => ({ ...pod, ...answers })) })) };
}

test("only the server's answer lets the password pass", () => {
  expect(diagnose(withAnswers({ hasPassword: false }), true).findings).toMatchObject([
    { message: expect.stringContaining("has no password") },
  ]);
  expect(diagnose(withAnswers({ hasPassword: undefined }), true).notChecked).toContain("password");
});

test("a maxmemory that was raised only in memory gets the patch that keeps it", () => {
  const { findings } = diagnose(withAnswers({ configuredMaxmemoryBytes: 64 * 2 ** 20 }), true);
  expect(findings).toMatchObject([{ level: "warning", mend: expect.stringContaining('containers/0/args/3","value":"512mb"') }]);
});

test("a maxmemory that was lowered only in memory also gets the command that sets it back", () => {
  const { findings } = diagnose(withAnswers({ configuredMaxmemoryBytes: 2 ** 30 }), true);
  const commands = ["redis-ha cli shop/store -- config set maxmemory 1024mb"];
  expect(findings).toMatchObject([{ level: "warning" }, { level: "hint", advice: { commands } }]);
});

test("missing Secrets are named, and neither tls nor archive passes", () => {
  const tlsSecrets = [{ namespace: "shop", cluster: "store", secret: "store-tls", service: "store-master", data: undefined }];
  const facts = { ...factsOf(EXAMPLE), tlsSecrets, missingArchiveSecrets: ["shop/store-archive"] };
  expect(diagnose(facts, true).findings.map(({ message }) => /Secret (\S+)/.exec(message)?.[1])).toEqual([
    "store-tls",
    "store-archive",
  ]);
  expect(passedItems(facts, true).filter((item) => item === "tls" || item === "archive")).toEqual([]);
});

test("with one group as the argument, the last line counts the hints that are not shown", () => {
  const facts = { ...factsOf(EXAMPLE), hasAlerts: false };
  expect(renderDiagnosis(diagnose(facts, true), facts, PLAIN, true).at(-1)).toContain("3 hints about the installation");
});

test("an unarmed guard gets no advice to remove an annotation that is not set", () => {
  const guard = { state: "settings", connected: 2, peers: 4, pauses: 0 } as const;
  expect(diagnose(withAnswers({ guard }), true).findings).toMatchObject([{ advice: { effect: "wait" } }]);
  const withQuorum = factsOf(EXAMPLE.replace("redis-ha.io/cluster: store", '$&\n        redis-ha.io/quorum: "1"'));
  expect(diagnose(withAnswers({ guard }, withQuorum), true).findings[0]?.mend).toContain('{"redis-ha.io/quorum":null}');
});

test.each<[Partial<PrintedPod>, string]>([
  [{ savesOutsideVolume: "/srv" }, "saves to /srv, and not to its volume at /data"],
  [{ saves: false, appendOnly: false }, "has volumes, but saves nothing"],
])("doctor does not promise that the data outlasts servers with %j", (answers, message) => {
  const facts = factsOf(EXAMPLE);
  const groups = facts.groups.map((one) => ({ ...one, pods: one.pods.map((pod) => ({ ...pod, ...answers })) }));
  const found = diagnose({ ...facts, groups }, true).findings.find((one) => one.message.includes(message));
  expect(found?.advice?.name).toBe("setServerOption");
  expect(passedItems({ ...facts, groups }, true).filter((item) => ["storage", "persistence"].includes(item))).toEqual([]);
});

test("doctor warns of a postStart hook that writes, and says what to do", () => {
  const hook = "lifecycle: { postStart: { exec: { command: [redis-cli, set, ready, yes] } } }";
  const facts = factsOf(EXAMPLE.replace(/^( +)image: .*$/m, `$&\n$1${hook}`));
  expect(diagnose(facts, true).findings).toEqual([
    expect.objectContaining({
      level: "warning",
      message: expect.stringContaining("the postStart hook of container redis writes"),
      mend: expect.stringContaining("through Service store-master"),
    }),
  ]);
});

test("the usual choices of a healthy group are one line and no warning, and --verbose has them all", () => {
  const usual = EXAMPLE.replace(/redis-ha.io\/(archive|tls).*|podManagementPolicy.*/g, "");
  const facts = { ...factsOf(usual), namespaceLabels: new Map([["shop", {}]]) };
  const diagnosis = diagnose(facts, true);
  expect(exitCode(diagnosis.findings, true)).toBe(0);
  const short = renderDiagnosis(diagnosis, facts, PLAIN, false).join("\n");
  expect(short).toMatch(/--verbose has hints on: persistence, archive, tls, security/m);
  expect(short).not.toContain("fix:");
  const verbose = renderDiagnosis(diagnosis, facts, PLAIN, true).join("\n");
  for (const { message } of [...diagnosis.findings, ...diagnosis.passed]) expect(verbose).toContain(message);
  expect(verbose).not.toContain("fix: nothing");
});

test.each([
  ["NodePort", 6379, false, true],
  ["LoadBalancer", 6379, false, true],
  ["NodePort", 6379, true, false],
  ["NodePort", 9121, false, false],
  ["ClusterIP", 6379, false, false],
])("a Service of type %s to port %i, with a password: %s, comes before all else: %s", (type, port, hasPassword, isFirst) => {
  const services = [service("public", { app: "store" }, { type, ports: [{ port }] })];
  const [first] = diagnose({ ...withAnswers({ hasPassword }), services, dnsEndpoints: 0 }).findings;
  expect(first?.message).toContain(isFirst ? `Service public (${type})` : "DNS");
});

test("what several groups share is said once, with each fix", () => {
  const of = (name: string, mend: string) => ({ level: "hint", check: "cpu", message: `shop/${name} is slow`, mend }) as const;
  expect(findingLines([of("a", "x"), of("b", "x"), of("c", "y")], [], PLAIN)).toEqual([
    "hint cpu: each of shop/a, shop/b, shop/c is slow",
    "  fix: x",
    "  fix: y",
  ]);
});

test.each([
  ["Istio", "unconnected", "excludeInboundPorts"],
  ["Linkerd", "unconnected", "skip-inbound-ports"],
  ["Istio ambient", "proxied", "dataplane-mode=none"],
] as const)("guards in %s get a step that fits it", (mesh, state, step) => {
  const { findings } = diagnose(withAnswers({ mesh, guard: { state, connected: 0, peers: 2, pauses: 0 } }), true);
  expect(findings).toMatchObject([{ message: expect.stringContaining(mesh), mend: expect.stringContaining(step) }]);
});

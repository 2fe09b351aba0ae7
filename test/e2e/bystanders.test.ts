/** Workloads that do not use redis-ha do not notice its admission policies and webhooks, the optional ones included. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect } from "vitest";
import { parseAllDocuments } from "yaml";
import { PATH } from "../../kube/paths.ts";
import { HANDLERS_ACCOUNT, LABEL } from "../../model/names.ts";
import { EXAMPLES, PROJECT, SYSTEM } from "../../scripts/driver/k8s.ts";
import { say, waitUntil } from "../../scripts/driver/wait.ts";
import { withNamespace } from "./lib/admission-space.ts";
import { addForeignObjects, foreignPodSpec } from "./lib/foreign-objects.ts";
import { scaleRedisHa } from "./lib/installation.ts";
import { test } from "./lib/scenario.ts";

/** Add a new policy or webhook here, and let `foreignRequests` send each kind of request that it matches. */
const KNOWN = [
  "redis-ha",
  "redis-ha-account",
  "redis-ha-budget-names",
  "redis-ha-chosen-namespaces",
  "redis-ha-dedicated-pods",
  "redis-ha-dedicated-services",
  "redis-ha-dedicated-workloads",
  "redis-ha-evictions",
  "redis-ha-handlers",
  "redis-ha-handlers-objects",
  "redis-ha-in-use",
  "redis-ha-node-agent",
  "redis-ha-pod-security",
  "redis-ha-priority-class",
  "redis-ha-secrets",
  "pods.redis-ha.io",
  "scale.redis-ha.io",
  "services.redis-ha.io",
  "workloads.redis-ha.io",
];
const MANY = 300;
const AS_HANDLERS = `--as=system:serviceaccount:${SYSTEM}:${HANDLERS_ACCOUNT}`;

const objectsIn = (pattern) =>
  globSync(pattern, { cwd: join(PROJECT, "manifests") })
    .flatMap((file) => parseAllDocuments(readFileSync(join(PROJECT, "manifests", file), "utf8")))
    .map((document) => document.toJS());
const isPolicy = (object) => object?.kind?.startsWith("ValidatingAdmissionPolicy");
const OPTIONAL = objectsIn("components/*/*.yaml").filter(isPolicy);
const ALL = [...objectsIn("base/*.yaml"), ...OPTIONAL];
const POLICIES = ALL.filter(({ kind }) => kind === "ValidatingAdmissionPolicy");
const WEBHOOKS = ALL.flatMap(({ webhooks = [] }) => webhooks);

const labels = { app: "shop" };
const workload = { replicas: 0, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: foreignPodSpec } };
const role = { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "view" };
/** The slice comes before any Service, and the RoleBinding before any pod. */
const FOREIGN = [
  ["/apis/discovery.k8s.io/v1", "endpointslices", { addressType: "IPv4", endpoints: [{ addresses: ["10.244.250.1"] }] }],
  ["/apis/rbac.authorization.k8s.io/v1", "rolebindings", { roleRef: role }],
  ["/api/v1", "services", { spec: { clusterIP: "None", selector: labels } }, ["status"]],
  ["/api/v1", "secrets", {}],
  [
    "/api/v1",
    "persistentvolumeclaims",
    { spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } } },
  ],
  ["/apis/networking.k8s.io/v1", "networkpolicies", { spec: { podSelector: {} } }],
  ["/apis/policy/v1", "poddisruptionbudgets", { spec: { maxUnavailable: 1 } }],
  ["/apis/coordination.k8s.io/v1", "leases", {}],
  ["/apis/apps/v1", "deployments", { spec: workload }, ["status", "scale"]],
  ["/apis/apps/v1", "statefulsets", { spec: workload }, ["scale"]],
  ["/api/v1", "pods", { spec: foreignPodSpec }, ["status", "eviction"]],
];

/** Creates, changes and deletes one object of each kind. Returns the requests, as `OPERATION resource`. */
async function foreignRequests({ kube }, namespace, name) {
  const sent = new Set();
  const dryRun = { query: { dryRun: "All" } };
  const annotate = { metadata: { annotations: { "example.org/changed": "yes" } } };
  const changeSubresource = {
    status: (path) => kube.mergePatch(path, annotate),
    scale: (path) => kube.mergePatch(path, { spec: { replicas: 1 } }, dryRun),
    eviction: (path) => kube.create(path, { apiVersion: "policy/v1", kind: "Eviction", metadata: { name } }, dryRun),
  };
  const cluster = ["/apis/admissionregistration.k8s.io/v1", "mutatingwebhookconfigurations", {}];
  for (const kind of [...FOREIGN, cluster]) {
    const [api, resource, fields, subresources = []] = kind;
    const path = kind === cluster ? `${api}/${resource}` : `${api}/namespaces/${namespace}/${resource}`;
    await kube.create(path, { metadata: { name }, ...fields });
    await kube.mergePatch(`${path}/${name}`, annotate);
    for (const subresource of subresources) {
      await changeSubresource[subresource](`${path}/${name}/${subresource}`);
      sent.add(`${subresource === "eviction" ? "CREATE" : "UPDATE"} ${resource}/${subresource}`);
    }
    await kube.remove(`${path}/${name}`);
    for (const operation of ["CREATE", "UPDATE", "DELETE"]) sent.add(`${operation} ${resource}`);
  }
  return sent;
}

const COUNTERS = {
  apiserver_admission_match_condition_evaluation_seconds_count: "conditions",
  apiserver_validating_admission_policy_check_total: "validations",
  apiserver_admission_webhook_admission_duration_seconds_count: "calls",
};

/** How often the API server has evaluated or called each of ours, by `NAME conditions`, `NAME validations` and `NAME calls`. */
async function counts({ kube }) {
  const totals = {};
  for (const line of (await text(await kube.open("/metrics"))).split("\n")) {
    const [, metric, name, value] = /^(\w+)\{.*?\b(?:name|policy)="([^"]+)".*\} (\S+)$/.exec(line) ?? [];
    const key = `${name} ${COUNTERS[metric]}`;
    if (metric in COUNTERS && KNOWN.includes(name)) totals[key] = (totals[key] ?? 0) + Number(value);
  }
  return totals;
}

/** The counts that one run of `foreignRequests` causes. The cluster's own requests count too, so the lowest of three runs is taken. */
async function costOfRequests(k8s, namespace, name) {
  const runs = [];
  for (let run = 0; run < 3; run += 1) {
    const before = await counts(k8s);
    await foreignRequests(k8s, namespace, `${name}-${run}`);
    const after = await counts(k8s);
    runs.push(Object.fromEntries(Object.entries(after).map(([key, count]) => [key, count - (before[key] ?? 0)])));
  }
  return Object.fromEntries(Object.keys(runs[2]).map((key) => [key, Math.min(...runs.map((run) => run[key] ?? 0))]));
}

async function withOptionalPolicies(k8s, work) {
  const input = JSON.stringify({ apiVersion: "v1", kind: "List", items: OPTIONAL });
  await k8s.kubectl(["apply", "-f", "-"], { input });
  try {
    await work();
  } finally {
    await k8s.kubectl(["delete", "-f", "-"], { input });
    // The API server enforces a deleted policy for a moment longer, and would refuse the next test's group.
    const tryGroup = ["apply", "--dry-run=server", "-n", "default", "-f", join(EXAMPLES, "quickstart.yaml")];
    await waitUntil("the end of the optional policies", 30_000, () => k8s.kubectl(tryGroup));
  }
}

test("this file knows each policy and each webhook", () => {
  const names = [...POLICIES.map(({ metadata }) => metadata.name), ...WEBHOOKS.map(({ name }) => name)];
  expect(names.toSorted()).toEqual(KNOWN.toSorted());
  // Kubernetes evaluates a policy once for each parameter, and only an objectSelector comes before that.
  // A policy that must see foreign objects gets only redis-ha's own objects of their namespace as parameters.
  const own = { matchLabels: { [LABEL.managedBy]: "redis-ha" } };
  for (const { metadata, spec } of POLICIES.filter(({ spec }) => spec.paramKind !== undefined)) {
    const { paramRef } = ALL.find((one) => one.spec?.policyName === metadata.name).spec;
    const selector = spec.matchConstraints.objectSelector ?? (paramRef.namespace === undefined && paramRef.selector);
    expect(selector, metadata.name).toEqual(own);
  }
});

test("foreign requests cost no more beside 300 objects, and are admitted while redis-ha is stopped", async ({ k8s }) => {
  await withOptionalPolicies(k8s, async () => {
    await withNamespace(k8s, async (namespace) => {
      const sent = await foreignRequests(k8s, namespace, "first");
      const rules = [
        ...POLICIES.flatMap(({ spec }) => spec.matchConstraints.resourceRules),
        ...WEBHOOKS.flatMap(({ rules }) => rules),
      ];
      const matched = rules.flatMap(({ operations, resources }) =>
        operations.flatMap((one) => resources.map((to) => `${one} ${to}`)),
      );
      // A rule can name operations that a subresource does not have.
      const exists = (request) => !/^CREATE .*\/status$|^UPDATE .*\/eviction$/.test(request);
      expect(matched.filter((request) => exists(request) && !sent.has(request))).toEqual([]);

      await waitUntil("the optional policies", 60_000, async () => {
        await foreignRequests(k8s, namespace, `wait-${Date.now()}`);
        expect(Object.keys(await counts(k8s))).toContain("redis-ha-node-agent conditions");
      });
      const few = await costOfRequests(k8s, namespace, "few");
      await addForeignObjects(k8s, namespace, [0, MANY], () => ({ type: "ExternalName", externalName: "example.org" }));
      const many = await costOfRequests(k8s, namespace, "many");
      say(`few: ${JSON.stringify(few)}\nmany: ${JSON.stringify(many)}`);
      // Work for each object would add at least MANY.
      for (const [key, count] of Object.entries(many)) expect(count - (few[key] ?? 0), key).toBeLessThan(MANY / 3);
      const calls = Object.entries(many).filter(([key, count]) => key.endsWith(" calls") && count > 0);
      expect(calls).toEqual([["scale.redis-ha.io calls", 2]]);

      // The counters do show work for each object: an Eviction with the label of the handlers causes it.
      const evict = (labels, ...flags) =>
        k8s.kubectl([...flags, "create", "--raw", PATH.pods(namespace, "other-0", "eviction"), "-f", "-"], {
          input: JSON.stringify({ apiVersion: "policy/v1", kind: "Eviction", metadata: { name: "other-0", labels } }),
        });
      const ownLabel = { [LABEL.managedBy]: "redis-ha" };
      await expect(evict({}, AS_HANDLERS)).rejects.toThrow("must have the label");
      await expect(evict(ownLabel, AS_HANDLERS)).rejects.toThrow("only pods of groups");
      const key = "redis-ha-evictions conditions";
      const before = (await counts(k8s))[key] ?? 0;
      await evict(ownLabel);
      expect((await counts(k8s))[key] - before).toBeGreaterThanOrEqual(MANY);
      for (const resource of ["pods", "services"])
        await k8s.kube.request({ method: "DELETE", path: `/api/v1/namespaces/${namespace}/${resource}`, timeoutMs: 120_000 });
    });

    try {
      await scaleRedisHa(k8s, 0);
      await withNamespace(k8s, async (namespace) => void (await foreignRequests(k8s, namespace, "stopped")));
    } finally {
      await scaleRedisHa(k8s, 2);
    }
  });
});

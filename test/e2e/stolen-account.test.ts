/**
 * Acts as an attacker who has stolen redis-ha's ServiceAccount tokens and tries to take over the cluster. The API
 * server must refuse the attacks, and still allow what redis-ha needs. The attacker's writes are dry runs, which the
 * API server checks like real requests.
 */
import { expect } from "vitest";
import { givenBack, originalServiceOf } from "../../handlers/act/give-back.ts";
import { ownBinding } from "../../handlers/act/objects/own-bindings.ts";
import { toDns } from "../../handlers/decide/objects/dns-egress.ts";
import { handlersPeers, networkPolicySpec } from "../../handlers/decide/objects/network-policy.ts";
import { serviceSpecs } from "../../handlers/decide/objects/service-specs.ts";
import { PATH } from "../../kube/paths.ts";
import { createTransport } from "../../kube/transport.ts";
import type { Pod, Service } from "../../kube/types.ts";
import { IN_SYNC_GATE, LABEL, LEASE, MANAGED_BY, MARK, REQUEST } from "../../model/names.ts";
import { parseSettings } from "../../model/settings/settings.ts";
import { messageOf } from "../../model/text/error.ts";
import { accessOf, type K8s, SYSTEM } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { test } from "./lib/scenario.ts";

/** The ServiceAccount of the handlers. */
const ACCOUNT = `system:serviceaccount:${SYSTEM}:redis-ha`;
/** The ServiceAccount of the webhook. */
const WEBHOOK = `${ACCOUNT}-webhook`;
/** The configuration of the webhook, as arguments of kubectl. */
const WEBHOOKS = ["mutatingwebhookconfiguration", "redis-ha"];

const TOKEN = `
apiVersion: v1
kind: Secret
type: kubernetes.io/service-account-token
metadata: { name: stolen-redis-ha, annotations: { kubernetes.io/service-account.name: default } }
`;

const PASSWORD = `
apiVersion: v1
kind: Secret
metadata: { name: cache-redis-ha }
stringData: { password: p }
`;

const SERVICE = `
apiVersion: v1
kind: Service
metadata: { name: stolen }
spec: { ports: [{ port: 443 }], externalIPs: [10.96.0.10] }
`;

const OTHER_POD = `
apiVersion: v1
kind: Pod
metadata: { name: other }
spec: { priorityClassName: redis-ha, containers: [{ name: other, image: docker.io/library/redis:7 }] }
`;

/** Runs a kubectl command as a dry run with the rights of `account`. Returns the output or the error message. */
async function as(account: string, k8s: K8s, args: readonly string[], input?: string): Promise<string> {
  const answer = k8s.kubectl([`--as=${account}`, ...args, "--dry-run=server"], input === undefined ? {} : { input });
  return await answer.then(({ stdout }) => stdout, messageOf);
}

/**
 * Sends a merge patch as a dry run with the handlers' account, and returns the response body. kubectl would read the
 * object first, and the account has no right to read most kinds.
 */
async function patchedByHandlers(k8s: K8s, path: string, patch: object): Promise<string> {
  const transport = createTransport(async () => accessOf(k8s.where), "test");
  try {
    const headers = { "impersonate-user": ACCOUNT, "content-type": "application/merge-patch+json" };
    const body = JSON.stringify(patch);
    return (await transport.send({ method: "PATCH", path: `${path}?dryRun=All`, headers, body, timeoutMs: 5000 })).body;
  } finally {
    transport.close();
  }
}

/** Whether the handlers' account may patch this resource in all namespaces: `true` or `false`. */
async function mayPatch(k8s: K8s, resource: string, subresource = ""): Promise<string> {
  const review = {
    apiVersion: "authorization.k8s.io/v1",
    kind: "SubjectAccessReview",
    spec: { user: ACCOUNT, resourceAttributes: { verb: "patch", resource, subresource } },
  };
  const create = ["create", "-f", "-", "-o", "jsonpath={.status.allowed}"];
  return (await k8s.kubectl(create, { input: JSON.stringify(review) })).stdout;
}

const webhookPatch = (path: string, value: unknown): string[] => [
  "patch",
  ...WEBHOOKS,
  "--type=json",
  "-p",
  JSON.stringify([{ op: "replace", path, value }]),
];

test("the ServiceAccounts of redis-ha can change only what redis-ha changes", async ({ k8s, space: { namespace } }) => {
  const create = ["-n", namespace, "create", "-f", "-"];
  await waitUntil("the policy to be in force", 30_000, async () => {
    const refused = "only Secrets of the types Opaque and kubernetes.io/tls";
    // Two admission policies refuse this token, and the API server reports either one.
    expect(await as(ACCOUNT, k8s, create, TOKEN)).toContain("ValidatingAdmissionPolicy");
    expect(await as(ACCOUNT, k8s, create, `${PASSWORD}type: helm.sh/release.v1`)).toContain(refused);
    expect(await as(WEBHOOK, k8s, ["-n", SYSTEM, "create", "-f", "-"], TOKEN)).toContain(refused);
  });
  expect(await as(ACCOUNT, k8s, create, PASSWORD)).toContain("secret/cache-redis-ha created");
  const foreignSecret = PASSWORD.replace("cache-redis-ha", "argocd-cluster");
  expect(await as(ACCOUNT, k8s, create, foreignSecret)).toContain("can write only the Secrets of groups");
  expect(await as(ACCOUNT, k8s, create, SERVICE)).toContain("cannot change the externalIPs of a Service");
  const kubernetes = ["-n", "default", "patch", "service", "kubernetes", "--type=merge", "-p", '{"spec":{"selector":{"a":"b"}}}'];
  expect(await as(ACCOUNT, k8s, kubernetes)).toContain("or the Service of the Kubernetes API");
  await waitUntil("the policy of the PriorityClass", 30_000, async () =>
    expect(await as("admin", k8s, ["--as-group=system:masters", ...create], OTHER_POD)).toContain(
      "only for the pods of redis-ha",
    ),
  );
  const plain = OTHER_POD.replace("priorityClassName: redis-ha, ", "");
  await k8s.kubectl(create, { input: plain });
  expect(await patchedByHandlers(k8s, PATH.pods(namespace, "other", "status"), { metadata: { labels: { a: "b" } } })).toContain(
    "can change only pods of groups",
  );
  expect(await as(WEBHOOK, k8s, create, PASSWORD)).toContain("forbidden");

  const lease = (name: string): Promise<string> =>
    as(
      ACCOUNT,
      k8s,
      ["-n", SYSTEM, "create", "-f", "-"],
      JSON.stringify({ apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata: { name } }),
    );
  expect(await lease("another")).toContain("can create only their own Lease");
  expect(await lease(LEASE)).toContain("already exists");
  const { stdout: held } = await k8s.kubectl(["-n", SYSTEM, "get", "lease", LEASE, "-o", "json"]);
  const withFinalizer = { ...JSON.parse(held), metadata: { name: LEASE, finalizers: ["example.org/stay"] } };
  expect(await as(ACCOUNT, k8s, ["-n", SYSTEM, "create", "-f", "-"], JSON.stringify(withFinalizer))).toContain(
    "cannot change owners or finalizers",
  );

  const everything = [{ apiGroups: ["*"], apiVersions: ["*"], resources: ["*"], operations: ["*"], scope: "*" }];
  const refused = "can change only the caBundle";
  expect(await as(WEBHOOK, k8s, webhookPatch("/webhooks/0/rules", everything))).toContain(refused);
  expect(await as(WEBHOOK, k8s, webhookPatch("/webhooks/0/clientConfig/service/namespace", namespace))).toContain(refused);
  expect(await as(WEBHOOK, k8s, webhookPatch("/webhooks/0/matchConditions", []))).toContain(refused);
  expect(await as(WEBHOOK, k8s, webhookPatch("/webhooks/0/failurePolicy", "Ignore"))).toContain(refused);
  const gone = [{ apiVersion: "v1", kind: "Namespace", name: "gone", uid: "gone" }];
  const owned = JSON.stringify({ metadata: { ownerReferences: gone } });
  expect(await as(WEBHOOK, k8s, ["patch", ...WEBHOOKS, "--type=merge", "-p", owned]), "would be deleted").toContain(refused);
  const { stdout: ca } = await k8s.kubectl(["get", ...WEBHOOKS, "-o", "jsonpath={.webhooks[0].clientConfig.caBundle}"]);
  expect(await as(WEBHOOK, k8s, webhookPatch("/webhooks/1/clientConfig/caBundle", ca))).toContain("redis-ha patched");

  expect([await mayPatch(k8s, "pods"), await mayPatch(k8s, "pods", "status")]).toEqual(["false", "true"]);
});

test("the handlers can get access to Secrets only in a namespace with a pod of a group", async ({
  k8s,
  space: { namespace },
}) => {
  const binding = ownBinding("secrets", SYSTEM);
  const bind = (where: string, changed: object = {}): Promise<string> =>
    as(ACCOUNT, k8s, ["-n", where, "create", "-f", "-"], JSON.stringify({ ...binding, ...changed }));
  for (const where of ["kube-system", SYSTEM, namespace]) {
    const read = k8s.kubectl([`--as=${ACCOUNT}`, "-n", where, "get", "secret", "any"]);
    expect(await read.catch(messageOf)).toContain('cannot get resource "secrets"');
    await waitUntil("the policies", 30_000, async () => expect(await bind(where)).toContain("ValidatingAdmissionPolicy"));
  }
  const ofClaims = ownBinding("claims", SYSTEM);
  expect(await bind(namespace, ofClaims)).toContain("ValidatingAdmissionPolicy");
  const claim = {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name: "any-1-redis-ha", labels: { [LABEL.cluster]: "any", [LABEL.managedBy]: MANAGED_BY } },
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
  };
  const create = ["-n", namespace, "create", "-f", "-"];
  expect(await as(ACCOUNT, k8s, create, JSON.stringify(claim))).toContain('cannot create resource "persistentvolumeclaims"');
  // A restore from a backup creates the claims of a group before its pods.
  await k8s.kubectl([...create, "--dry-run=server"], { input: JSON.stringify(claim) });
  expect(await bind(namespace, { metadata: { name: "unlabelled" } })).toContain("only their own objects");
  await k8s.kubectl(["-n", namespace, "create", "rolebinding", "of-a-user", "--clusterrole=view", "--user=a"]);

  await k8s.kubectl(["-n", namespace, "create", "-f", "-"], { input: OTHER_POD.replace("priorityClassName: redis-ha, ", "") });
  await k8s.kubectl(["-n", namespace, "label", "pod", "other", "redis-ha.io/instance=i"]);
  await waitUntil("the binding to be allowed", 30_000, async () =>
    expect(await bind(namespace)).toContain("created (server dry run)"),
  );
  expect(await bind(namespace, ofClaims)).toContain("created (server dry run)");
  for (const changed of [
    { subjects: [{ kind: "User", name: "thief" }] },
    { roleRef: { ...binding.roleRef, name: "redis-ha-groups" } },
  ])
    expect(await bind(namespace, changed)).toContain("only the role redis-ha-secrets");
  expect(await bind(namespace, { metadata: { ...binding.metadata, name: "another" } })).toContain("must have the name");
});

test("the handlers cannot redirect or isolate other applications", async ({ k8s, space: { namespace } }) => {
  await k8s.kubectl(["-n", namespace, "create", "service", "clusterip", "other", "--tcp=443"]);
  const patch = (body: object): Promise<string> =>
    as(ACCOUNT, k8s, ["-n", namespace, "patch", "service", "other", "--type=merge", "-p", JSON.stringify(body)]);
  const [redirect, consent] = [
    { spec: { selector: { app: "thief" } } },
    { metadata: { annotations: { "redis-ha.io/cluster": "a" } } },
  ];
  for (const body of [redirect, consent]) expect(await patch(body)).toContain("only Services that name a group");
  expect(await patch(givenBack({}, { selector: { app: "other" }, publishNotReady: false })), "repeated").toContain(
    "other patched",
  );
  await k8s.kube.mergePatch(PATH.services(namespace, "other"), consent);
  expect(await patch(redirect)).toContain("other patched");

  const policy = { apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy", metadata: ownBinding("secrets", SYSTEM).metadata };
  const create = (spec: object): Promise<string> =>
    as(ACCOUNT, k8s, ["-n", namespace, "create", "-f", "-"], JSON.stringify({ ...policy, spec }));
  expect(await create({ podSelector: {} })).toContain("can select only pods of groups");
  const podSelector = { matchLabels: { [LABEL.cluster]: "probe" } };
  for (const egress of [{ policyTypes: ["Egress"] }, { egress: [{}] }, { policyTypes: ["Ingress"], egress: [{}] }])
    expect(await create({ podSelector, ...egress })).toContain("can have only rules for ingress");
  const metadata = { ...policy.metadata, name: "probe-redis-ha-plain" };
  const openEgress = (matchLabels: object): Promise<string> => {
    const egress = [{ to: [{ podSelector: { matchLabels } }], ports: [{ port: 6379 }] }];
    const spec = { podSelector: { matchLabels: { app: "any" } }, policyTypes: ["Egress"], egress };
    return as(ACCOUNT, k8s, ["-n", namespace, "create", "-f", "-"], JSON.stringify({ ...policy, metadata, spec }));
  };
  expect(await openEgress({ app: "database" })).toContain("egress only to the pods of a group");
  expect(await openEgress(podSelector.matchLabels)).toContain("created (server dry run)");
  const withEgress = (egress: readonly object[]): Promise<string> => {
    const members = { ...policy, metadata: { ...policy.metadata, name: "probe-redis-ha-members" } };
    const spec = { podSelector, policyTypes: ["Egress"], egress };
    return as(ACCOUNT, k8s, ["-n", namespace, "create", "-f", "-"], JSON.stringify({ ...members, spec }));
  };
  expect(await withEgress(toDns(["10.96.0.10", "fd00:10:96::a"]))).toContain("created (server dry run)");
  for (const [cidr, port] of [
    ["10.96.0.10/32", { port: 80 }],
    ["10.96.0.10/32", { port: 53, endPort: 80 }],
    ["10.96.0.10/32", { protocol: "TCP" }],
    ["10.0.0.0/8", { port: 53 }],
    ["192.0.2.53/32", { port: 53 }],
  ] as const)
    expect(await withEgress([{ to: [{ ipBlock: { cidr } }], ports: [port] }]), cidr).toContain("can have only rules for ingress");
  const { settings } = parseSettings(consent.metadata.annotations);
  for (const networkPolicy of ["none", "namespace"] as const)
    expect(await create(networkPolicySpec({ ...settings, networkPolicy }, handlersPeers(SYSTEM, "shop"), false))).toContain(
      "created (server dry run)",
    );
});

const OWN = { [LABEL.managedBy]: MANAGED_BY };
const OWNER = { apiVersion: "v1", kind: "Namespace", name: "gone", uid: "gone" };
/** Metadata that redis-ha must not write on any object. */
const FOREIGN = [{ finalizers: ["example.org/keep"] }, { ownerReferences: [OWNER] }];
const TRUSTED_SECRET = [
  { labels: { ...OWN, owner: "helm" } },
  { labels: { ...OWN, "argocd.argoproj.io/secret-type": "cluster" } },
];
const OPENS_SERVICE = Object.entries({
  "external-dns.alpha.kubernetes.io/hostname": "shop.example.org",
  "service.beta.kubernetes.io/aws-load-balancer-scheme": "internet-facing",
  "service.beta.kubernetes.io/azure-load-balancer-internal": "false",
  "tailscale.com/expose": "true",
  "service.cilium.io/global": "true",
}).map(([key, value]) => ({ annotations: { [key]: value } }));
/** What policy engines add to every object. */
const OF_A_PLATFORM = {
  labels: { ...OWN, team: "b", owner: "shop" },
  annotations: {
    "service.kubernetes.io/topology-mode": "Auto",
    "service.beta.kubernetes.io/azure-load-balancer-internal": "true",
  },
};
const NOT_ITS_METADATA = /cannot (write these labels or annotations|change owners or finalizers)/;

test("the webhook can write only its own Secret, and no metadata that other programs would trust", async ({ k8s }) => {
  const name = "redis-ha-webhook-tls";
  const create = (metadata: object): Promise<string> =>
    as(WEBHOOK, k8s, ["-n", SYSTEM, "create", "-f", "-"], JSON.stringify({ apiVersion: "v1", kind: "Secret", metadata }));
  const patch = (target: readonly string[], body: object): Promise<string> =>
    as(WEBHOOK, k8s, ["-n", SYSTEM, "patch", ...target, "--type=merge", "-p", JSON.stringify(body)]);
  for (const metadata of [{ name: "sh.helm.release.v1.redis-ha.v9" }, { generateName: name }])
    expect(await create(metadata)).toContain("can write only the Secret of its certificates");
  // The API server checks the policies before it detects the existing Secret. So "already exists" means "allowed".
  expect(await create({ name, labels: OWN })).toContain("already exists");
  for (const metadata of [...FOREIGN, ...TRUSTED_SECRET, { labels: { [LABEL.managedBy]: "Helm" } }]) {
    expect(await create({ name, ...metadata })).toMatch(NOT_ITS_METADATA);
    expect(await patch(["secret", name], { metadata })).toMatch(NOT_ITS_METADATA);
    expect(await patch(WEBHOOKS, { metadata })).toContain("can change only the caBundle");
  }
  expect(await patch(["secret", name], { metadata: OF_A_PLATFORM })).toContain(`${name} patched`);
});

test("the handlers can write the keys of a platform on each kind, but none that opens a Service", async ({
  k8s,
  space: { namespace },
}) => {
  const name = "probe-redis-ha";
  const selector = { matchLabels: { [LABEL.cluster]: "probe" } };
  const service = { apiVersion: "v1", kind: "Service", spec: serviceSpecs("probe", 6379).master.spec };
  const policy = { apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy", spec: { podSelector: selector } };
  const budget = { apiVersion: "policy/v1", kind: "PodDisruptionBudget", spec: { selector } };
  const binding = ownBinding("secrets", SYSTEM);
  const names = new Map<object, string>([
    [service, "probe-master"],
    [binding, binding.metadata.name],
  ]);
  const create = (object: object, more: object = {}): Promise<string> =>
    as(
      ACCOUNT,
      k8s,
      ["-n", namespace, "create", "-f", "-"],
      JSON.stringify({ ...object, metadata: { name: names.get(object) ?? name, labels: OWN, ...more } }),
    );
  await k8s.kubectl(["-n", namespace, "create", "-f", "-"], { input: OTHER_POD.replace("priorityClassName: redis-ha, ", "") });
  await k8s.kubectl(["-n", namespace, "label", "pod", "other", `${LABEL.instance}=i`, "team=a"]);

  for (const object of [{ apiVersion: "v1", kind: "Secret" }, service, policy, budget, binding]) {
    await waitUntil(`a ${object.kind} to be allowed`, 30_000, async () =>
      expect(await create(object)).toContain("created (server"),
    );
    for (const more of FOREIGN) expect(await create(object, more), object.kind).toMatch(NOT_ITS_METADATA);
    expect(await create(object, OF_A_PLATFORM), object.kind).toContain("created (server");
  }
  for (const more of TRUSTED_SECRET) expect(await create({ apiVersion: "v1", kind: "Secret" }, more)).toMatch(NOT_ITS_METADATA);
  for (const more of OPENS_SERVICE) expect(await create(service, more), JSON.stringify(more)).toMatch(NOT_ITS_METADATA);
  expect(await create(service, { labels: { [LABEL.managedBy]: "Helm" } })).toMatch(NOT_ITS_METADATA);
  const ownerReferences = [{ ...OWNER, kind: "Service" }];
  for (const object of [policy, budget]) expect(await create(object, { ownerReferences })).toContain("created (server");
  const ofGke = (value: string) => create(service, { annotations: { "cloud.google.com/neg": value } });
  expect(await ofGke('{"ingress":true}')).toContain("created (server");
  expect(await ofGke('{"exposed_ports":{"6379":{}}}')).toMatch(NOT_ITS_METADATA);

  const metadata = { name, labels: { ...OWN, team: "a" } };
  for (const object of [service, policy, budget])
    await k8s.kubectl(["-n", namespace, "create", "-f", "-"], { input: JSON.stringify({ ...object, metadata }) });
  const patch = (path: string, changed: object): Promise<string> => patchedByHandlers(k8s, path, { metadata: changed });
  const [ofPod, ofService] = [PATH.pods(namespace, "other", "status"), PATH.services(namespace, name)];
  // Skip ownerReferences for the pod: the API server ignores that field in a change of pods/status.
  const changes = [...FOREIGN, { annotations: { "redis-ha.io/auth": "none" } }];
  for (const path of [ofPod, ofService, PATH.networkPolicies(namespace, name), PATH.podDisruptionBudgets(namespace, name)])
    for (const changed of changes.filter((one) => path !== ofPod || !("ownerReferences" in one)))
      expect(await patch(path, changed), path).toMatch(NOT_ITS_METADATA);
  expect(await patch(ofPod, { labels: { [LABEL.cluster]: "probe" } })).toMatch(NOT_ITS_METADATA);

  for (const changed of OPENS_SERVICE) expect(await patch(ofService, changed)).toMatch(NOT_ITS_METADATA);
  expect(await patch(ofService, OF_A_PLATFORM)).toContain('"kind":"Service","apiVersion"');

  const ones = (...keys: string[]) => Object.fromEntries(keys.map((key) => [key, "1"]));
  const onPod = ones(MARK.sentinelSlot, MARK.groupRuns, "controller.kubernetes.io/pod-deletion-cost");
  expect(await patch(ofPod, { labels: ones(LABEL.role), annotations: onPod })).toContain('"kind":"Pod"');
  const onService = {
    ...ones(...Object.values(MARK).filter((key) => key !== MARK.groupRuns), ...Object.values(REQUEST)),
    [MARK.originalSelector]: JSON.stringify(service.spec.selector),
  };
  expect(await patch(ofService, { labels: ones(LABEL.cluster), annotations: onService })).toContain(
    '"kind":"Service","apiVersion"',
  );

  await k8s.kubectl(["annotate", "namespace", namespace, "redis-ha.io/allowed-keys=cost-center, tailscale.com/expose"]);
  const exposed = { annotations: { "tailscale.com/expose": "true", "service.cilium.io/global": "true" } };
  const command = await waitUntil("the refusal to name only the other key", 30_000, async () => {
    const refusal = await create(service, exposed);
    expect(refusal).toContain("annotations: service.cilium.io/global.");
    return /run: kubectl (.*)/.exec(refusal)?.[1] ?? "";
  });
  await k8s.kubectl(command.split(" "));
  await waitUntil("the keys of the namespace to be allowed", 30_000, async () =>
    expect(await create(service, exposed)).toContain("created (server"),
  );
});

test("the handlers can change only their own condition in the status of a pod", async ({ k8s, space: { namespace } }) => {
  const path = PATH.pods(namespace, "waiting", "status");
  // The scheduling gate keeps the scheduler and the kubelet from changing the status during the test.
  const { status: before } = await k8s.kube.create<Pod>(PATH.pods(namespace), {
    metadata: { name: "waiting", labels: { [LABEL.instance]: "i" } },
    spec: { schedulingGates: [{ name: "example.org/wait" }], containers: [{ name: "a", image: "docker.io/library/redis:7" }] },
  });
  await k8s.kube.mergePatch(path, { status: { message: "of the kubelet" } });
  const adding = (type: string) => ({ conditions: [...(before?.conditions ?? []), { type, status: "True" }] });
  const resources = { allocatedResources: { cpu: "999" }, resources: { requests: { cpu: "999" } } };

  expect(await patchedByHandlers(k8s, path, { status: adding(IN_SYNC_GATE) })).toContain('"kind":"Pod"');
  for (const status of [
    { containerStatuses: [{ name: "a", ...resources }] },
    { phase: "Failed" },
    { podIP: "192.0.2.1", podIPs: [{ ip: "192.0.2.1" }] },
    { nominatedNodeName: "control-plane" },
    { message: null },
    { conditions: null },
    adding("Ready"),
    adding("DisruptionTarget"),
  ])
    expect(await patchedByHandlers(k8s, path, { status }), JSON.stringify(status)).toContain("can change only the condition");
});

test("a new Service of the handlers leads only to pods of groups, inside the cluster", async ({ k8s, space: { namespace } }) => {
  const create = (spec: object, metadata: object = { name: "new-master" }): Promise<string> =>
    as(
      ACCOUNT,
      k8s,
      ["-n", namespace, "create", "-f", "-"],
      JSON.stringify({ apiVersion: "v1", kind: "Service", metadata, spec }),
    );
  const specs = serviceSpecs("probe", 6379);
  for (const { spec, name } of Object.values(specs)) expect(await create(spec, { name })).toContain("created (server dry run)");
  expect(await create(specs.master.spec, { name: "database" })).toContain("only the Services of a group");
  expect(await create({ ...specs.master.spec, loadBalancerIP: "192.0.2.1" })).toContain("or the loadBalancerIP");
  const forged = { name: "new-master", annotations: { [MARK.originalSelector]: '{"app":"database"}' } };
  expect(await create(specs.master.spec, forged)).toContain("can record only the present selector");
  for (const changed of [
    { selector: { app: "database" } },
    { selector: undefined },
    { type: "LoadBalancer" },
    { type: "ExternalName", externalName: "example.org" },
  ])
    expect(await create({ ...specs.master.spec, ...changed })).toContain(
      "must have the type ClusterIP and select pods of a group",
    );
});

test("the handlers cannot expose other pods in several steps, but can give a Service back", async ({
  k8s,
  space: { namespace },
}) => {
  const { name, spec } = serviceSpecs("probe", 6379).master;
  const path = PATH.services(namespace, name);
  const attempt = (patch: object): Promise<string> => patchedByHandlers(k8s, path, patch);
  /** Checks that the handlers may make this change, and makes it. */
  const change = async (patch: object): Promise<Service> => {
    expect(await attempt(patch)).toContain('"kind":"Service","apiVersion"');
    return await k8s.kube.mergePatch<Service>(path, patch);
  };
  const selecting = (selector: object, more: object = {}) => ({
    spec: { selector: { [LABEL.cluster]: null, [LABEL.instance]: null, app: null, tier: null, ...selector }, ...more },
  });
  const recording = (text: string | null) => ({ metadata: { annotations: { [MARK.originalSelector]: text } } });
  const [database, workload] = [{ app: "database" }, { tier: "a", app: "cache" }];
  const [notExposed, notRecorded] = [
    "An exposed Service can select only pods of a group",
    "can record only the present selector",
  ];
  const exposed = { type: "LoadBalancer" };
  await k8s.kube.create(PATH.services(namespace), { metadata: { name, labels: { ...OWN, [LABEL.cluster]: "probe" } }, spec });

  expect(await attempt(selecting(database, exposed))).toContain(notExposed);
  for (const more of [
    { type: "ExternalName", externalName: "example.org" },
    { ...exposed, loadBalancerIP: "192.0.2.1" },
  ])
    expect(await attempt({ spec: more })).toContain("cannot set the externalName or the loadBalancerIP");
  const ports = Array.from({ length: 101 }, (_, at) => ({ name: `p${at}`, port: at + 1 }));
  expect(await attempt({ spec: { ports } })).toContain("more than 100 ports");
  await change({ spec: exposed });
  for (const selector of [database, {}]) expect(await attempt(selecting(selector))).toContain(notExposed);
  expect(await attempt(recording(JSON.stringify(database)))).toContain(notRecorded);
  const own = await k8s.kube.mergePatch<Service>(path, {
    metadata: { annotations: { "service.beta.kubernetes.io/load-balancer-source-ranges": "192.0.2.0/24" } },
    spec: { loadBalancerSourceRanges: ["192.0.2.0/24"], loadBalancerIP: "192.0.2.1", externalIPs: ["192.0.2.2"] },
  });
  const stillExternal = selecting(database, { type: "ClusterIP", loadBalancerSourceRanges: null });
  expect(await attempt({ ...stillExternal, metadata: { annotations: null } })).toContain(notExposed);
  expect((await change(givenBack(own, originalServiceOf(own), workload))).spec?.type).toBe("ClusterIP");
  expect(await attempt({ spec: exposed })).toContain(notExposed);

  for (const forged of ['{"app":"cache"}', '{"app":"cache","tier":"a""app":"database"}', "{}"])
    expect(await attempt(recording(forged))).toContain(notRecorded);
  const long = Object.fromEntries(Array.from({ length: 65 }, (_, at) => [`k${at}`, "v"]));
  await k8s.kube.mergePatch(path, selecting(long));
  expect(await attempt(recording(JSON.stringify(long))), "the policy loops over at most 64 labels").toContain(notRecorded);
  await k8s.kube.jsonPatch(path, [{ op: "replace", path: "/spec/selector", value: workload }]);
  await change(recording(JSON.stringify(workload)));
  await change(selecting(spec.selector));
  for (const more of [exposed, { ports: [{ port: 22 }] }]) expect(await attempt({ spec: more })).toContain(notRecorded);

  // The Service now looks like a user's Service that redis-ha has taken over. The user makes it a LoadBalancer.
  const taken = await k8s.kube.mergePatch<Service>(path, { spec: exposed });
  for (const patch of [selecting(database), selecting({ app: "cache" }), selecting(workload, { ports: [{ port: 22 }] })])
    expect(await attempt({ ...recording(null), ...patch })).toContain(notExposed);
  expect((await change(givenBack(taken, originalServiceOf(taken)))).spec).toMatchObject({ ...exposed, selector: workload });
});

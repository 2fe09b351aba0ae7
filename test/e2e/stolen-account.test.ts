/**
 * Sends requests with which a thief of redis-ha's ServiceAccounts could take over the cluster. The API server must
 * refuse them, and still allow what redis-ha needs. The requests are dry runs, which pass the same checks.
 */
import { expect } from "vitest";
import { givenBack } from "../../handlers/act/give-back.ts";
import { networkPolicySpec } from "../../handlers/owned/network-policy.ts";
import { secretsBinding } from "../../handlers/owned/secret-rights.ts";
import { PATH } from "../../kube/paths.ts";
import { createTransport } from "../../kube/transport.ts";
import { parseSettings } from "../../model/settings.ts";
import { accessOf, type K8s, SYSTEM } from "./lib/k8s.ts";
import { test } from "./lib/scenario.ts";
import { messageOf, waitUntil } from "./lib/wait.ts";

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

/** The answer to one dry run with the rights of the account. */
async function as(account: string, k8s: K8s, args: readonly string[], input?: string): Promise<string> {
  const answer = k8s.kubectl([`--as=${account}`, ...args, "--dry-run=server"], input === undefined ? {} : { input });
  return await answer.then(({ stdout }) => stdout, messageOf);
}

/**
 * The answer when the handlers' account labels a pod. Not with kubectl, which would first read the pod's status: the
 * account has no right to do that.
 */
async function labelledByHandlers(k8s: K8s, namespace: string, pod: string): Promise<string> {
  const transport = createTransport(async () => accessOf(k8s.where), "test");
  try {
    const headers = { "impersonate-user": ACCOUNT, "content-type": "application/merge-patch+json" };
    const path = `${PATH.pods(namespace, pod)}/status?dryRun=All`;
    const answer = await transport.send({
      method: "PATCH",
      path,
      headers,
      body: '{"metadata":{"labels":{"a":"b"}}}',
      timeoutMs: 5000,
    });
    return answer.body;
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
    expect(await as(ACCOUNT, k8s, create, TOKEN)).toContain(refused);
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
  expect(await labelledByHandlers(k8s, namespace, "other")).toContain("can change only pods of groups");
  expect(await as(WEBHOOK, k8s, create, PASSWORD)).toContain("forbidden");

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
  const binding = secretsBinding(SYSTEM);
  const bind = (where: string, changed: object = {}): Promise<string> =>
    as(ACCOUNT, k8s, ["-n", where, "create", "-f", "-"], JSON.stringify({ ...binding, ...changed }));
  for (const where of ["kube-system", SYSTEM, namespace]) {
    const read = k8s.kubectl([`--as=${ACCOUNT}`, "-n", where, "get", "secret", "any"]);
    expect(await read.catch(messageOf)).toContain('cannot get resource "secrets"');
    await waitUntil("the policies", 30_000, async () => expect(await bind(where)).toContain("ValidatingAdmissionPolicy"));
  }
  expect(await bind(namespace, { metadata: { name: "unlabelled" } })).toContain("only their own objects");
  await k8s.kubectl(["-n", namespace, "create", "rolebinding", "of-a-user", "--clusterrole=view", "--user=a"]);

  await k8s.kubectl(["-n", namespace, "create", "-f", "-"], { input: OTHER_POD.replace("priorityClassName: redis-ha, ", "") });
  await k8s.kubectl(["-n", namespace, "label", "pod", "other", "redis-ha.io/instance=i"]);
  await waitUntil("the binding to be allowed", 30_000, async () =>
    expect(await bind(namespace)).toContain("created (server dry run)"),
  );
  for (const changed of [
    { subjects: [{ kind: "User", name: "thief" }] },
    { roleRef: { ...binding.roleRef, name: "redis-ha-groups" } },
  ])
    expect(await bind(namespace, changed)).toContain("only the role redis-ha-secrets");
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

  const policy = { apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy", metadata: secretsBinding(SYSTEM).metadata };
  const create = (spec: object): Promise<string> =>
    as(ACCOUNT, k8s, ["-n", namespace, "create", "-f", "-"], JSON.stringify({ ...policy, spec }));
  expect(await create({ podSelector: {} })).toContain("can select only pods of groups");
  const { settings } = parseSettings(consent.metadata.annotations);
  for (const networkPolicy of ["none", "namespace"] as const)
    expect(await create(networkPolicySpec({ ...settings, networkPolicy }, SYSTEM, false))).toContain("created (server dry run)");
});

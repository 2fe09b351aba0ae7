/**
 * Tests the settings for multi-tenant clusters (docs/security.md). An administrator chooses a namespace by granting
 * redis-ha rights there. Groups work only in chosen namespaces that enforce Pod Security. The API server does not call
 * the webhook for other namespaces.
 */
import { join } from "node:path";
import { expect } from "vitest";
import { parseAllDocuments } from "yaml";
import { manifests } from "../../cli/install/manifests.ts";
import { ownBinding } from "../../handlers/act/objects/own-bindings.ts";
import { PATH } from "../../kube/paths.ts";
import type { CoreEvent, KubeObject } from "../../kube/types.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { ANNOTATION, LABEL, MARK, POD_SECURITY } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { messageOf } from "../../model/text/error.ts";
import { WHOLE_MS } from "../../scripts/driver/group.ts";
import { EXAMPLES, type K8s, PROJECT, SYSTEM } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { comparable } from "../../scripts/manifests/comparable.ts";
import { follow } from "../advice/follow.ts";
import { type CommandLine, commandLine } from "./lib/cli.ts";
import { ownCluster } from "./lib/clusters.ts";
import { dedicate } from "./lib/dedicated.ts";
import { inOtherNamespace } from "./lib/namespace.ts";
import { annotatedQuickstart } from "./lib/quickstart.ts";
import { test } from "./lib/scenario.ts";
import { makeDayAuthority, makeTlsSecret, TLS_SECRET } from "./lib/tls.ts";
import { createProbes, podWith, tryCreate, untilInjected, untilReached, untilRefused } from "./lib/webhook-reach.ts";

const [CHOSEN, WITH_POD_SECURITY] = ["redis-ha-chosen-namespaces", "redis-ha-pod-security"];

async function install(cli: CommandLine, ...flags: string[]): Promise<string> {
  const { code, stdout, stderr } = await cli.run("install", ...flags);
  expect(code, stderr).toBe(0);
  return stdout;
}

/** Restores the default installation, and waits until it is in force for the next test. */
async function restore(k8s: K8s, cli: CommandLine): Promise<void> {
  await install(cli, "--all-namespaces", "--no-require-pod-security", "--no-only-named-secrets");
  await inOtherNamespace(k8s, async (namespace) => await untilInjected(k8s, namespace));
}

/**
 * Grants the handlers only `patch pods/status`. This right alone makes the namespace count as chosen. So pods are
 * injected, while the handlers still lack their other rights.
 */
async function grantInPart(k8s: K8s, namespace: string): Promise<void> {
  await k8s.kubectl(["-n", namespace, "create", "role", "part", "--verb=patch", "--resource=pods/status"]);
  await k8s.kubectl(["-n", namespace, "create", "rolebinding", "part", "--role=part", `--serviceaccount=${SYSTEM}:redis-ha`]);
  await untilInjected(k8s, namespace);
}

/** Waits for the Event RightsMissing, and returns its message. */
async function missingRight(k8s: K8s, namespace: string): Promise<string> {
  return await waitUntil(`the Event ${REASON.RightsMissing}`, WHOLE_MS, async () => {
    const query = { fieldSelector: `reason=${REASON.RightsMissing}` };
    const { items } = await k8s.kube.list<CoreEvent>(PATH.events(namespace), { query });
    expect(items).not.toEqual([]);
    return items[0]?.message ?? "";
  });
}

test("with --only-namespaces a group without all rights gets no master, until the command in the Event grants them", {
  timeout: 360_000,
}, async ({ k8s, space }) => {
  const cli = commandLine(ownCluster());
  const doctor = async (): Promise<string> => (await cli.run("doctor", "--verbose", "-n", space.namespace)).stdout;
  expect(await doctor()).toContain("can read Secrets in each namespace that gets a group");
  try {
    await follow(ADVICE.limitNamespaces(), doctor, { words: { NAMES: space.namespace } });
    expect(await install(cli), "an upgrade").toContain("stays limited");
    await untilInjected(k8s, space.namespace);
    await k8s.kubectl(["-n", space.namespace, "apply", "-f", join(EXAMPLES, "quickstart.yaml")]);
    await waitUntil("a whole group", WHOLE_MS, async () => await space.group().whole({ replicas: 2, sentinels: 3 }));
    expect(await doctor()).toContain(`security: namespace ${space.namespace} has a group, but no label`);
    await k8s.kubectl(["label", "namespace", space.namespace, `${POD_SECURITY.label}=baseline`]);
    expect(await doctor()).not.toMatch(/rights:|security:/);
    const inSpace = (...words: string[]) => k8s.kubectl(["-n", space.namespace, ...words]);
    expect((await inSpace("scale", "deployment", "cache", "--replicas=2", "--dry-run=server")).stderr, "it is checked").toMatch(
      /^Warning: spec.replicas: from 3 to 2: [^\n]*\n$/,
    );
    // Only the default installation takes over a Service that does not name the group.
    await inSpace("create", "service", "clusterip", "cache", "--tcp=6379");
    const metadata = { labels: { [LABEL.cluster]: "cache" }, annotations: { [MARK.originalSelector]: '{"app":"cache"}' } };
    const takeOver = ["patch", "service", "cache", "-p", JSON.stringify({ metadata })];
    await expect(inSpace(`--as=system:serviceaccount:${SYSTEM}:redis-ha`, ...takeOver)).rejects.toThrow("that name a group");
    // It is also the only one that lets other programs add their keys to a write of the handlers.
    const addLabel = [`--as=system:serviceaccount:${SYSTEM}:redis-ha`, "label", "service", "cache-master", "team=shop"];
    await expect(inSpace(...addLabel)).rejects.toThrow("redis-ha.io/allowed-keys=team");
    await inOtherNamespace(k8s, async (namespace) => {
      await grantInPart(k8s, namespace);
      await k8s.kubectl(["-n", namespace, "apply", "-f", join(EXAMPLES, "quickstart.yaml")]);
      await follow(ADVICE.grantNamespace(namespace, SYSTEM), await missingRight(k8s, namespace));
      await waitUntil("all pods to be Ready", WHOLE_MS, async () => {
        const { stdout } = await k8s.kubectl([
          "-n",
          namespace,
          "get",
          "deployment",
          "cache",
          "-o",
          "jsonpath={.status.readyReplicas}",
        ]);
        expect(stdout).toBe("3");
      });
    });
    await install(cli, "--require-pod-security");
    await follow(ADVICE.dedicateNamespace(space.namespace), doctor);
    expect(await doctor()).not.toContain("security:");
  } finally {
    await restore(k8s, cli);
  }
});

test("with --only-named-secrets the handlers read only the Secrets that the command in the Event grants", async ({
  k8s,
  space: { namespace, apply },
}) => {
  const cli = commandLine(ownCluster());
  const account = `${SYSTEM}:redis-ha`;
  const asHandlers = (...words: string[]): Promise<string> =>
    k8s.kubectl([`--as=system:serviceaccount:${account}`, "-n", namespace, ...words]).then(({ stdout }) => stdout, messageOf);
  const refused = 'cannot get resource "secrets"';
  for (const name of ["release", "own"])
    await k8s.kube.create(PATH.secrets(namespace), { metadata: { name }, stringData: { password: "p" } });
  await makeTlsSecret(k8s, namespace, await makeDayAuthority());
  // Simulate a RoleBinding from the time before --only-named-secrets. It lets the handlers read all Secrets.
  await k8s.kube.create(PATH.roleBindings(namespace), { ...ownBinding("secrets", SYSTEM), metadata: { name: "earlier" } });
  await waitUntil("all Secrets", 10_000, async () => expect(await asHandlers("get", "secret", "release")).toContain("Opaque"));
  try {
    await install(cli, "--only-named-secrets");
    expect(await install(cli), "an upgrade").toContain("only Secrets that you grant by name");
    expect((await cli.run("doctor", "--verbose", "-n", namespace)).stdout).not.toContain("can read Secrets");

    // Also check that a group's pods can start under the stricter policies of a dedicated namespace (docs/security.md).
    await dedicate(k8s, namespace, ["own", TLS_SECRET]);
    const more = [`${ANNOTATION.tls}: secret:${TLS_SECRET}`, `${ANNOTATION.users}: separate`];
    await apply({ yaml: annotatedQuickstart(ANNOTATION.auth, ["secret:own/password", ...more].join("\n        ")) });
    const message = await missingRight(k8s, namespace);
    const resourceNames = ["cache-redis-ha", "cache-redis-ha-key", "cache-redis-ha-system", "own", TLS_SECRET];
    const role = { name: /--role=(\S+)/.exec(message)?.[1] ?? "", verbs: "get", resources: "secrets", resourceNames } as const;
    await follow(ADVICE.grantSecrets(namespace, role, account), message);
    await k8s.kubectl(["-n", namespace, "rollout", "status", "deployment/cache", `--timeout=${WHOLE_MS / 1000}s`]);

    for (const name of ["own", TLS_SECRET, "cache-redis-ha-system"])
      expect(await asHandlers("get", "secret", name, "-o", "name")).toBe(`secret/${name}\n`);
    expect(await asHandlers("get", "secret", "release")).toContain(refused);
    // The handlers must not be able to widen their own rights. The long error for the RoleBinding is truncated and
    // loses "is forbidden". So the pattern also accepts "Verbs:", from the list of missing rights at the error's end.
    for (const words of [
      ["create", "role", "wider", "--verb=get", "--resource=secrets"],
      ["create", "rolebinding", "wider", "--clusterrole=admin", `--serviceaccount=${account}`],
      ["patch", "clusterrole", "redis-ha-secrets", "-p", "{}"],
    ])
      expect(await asHandlers(...words), words.join(" ")).toMatch(/is forbidden|Verbs:/);
  } finally {
    await restore(k8s, cli);
  }
});

/**
 * Checks that the webhook's service account cannot extend the webhook to more namespaces. The account can neither
 * remove the restrictions, nor give a namespace the required label or RoleBinding.
 */
async function expectRulesProtected(k8s: K8s, namespace: string): Promise<void> {
  const attempt = (...words: string[]): Promise<string> =>
    k8s.kubectl([`--as=system:serviceaccount:${SYSTEM}:redis-ha-webhook`, ...words, "--dry-run=server"]).then(String, messageOf);
  for (const path of ["/webhooks/0/matchConditions/2", "/webhooks/0/namespaceSelector/matchExpressions/2"]) {
    const remove = JSON.stringify([{ op: "remove", path }]);
    expect(await attempt("patch", "mutatingwebhookconfiguration", "redis-ha", "--type=json", "-p", remove)).toContain(
      "can change only the caBundle",
    );
  }
  for (const words of [
    ["delete", "mutatingwebhookconfiguration", "redis-ha"],
    ["delete", "validatingadmissionpolicy", CHOSEN],
    ["delete", "validatingadmissionpolicybinding", WITH_POD_SECURITY],
    ["label", "namespace", namespace, `${POD_SECURITY.label}=privileged`, "--overwrite"],
    ["-n", namespace, "create", "rolebinding", "mine", "--clusterrole=redis-ha-groups", `--serviceaccount=${SYSTEM}:redis-ha`],
  ])
    expect(await attempt(...words), words.join(" ")).toContain("is forbidden");
}

/** Creates a plain pod, and a pod that has the label of injected pods. No node runs them. */
async function createPods(k8s: K8s, namespace: string): Promise<void> {
  const spec = { ...podWith({}).spec, nodeSelector: { none: "none" } };
  for (const metadata of [{ name: "plain" }, { name: "earlier", labels: { [LABEL.instance]: "a" } }])
    await k8s.kube.create(PATH.pods(namespace), { metadata, spec });
}

/**
 * Checks that `policy` refuses to set redis-ha's instance or cluster label on a pod or Service. Removing these labels
 * and adding unrelated labels must still work.
 */
async function expectLabelsRefused(k8s: K8s, namespace: string, policy: string): Promise<void> {
  const refused = `ValidatingAdmissionPolicy '${policy}'`;
  const label = (...words: string[]): Promise<string> =>
    k8s.kubectl(["-n", namespace, "label", ...words, "--overwrite", "--dry-run=server"]).then(({ stdout }) => stdout, messageOf);
  const pod = { ...podWith({}), metadata: { name: "new", labels: { [LABEL.instance]: "a" } } };
  const metadata = { name: "new", labels: { [LABEL.cluster]: "a" } };
  for (const object of [pod, { apiVersion: "v1", kind: "Service", metadata, spec: { clusterIP: "None" } }])
    expect(await tryCreate(k8s, namespace, object)).toContain(refused);
  expect(await label("pod", "plain", `${LABEL.instance}=a`)).toContain(refused);
  expect(await label("pod", "earlier", `${LABEL.cluster}=a`)).toContain(refused);
  expect(await label("service", "probe", `${LABEL.cluster}=another`)).toContain(refused);
  expect(await label("pod", "earlier", "team=a")).toContain("pod/earlier labeled");
  // Print the name, because the word for a removed label depends on the version of kubectl.
  expect(await label("service", "probe", `${LABEL.cluster}-`, "-o", "name")).toBe("service/probe\n");
}

test("the webhook gets only objects of chosen namespaces with Pod Security; elsewhere a group is refused with a command", async ({
  k8s,
}) => {
  const cli = commandLine(ownCluster());
  const enforce = (namespace: string, level: string) =>
    k8s.kubectl(["label", "namespace", namespace, `${POD_SECURITY.label}=${level}`, "--overwrite"]);
  await inOtherNamespace(k8s, (chosen) =>
    inOtherNamespace(k8s, async (other) => {
      for (const namespace of [chosen, other]) await createProbes(k8s, namespace);
      await untilReached(k8s, other);
      for (const namespace of [chosen, other]) await createPods(k8s, namespace);
      await enforce(other, "baseline");
      try {
        await install(cli, `--only-namespaces=${chosen}`, "--require-pod-security");
        expect(await install(cli), "an upgrade").toContain("groups need a namespace with Pod Security");

        await k8s.kubectl(await untilRefused(k8s, chosen, WITH_POD_SECURITY));
        await untilReached(k8s, chosen);
        // Check that Pod Security refuses a privileged container. Pod Security runs after mutating webhooks, so the
        // webhook could not add a privileged container either.
        const privileged = podWith({ [ANNOTATION.cluster]: "probe" }, { securityContext: { privileged: true } });
        expect(await tryCreate(k8s, chosen, privileged)).toContain("violates PodSecurity");
        await enforce(chosen, "privileged");
        await untilRefused(k8s, chosen, WITH_POD_SECURITY);
        await expectLabelsRefused(k8s, chosen, WITH_POD_SECURITY);

        const choose = await untilRefused(k8s, other, CHOSEN);
        await expectRulesProtected(k8s, other);
        await expectLabelsRefused(k8s, other, CHOSEN);
        await k8s.kubectl(choose);
        await untilReached(k8s, other);
      } finally {
        await restore(k8s, cli);
      }
    }),
  );
});

test.for([
  ["chosen-namespaces", { onlyNamespaces: [] }],
  ["named-secrets", { onlyNamedSecrets: true }],
  ["pod-security", { requirePodSecurity: true }],
] as const)("the overlay %s has the objects of redis-ha install", async ([overlay, wish], { k8s }) => {
  const { stdout } = await k8s.kubectl(["kustomize", join(PROJECT, "manifests", "overlays", overlay)]);
  expect(comparable(parseAllDocuments(stdout).map((one) => one.toJS() as KubeObject))).toEqual(comparable(manifests(wish)));
});

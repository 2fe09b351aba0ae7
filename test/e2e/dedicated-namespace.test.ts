/**
 * Tests the admission policies that limit a compromised webhook in a namespace dedicated to redis-ha (docs/design/security.md). The
 * policies see only the final object, so the tests send the malicious objects directly, as dry runs.
 * chosen-namespaces.test.ts runs a real group in a dedicated namespace.
 */
import { expect } from "vitest";
import { PATH } from "../../kube/paths.ts";
import { messageOf } from "../../model/text/error.ts";
import type { K8s } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { dedicate } from "./lib/dedicated.ts";
import { inOtherNamespace } from "./lib/namespace.ts";
import { test } from "./lib/scenario.ts";
import { createProbes } from "./lib/webhook-reach.ts";

const ADMITTED = "admitted";
const container = (fields: object, name = "added") => ({ name, image: "docker.io/library/redis:7", ...fields });
const volume = (source: object) => ({ volumes: [{ name: "added", ...source }] });
const projected = (source: object) => volume({ projected: { sources: [{ configMap: { name: "any" } }, source] } });
const variable = (name: string) => ({ name: "A", valueFrom: { secretKeyRef: { name, key: "k" } } });

/** Returns one pod spec fragment for each way in which a container can read this Secret. */
const waysTo = (name: string): object[] => [
  ...[{ env: [{ name: "B", value: "b" }, variable(name)] }, { envFrom: [{ prefix: "A", secretRef: { name } }] }].flatMap(
    (use) => [
      { containers: [container({}, "first"), container(use)] },
      { initContainers: [container(use)] },
      { initContainers: [container({ ...use, restartPolicy: "Always" })] },
    ],
  ),
  volume({ secret: { secretName: name } }),
  projected({ secret: { name } }),
];

const secretRef = { name: "release" };
const REFUSED_FIELDS = {
  csi: volume({ csi: { driver: "a.example.org", nodePublishSecretRef: secretRef } }),
  flexVolume: volume({ flexVolume: { driver: "a/b", secretRef } }),
  cephfs: volume({ cephfs: { monitors: ["a"], secretRef } }),
  azureFile: volume({ azureFile: { secretName: "release", shareName: "a" } }),
  hostPath: volume({ hostPath: { path: "/var/lib/kubelet" } }),
  podCertificate: projected({ podCertificate: { signerName: "example.org/a", keyType: "ED25519", credentialBundlePath: "a" } }),
  resourceClaims: { resourceClaims: [{ name: "a", resourceClaimName: "a" }] },
};

/** Sends a pod without any label or annotation of redis-ha. Returns ADMITTED, or the message of the refusal. */
async function tryPod(k8s: K8s, namespace: string, spec: object, annotations: object = {}): Promise<string> {
  const body = { metadata: { name: "probe", annotations }, spec: { containers: [container({}, "first")], ...spec } };
  const request = k8s.kube.request({ method: "POST", path: PATH.pods(namespace), query: { dryRun: "All" }, body });
  return await request.then(() => ADMITTED, messageOf);
}

async function keepsPodCertificate(k8s: K8s, namespace: string): Promise<boolean> {
  const body = { metadata: { name: "probe" }, spec: { containers: [container({})], ...REFUSED_FIELDS.podCertificate } };
  const pod = await k8s.kube.request<{ spec: object }>({
    method: "POST",
    path: PATH.pods(namespace),
    query: { dryRun: "All" },
    body,
  });
  return JSON.stringify(pod.spec).includes("podCertificate");
}

/**
 * Expects the pod to be refused. Runs the kubectl command that the error suggests, and waits until the pod is admitted.
 */
async function allowPod(k8s: K8s, namespace: string, spec: object): Promise<void> {
  const refusal = await tryPod(k8s, namespace, spec);
  expect(refusal).toContain("This namespace is dedicated to redis-ha");
  await k8s.kubectl((/: kubectl (.+)/.exec(refusal)?.[1] ?? "").split(" "));
  await waitUntil("the command to apply", 30_000, async () => expect(await tryPod(k8s, namespace, spec)).toBe(ADMITTED));
}

/**
 * Runs `work` while these PriorityClasses exist. The test needs real classes, because the Priority admission plugin
 * refuses a request that sets its own `spec.priority`.
 */
async function withClasses(k8s: K8s, values: Record<string, number>, work: () => Promise<void>): Promise<void> {
  try {
    for (const [name, value] of Object.entries(values))
      await k8s.kube.create("/apis/scheduling.k8s.io/v1/priorityclasses", { metadata: { name }, value });
    await work();
  } finally {
    await k8s.kubectl(["delete", "priorityclass", ...Object.keys(values), "--ignore-not-found"]);
  }
}

test("a pod of a dedicated namespace cannot evict or block other pods, or run on the control plane", async ({ k8s }) => {
  await inOtherNamespace(k8s, async (namespace) => {
    const attempt = (spec: object, annotations?: object): Promise<string> => tryPod(k8s, namespace, spec, annotations);
    const limit = (text: string) =>
      k8s.kubectl(["annotate", "namespace", namespace, "--overwrite", `redis-ha.io/highest-priority=${text}`]);
    const ofClass = (priorityClassName: string) => ({ priorityClassName });
    const [low, high] = [`${namespace}-low`, `${namespace}-high`];
    const system = ["system-node-critical", "system-cluster-critical"].map(ofClass);
    const onNode = { nodeName: "control-plane" };
    const tolerating = (key: string) => ({ tolerations: [{ key, operator: "Exists" }] });
    const onControlPlane = ["", "node-role.kubernetes.io/control-plane"].map(tolerating);
    const avoiding = (scope: object) => {
      const term = { labelSelector: {}, topologyKey: "kubernetes.io/os", ...scope };
      return { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } };
    };
    const blocking = [{ namespaceSelector: {} }, { namespaces: [namespace, "default"] }].map(avoiding);
    await withClasses(k8s, { [low]: 1, [high]: 1_000_000_000 }, async () => {
      for (const spec of [...system, ...onControlPlane, ...blocking, onNode, ofClass(low), ofClass(high)])
        await waitUntil("the pod to be admitted", 30_000, async () => expect(await attempt(spec)).toBe(ADMITTED));
      await dedicate(k8s, namespace);

      for (const spec of [{}, tolerating("pool"), avoiding({}), avoiding({ namespaces: [namespace] })])
        expect(await attempt(spec)).toBe(ADMITTED);
      for (const spec of onControlPlane) expect(await attempt(spec)).toContain("the taint of the control plane");
      for (const spec of blocking) expect(await attempt(spec)).toContain("the pods of other namespaces");
      expect(await attempt(onNode)).toContain("cannot bypass the scheduler");
      expect(await attempt({}, { "kubernetes.io/config.source": "file" })).toContain("cannot be critical pods");
      await allowPod(k8s, namespace, ofClass(low));
      expect(await attempt(ofClass(high))).toContain("cannot have the priority 1000000000,");

      await limit("2147483647");
      await waitUntil("the higher limit", 30_000, async () => expect(await attempt(ofClass(high))).toBe(ADMITTED));
      for (const spec of system) expect(await attempt(spec)).toContain("cannot be critical pods");
      await limit("high");
      await waitUntil("the default limit", 30_000, async () => expect(await attempt(ofClass(low))).toContain("the priority 1,"));
      expect(await attempt({})).toBe(ADMITTED);
    });
  });
});

test("a pod of a dedicated namespace gets only allowed credentials, and a command can allow more", async ({ k8s }) => {
  await inOtherNamespace(k8s, async (namespace) => {
    const attempt = (spec: object): Promise<string> => tryPod(k8s, namespace, spec);
    const expectAll = async (specs: readonly object[], text: string): Promise<void> => {
      for (const spec of specs) expect(await attempt(spec), JSON.stringify(spec).slice(0, 300)).toContain(text);
    };
    const allow = (spec: object): Promise<void> => allowPod(k8s, namespace, spec);
    await k8s.kube.create(`/api/v1/namespaces/${namespace}/serviceaccounts`, { metadata: { name: "deployer" } });
    await expectAll([...waysTo("release"), ...Object.values(REFUSED_FIELDS)], ADMITTED);
    // Before Kubernetes 1.35 the API server drops podCertificate, so such a pod gets nothing that must be refused.
    const dropped = (await keepsPodCertificate(k8s, namespace)) ? undefined : "podCertificate";
    await dedicate(k8s, namespace);

    for (const name of ["release", "cache-redis-ha-key"]) await expectAll(waysTo(name), `cannot use the Secret ${name}.`);
    for (const [field, spec] of Object.entries(REFUSED_FIELDS))
      await expectAll([spec], field === dropped ? ADMITTED : `cannot use ${field},`);
    await expectAll([{ serviceAccountName: "deployer" }, { serviceAccount: "deployer" }], "the ServiceAccount deployer.");
    const code = "$(id)-redis-ha";
    await expectAll([volume({ secret: { secretName: code } }), { imagePullSecrets: [{ name: code }] }], "secrets=NAME");
    // Try huge Secret names and names with commas. The policy must treat each as one name, and must not split it.
    const longNames = ["a,".repeat(150_000), `${"a".repeat(500_000)}-redis-ha`, "a-redis-ha,b-redis-ha"];
    await expectAll(
      longNames.map((secretName) => volume({ secret: { secretName } })),
      "secrets=NAME",
    );

    const env = Array.from({ length: 250 }, () => variable("cache-redis-ha"));
    const large = { containers: Array.from({ length: 10 }, (_, at) => container({ env }, `c${at}`)) };
    const storage = [{ emptyDir: {} }, { configMap: { name: "a" } }, { persistentVolumeClaim: { claimName: "a" } }].map(volume);
    await expectAll([...waysTo("cache-redis-ha"), ...waysTo("cache-redis-ha-system"), ...storage, large], ADMITTED);

    await expectAll([{ containers: [container({ env: Array(3001).fill(variable("release")) })] }], "too large to check");

    await allow({ serviceAccountName: "deployer" });
    await allow({ imagePullSecrets: [{ name: "registry" }] });
    await expectAll(waysTo("registry"), "cannot use the Secret registry.");
    for (const secretName of ["own", "tls"]) await allow(volume({ secret: { secretName } }));
    await expectAll(waysTo("own"), ADMITTED);
  });
});

test("a master Service of a dedicated namespace gets no externalIPs and no external name", async ({ k8s }) => {
  await inOtherNamespace(k8s, async (namespace) => {
    const change = (spec: object): Promise<string> =>
      k8s
        .kubectl(["-n", namespace, "patch", "service", "probe", "--dry-run=server", "-p", JSON.stringify({ spec })])
        .then(() => ADMITTED, messageOf);
    const attacks = [{ externalIPs: ["10.96.0.10"] }, { type: "ExternalName", externalName: "example.org", clusterIP: "" }];
    await createProbes(k8s, namespace);
    for (const spec of attacks) expect(await change(spec)).toBe(ADMITTED);
    await dedicate(k8s, namespace);
    for (const spec of attacks) expect(await change(spec)).toContain("cannot get externalIPs or an external name");
    expect(await change({ publishNotReadyAddresses: true })).toBe(ADMITTED);
    const ports = Array.from({ length: 101 }, (_, at) => ({ name: `p${at}`, port: at + 1 }));
    expect(await change({ ports: [{ $patch: "replace" }, ...ports] })).toContain("at most 100 ports");
  });
});

test("a workload of a dedicated namespace cannot exhaust the memory of the controllers", async ({ k8s }) => {
  await inOtherNamespace(k8s, async (namespace) => {
    await dedicate(k8s, namespace);
    const labels = { app: "probe" };
    const template = { metadata: { labels }, spec: { containers: [container({})] } };
    const create = (path: string, more: object): Promise<string> => {
      const body = { metadata: { name: "probe" }, spec: { selector: { matchLabels: labels }, template, ...more } };
      return k8s.kube.create(path, body, { query: { dryRun: "All" } }).then(() => ADMITTED, messageOf);
    };
    for (const path of [PATH.deployments(namespace), PATH.statefulSets(namespace)]) {
      await waitUntil("the policy", 30_000, async () =>
        expect(await create(path, { replicas: 2 ** 31 - 1 })).toContain("25 replicas"),
      );
      expect(await create(path, { replicas: 25 })).toBe(ADMITTED);
    }
    const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
    const volumeClaimTemplates = Array.from({ length: 26 }, (_, at) => ({ metadata: { name: `c${at}` }, spec }));
    expect(await create(PATH.statefulSets(namespace), { volumeClaimTemplates })).toContain("25 volumeClaimTemplates");
  });
});

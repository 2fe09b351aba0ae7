/** Tests that an installation with only Roles works in its own namespace and changes no other namespace. */
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "vitest";
import { PATH } from "../../kube/paths.ts";
import type { Pod, Secret } from "../../kube/types.ts";
import { DEPLOYMENT, LABEL } from "../../model/names.ts";
import { WHOLE_MS } from "../../scripts/driver/group.ts";
import { EXAMPLES, type K8s, PROJECT, signal } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { plainPod } from "./lib/admission-load.ts";
import { withNamespace } from "./lib/admission-space.ts";
import { scaleRedisHa } from "./lib/installation.ts";
import { askedBy, grantedBy, unusedOf } from "./lib/rights.ts";
import { test } from "./lib/scenario.ts";

const EXPECTED = { replicas: 2, sentinels: 3 };
const ANNOTATED = { "redis-ha.io/cluster": "cache" };
/** Rights that may stay unused in this short test. */
const RARE = [
  "patch /events",
  "get apps/replicasets",
  "get apps/deployments",
  "get /configmaps",
  "patch /secrets",
  "list /persistentvolumeclaims",
  "create /persistentvolumeclaims",
  "patch /persistentvolumeclaims",
  "create /pods/eviction",
  "get apps/statefulsets",
  "patch apps/deployments/scale",
  "patch apps/deployments/status",
  "create networking.k8s.io/networkpolicies",
  "patch networking.k8s.io/networkpolicies",
  "create policy/poddisruptionbudgets",
  "patch policy/poddisruptionbudgets",
];

/** Copies the manifests to `folder`, sets `namespace` in the overlay, and returns the path of the overlay. */
function overlayFor(namespace: string, folder: string): string {
  cpSync(join(PROJECT, "manifests"), folder, { recursive: true });
  const overlay = join(folder, "overlays", "namespaced");
  for (const file of readdirSync(overlay)) {
    const path = join(overlay, file);
    writeFileSync(path, readFileSync(path, "utf8").replaceAll("team-a", namespace));
  }
  return overlay;
}

/** Publishes the CA of the installation, as the two commands in docs/architecture.md do. */
async function publishCa(k8s: K8s, namespace: string): Promise<void> {
  const ca = await waitUntil("the CA of the installation", 60_000, async () => {
    const { data } = await k8s.kube.get<Secret>(PATH.secrets(namespace, "redis-ha-webhook-tls"));
    if (data?.["ca.crt"] === undefined) throw new Error("the Secret has no ca.crt");
    return data["ca.crt"];
  });
  const operations = [0, 1, 2, 3].map((index) => ({ op: "add", path: `/webhooks/${index}/clientConfig/caBundle`, value: ca }));
  const target = ["mutatingwebhookconfiguration", `redis-ha-${namespace}`];
  await k8s.kubectl(["patch", ...target, "--type=json", "-p", JSON.stringify(operations)]);
}

test("overlays/namespaced: a group runs and fails over with Roles only, and other namespaces are not changed", async ({
  k8s,
  space,
}) => {
  if (!("cluster" in k8s.where)) throw new Error("only a cluster of the cluster tool has an audit log");
  const { namespace } = space;
  const folder = mkdtempSync(join(tmpdir(), "redis-ha-overlay-"));
  // Disable the cluster-wide installation, which the other tests use. Otherwise it would manage this group too.
  await k8s.kube.mergePatch(`/api/v1/namespaces/${namespace}`, { metadata: { labels: { [LABEL.injection]: "disabled" } } });
  await scaleRedisHa(k8s, 0);
  try {
    const overlay = overlayFor(namespace, folder);
    const { stdout } = await k8s.kubectl(["kustomize", overlay]);
    expect(stdout).not.toMatch(/kind: Cluster/);
    await k8s.kubectl(["apply", "-k", overlay]);
    await publishCa(k8s, namespace);
    for (const name of Object.values(DEPLOYMENT))
      await k8s.kubectl(["-n", namespace, "rollout", "status", `deployment/${name}`, "--timeout=90s"], { timeoutMs: 100_000 });

    await space.apply({ file: join(EXAMPLES, "quickstart.yaml") });
    const group = space.group();
    const { master } = await waitUntil("a whole group", WHOLE_MS, async () => await group.whole(EXPECTED));
    await signal(k8s, namespace, master, "redis", "SIGKILL");
    await waitUntil("another master", 60_000, async () => {
      const now = await group.whole(EXPECTED);
      if (now.master === master) throw new Error(`${master} is still master`);
    });

    await withNamespace(
      k8s,
      async (other) => {
        // Check that the namespaced installation ignores a pod in another namespace. The label below disables the
        // cluster-wide webhook there. That webhook is scaled to 0, so a call to it would fail the request.
        const pod = await k8s.kube.create<Pod>(PATH.pods(other), plainPod("asks", ANNOTATED));
        expect(pod.metadata?.labels ?? {}).not.toHaveProperty([LABEL.instance]);
        const { items } = await k8s.kube.list<object>(PATH.services(other));
        expect(items).toEqual([]);
      },
      { [LABEL.injection]: "disabled" },
    );

    const asked = await askedBy(namespace, [k8s.where.cluster]);
    expect([...asked.denied].map(([right, example]) => `${right} was denied: ${example}`)).toEqual([]);
    const granted = grantedBy("overlays/namespaced/role.yaml").filter(({ right }) => !RARE.includes(right));
    expect(unusedOf(granted, asked)).toEqual([]);
  } finally {
    rmSync(folder, { recursive: true });
    for (const kind of ["mutatingwebhookconfiguration", "validatingadmissionpolicybinding", "validatingadmissionpolicy"])
      await k8s.kubectl(["delete", kind, `redis-ha-${namespace}`, "--ignore-not-found"]);
    await scaleRedisHa(k8s, 2);
  }
}, 300_000);

/** Four groups start on one node. When the other node is back, only pods that can move are evicted, and none twice. */
import { expect } from "vitest";
import { PATH } from "../../kube/paths.ts";
import { ANNOTATION, DEPLOYMENT, HANDLERS_ACCOUNT } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { nodeNames } from "../../scripts/cluster/cluster.ts";
import { WHOLE_MS } from "../../scripts/driver/group.ts";
import { SYSTEM } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { commandLine } from "./lib/cli.ts";
import { ownCluster } from "./lib/clusters.ts";
import { eventsSoFar, waitForEvent } from "./lib/events.ts";
import { verdict } from "./lib/fault.ts";
import { test } from "./lib/scenario.ts";

const THREE = { replicas: 2, sentinels: 3 };
const REDIS = { name: "redis", image: "docker.io/library/redis:7", imagePullPolicy: "IfNotPresent" };
const CLAIM = {
  metadata: { name: "data" },
  spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
};

function workload(name: string, pod: object, more: object = {}, kind = "Deployment"): { yaml: string } {
  const metadata = { labels: { app: name }, annotations: { [ANNOTATION.cluster]: name } };
  const template = { metadata, spec: { containers: [REDIS], ...pod } };
  const spec = { replicas: 2, selector: { matchLabels: metadata.labels }, template, ...more };
  return { yaml: JSON.stringify({ apiVersion: "apps/v1", kind, metadata: { name }, spec }) };
}

/** Preferences that outweigh the spread. No check foresees their effect. */
function drawnTo(node: string, app: string): object {
  const prefer = (term: object): object => ({ preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, ...term }] });
  const key = "kubernetes.io/hostname";
  const nodeAffinity = prefer({ preference: { matchExpressions: [{ key, operator: "In", values: [node] }] } });
  const podAffinity = prefer({ podAffinityTerm: { topologyKey: key, labelSelector: { matchLabels: { app } } } });
  return { affinity: { nodeAffinity, podAffinity } };
}

test("the handlers may not evict a pod that is in no group", async ({ k8s, space: { namespace } }) => {
  const metadata = { namespace, name: "client", labels: { "app.kubernetes.io/managed-by": "redis-ha" } };
  const eviction = JSON.stringify({ apiVersion: "policy/v1", kind: "Eviction", metadata });
  const account = `--as=system:serviceaccount:${SYSTEM}:${HANDLERS_ACCOUNT}`;
  await expect(
    k8s.kubectl([account, "create", "--raw", PATH.pods(namespace, "client", "eviction"), "-f", "-"], { input: eviction }),
  ).rejects.toThrow("only pods of groups");
});

test("a crowded group spreads, and a pod that cannot move is not evicted again and again", { timeout: 600_000 }, async ({
  k8s,
  space,
}) => {
  const { namespace } = space;
  const [first = "", ...others] = nodeNames({ name: ownCluster() });
  const moves = Math.min(THREE.replicas, others.length);
  const group = space.group();
  await k8s.kubectl(["cordon", ...others]);
  try {
    await space.apply(workload("cache", {}, { replicas: 3 }));
    await space.apply(workload("drawn", drawnTo(first, "drawn")));
    await space.apply(workload("named", { nodeName: first }));
    const mounted = { containers: [{ ...REDIS, volumeMounts: [{ name: "data", mountPath: "/data" }] }] };
    await space.apply(
      workload("store", mounted, { podManagementPolicy: "Parallel", volumeClaimTemplates: [CLAIM] }, "StatefulSet"),
    );
    await waitUntil("a whole group", WHOLE_MS, async () => await group.whole(THREE));
    for (const name of ["drawn", "named", "store"])
      await waitUntil(`the master of ${name}`, WHOLE_MS, async () => await space.group(name).master());
    await space.client.startWriters(await group.throughService());
  } finally {
    await k8s.kubectl(["uncordon", ...others]);
  }
  const master = (await group.master()).pod.metadata?.uid;
  await waitUntil("pods on all nodes", 2 * WHOLE_MS, async () => {
    expect(new Set((await group.pods()).flatMap(({ spec }) => spec?.nodeName ?? [])).size).toBe(moves + 1);
    await group.whole(THREE);
  });
  expect((await verdict(group)).missing).toBe(0);
  expect((await group.master()).pod.metadata?.uid).toBe(master);

  const told = { drawn: "no pod to a better place", named: "pinned by its nodeName", store: "pinned by its volume" };
  for (const [name, containing] of Object.entries(told))
    await waitForEvent(k8s, namespace, "Service", `${name}-master`, REASON.AtRisk, { containing, withinMs: 2 * WHOLE_MS });

  await k8s.kubectl(["-n", SYSTEM, "rollout", "restart", "deployment", DEPLOYMENT.handlers]);
  await k8s.kubectl(["-n", SYSTEM, "rollout", "status", "deployment", DEPLOYMENT.handlers]);
  await waitUntil("the new leader to hold back too", 2 * WHOLE_MS, async () => {
    const { stdout } = await commandLine(ownCluster()).run("status", `${namespace}/drawn`, "--json");
    expect(stdout).toContain(told.drawn);
    expect(stdout).toMatch(/"settled": ?true/);
  });
  for (const [name, evictions] of Object.entries({ cache: moves, drawn: 1, named: 0, store: 0 })) {
    const events = await eventsSoFar(k8s, namespace, "Service", `${name}-master`);
    expect(
      events.filter(({ reason }) => reason === REASON.PodMoved),
      name,
    ).toHaveLength(evictions);
  }
});

/**
 * Both promises of docs/upgrade.md: groups that a release started keep their data under this version, and that
 * release's examples start with it. REDIS_HA_UPGRADE_FROM names another release.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, test } from "vitest";
import { installCommit } from "../../bench/failover/versions.ts";
import { PATH } from "../../kube/paths.ts";
import { buildProjectImages } from "../../scripts/cluster/cluster.ts";
import { ClientPod } from "../../scripts/driver/client-pod.ts";
import { Group, WHOLE_MS } from "../../scripts/driver/group.ts";
import { installFromSources } from "../../scripts/driver/k8s.ts";
import { say, waitUntil } from "../../scripts/driver/wait.ts";
import { countOf, seed } from "../e2e/lib/data.ts";
import { diagnose } from "../e2e/lib/diagnose.ts";
import { underFault, verdict } from "../e2e/lib/fault.ts";
import { makeNamespace, removeNamespace } from "../e2e/lib/namespace.ts";
import { LAST_RELEASE } from "./lib/last-release.ts";
import { emptyCluster, type OwnCluster } from "./lib/own-cluster.ts";

const EXPECTED = { replicas: 2, sentinels: 3 };
const KEYS = 1000;
const ROLLOUT_S = 240;
/** The file of each example, with the name of its group and its own master Service. */
const EXAMPLES = [
  { file: "quickstart", name: "cache" },
  { file: "statefulset", name: "store" },
  { file: "three-deployments", name: "cache" },
  { file: "own-service", name: "cache", service: "cache" },
];

let cluster: OwnCluster;
let examples: string;
const running = new Map();

const fileOf = (example) => join(examples, `${example.file}.yaml`);

async function startExample(example) {
  const { k8s } = cluster;
  const namespace = await makeNamespace(k8s);
  const group = new Group(k8s, await ClientPod.start(k8s, namespace), namespace, example.name);
  await k8s.kubectl(["-n", namespace, "apply", "-f", "-"], { input: readFileSync(fileOf(example), "utf8") });
  await waitUntil(`a whole group from ${example.file}`, WHOLE_MS, async () => {
    if (example.service !== undefined) group.own = { service: example.service, password: await group.password() };
    await group.whole(EXPECTED);
  });
  return group;
}

beforeAll(async () => {
  cluster = await emptyCluster("upgrade");
  // A build beside running groups would take their CPU time.
  const images = await buildProjectImages();
  examples = join(await installCommit(cluster.k8s, cluster.name, LAST_RELEASE), "manifests", "examples");
  const remaining = EXAMPLES.filter((one) => existsSync(fileOf(one))).values();
  const startRemaining = async () => {
    for (const example of remaining) {
      const group = await startExample(example);
      await seed(group, "old", KEYS, LAST_RELEASE, EXPECTED.replicas);
      running.set(example.file, { group, master: (await group.master()).name, history: await group.history() });
    }
  };
  await Promise.all([startRemaining(), startRemaining()]);
  await installFromSources(cluster.k8s, cluster.name, images);
});

afterAll(async () => await cluster?.remove());

describe.concurrent(`after the upgrade from ${LAST_RELEASE}`, () => {
  test.for(EXAMPLES)("$file keeps its master and data, and survives a hand-over and a roll-out", async (example, context) => {
    if (!running.has(example.file)) context.skip(`${LAST_RELEASE} has no such example`);
    const { expect } = context;
    const { k8s } = cluster;
    const { group, master, history } = running.get(example.file);
    const { namespace } = group;
    context.onTestFailed(async () => say(await diagnose(k8s, namespace, [group])));
    expect(await waitUntil("a whole group", WHOLE_MS, async () => await group.whole(EXPECTED))).toEqual({ master });
    expect(await group.history()).toEqual(history);

    await group.client.startWriters(await group.throughService(), { writers: 2, pauseMs: 10 });
    await underFault(group, "delete an old pod", EXPECTED, async (pod) => await k8s.kube.remove(PATH.pods(namespace, pod)));
    const { stdout } = await k8s.kubectl(["-n", namespace, "get", "deployments,statefulsets", "-o", "name"]);
    for (const workload of stdout.trim().split("\n")) {
      await k8s.kubectl(["-n", namespace, "rollout", "restart", workload]);
      const timeoutMs = (ROLLOUT_S + 10) * 1000;
      await k8s.kubectl(["-n", namespace, "rollout", "status", workload, `--timeout=${ROLLOUT_S}s`], { timeoutMs });
    }
    await waitUntil("a whole group of new pods", WHOLE_MS, async () => await group.whole(EXPECTED, { lists: false }));
    expect((await verdict(group)).missing).toBe(0);
    expect(await countOf(group, "old", KEYS, LAST_RELEASE)).toBe(KEYS);
    await removeNamespace(k8s, namespace);
  });

  test.for(EXAMPLES)("its example $file starts anew", async (example, { skip, expect }) => {
    if (!running.has(example.file)) skip(`${LAST_RELEASE} has no such example`);
    const group = await startExample(example);
    expect(await group.client.command(await group.throughService(), "SET", "new", "yes")).toBe("OK");
    await removeNamespace(cluster.k8s, group.namespace);
  });
});

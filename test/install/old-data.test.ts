/** Follows docs/upgrade.md there and back, with the archive and the kept files that the last release has written. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { parseAllDocuments } from "yaml";
import { installCommit } from "../../bench/failover/versions.ts";
import { PATH } from "../../kube/paths.ts";
import { ClientPod } from "../../scripts/driver/client-pod.ts";
import { Group, WHOLE_MS } from "../../scripts/driver/group.ts";
import { installFromSources, SYSTEM, signal } from "../../scripts/driver/k8s.ts";
import { archiveAt, untilArchived } from "../../scripts/driver/lost-namespace.ts";
import { giveStoreLogin, startStore } from "../../scripts/driver/store.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { commandLine } from "../e2e/lib/cli.ts";
import { countOf, seed } from "../e2e/lib/data.ts";
import { CONFIRMED, underFault, verdict } from "../e2e/lib/fault.ts";
import { LAST_RELEASE } from "./lib/last-release.ts";
import { emptyCluster, type OwnCluster } from "./lib/own-cluster.ts";

const NAMESPACE = "default";
const EXPECTED = { replicas: 2, sentinels: 3 };
const KEYS = 1000;
const folder = mkdtempSync(join(tmpdir(), "redis-ha-old-data-"));

let cluster: OwnCluster;
let group: Group;
let moment: string;

const kubectl = (...words) => cluster.k8s.kubectl(["-n", NAMESPACE, ...words], { timeoutMs: 250_000 });
const untilWhole = () => waitUntil("a whole group", 2 * WHOLE_MS, () => group.whole(EXPECTED, { lists: false }));

async function renewPods(): Promise<void> {
  await kubectl("rollout", "restart", "statefulset/store");
  await kubectl("rollout", "status", "statefulset/store", "--timeout=240s");
  await untilWhole();
}

async function untilSentinelService(isHeadless: boolean): Promise<void> {
  await waitUntil("the sentinel Service", WHOLE_MS, async () => {
    const { spec } = await cluster.k8s.kube.get(PATH.services(NAMESPACE, "store-sentinel"));
    expect(spec.clusterIP === "None").toBe(isHeadless);
  });
}

async function backup(...flags): Promise<string> {
  const file = join(folder, "backup.rdb");
  const { code, stderr } = await commandLine(cluster.name).run("backup", "store", file, "--yes", ...flags);
  expect(code, stderr).toBe(0);
  return readFileSync(file, "latin1");
}

beforeAll(async () => {
  cluster = await emptyCluster("old-data");
  const { k8s } = cluster;
  const sources = await installCommit(k8s, cluster.name, LAST_RELEASE);
  await startStore(cluster.name);
  await giveStoreLogin(k8s, NAMESPACE);
  const example = readFileSync(join(sources, "manifests/examples/statefulset.yaml"), "utf8");
  const items = parseAllDocuments(example).map((document) => document.toJSON());
  Object.assign(items.at(-1).spec.template.metadata.annotations, archiveAt("old-data"));
  await k8s.kubectl(["apply", "-f", "-"], { input: JSON.stringify({ apiVersion: "v1", kind: "List", items }) });
  group = new Group(k8s, await ClientPod.start(k8s, NAMESPACE), NAMESPACE, "store");
  await untilWhole();
  await seed(group, "old", KEYS, "before-crash", EXPECTED.replicas);
  await group.client.startWriters(await group.throughService(), { writers: 2, pauseMs: 20, ...CONFIRMED });
  await untilArchived(group);
  moment = new Date().toISOString();
  await underFault(group, "kill -9", EXPECTED, (pod) => signal(k8s, NAMESPACE, pod, "redis", "SIGKILL"));
  await seed(group, "old", KEYS, "after-crash", EXPECTED.replicas);
  await installFromSources(k8s, cluster.name);
  await untilWhole();
});

afterAll(async () => {
  rmSync(folder, { recursive: true });
  await cluster?.remove();
});

test("the archive and the kept files open after the upgrade, also in new pods", async () => {
  const expectOldData = async () => {
    for (const source of [["--to", moment], ["--kept"]]) {
      const file = await backup(...source);
      const count = (value) => file.split(value).length - 1;
      expect([count("before-crash"), count("after-crash")], source[0]).toEqual([KEYS + 1, 0]);
    }
  };
  await expectOldData();
  await renewPods();
  await expectOldData();
});

test(`a group with new pods and a new sentinel Service goes back to ${LAST_RELEASE}`, async () => {
  await kubectl("delete", "service", "store-sentinel");
  await untilSentinelService(false);
  await installCommit(cluster.k8s, cluster.name, LAST_RELEASE);
  await waitUntil("the end of the newer handlers", WHOLE_MS, async () => {
    expect((await cluster.k8s.kubectl(["-n", SYSTEM, "get", "pods"])).stdout).not.toContain("Terminating");
  });
  await untilWhole();
  await kubectl("delete", "service", "store-sentinel");
  await untilSentinelService(true);
  await renewPods();
  await underFault(group, "delete the master", EXPECTED, (pod) => cluster.k8s.kube.remove(PATH.pods(NAMESPACE, pod)));
  await untilArchived(group);
  expect((await verdict(group)).missing).toBe(0);
  expect(await countOf(group, "old", KEYS, "after-crash")).toBe(KEYS);
});

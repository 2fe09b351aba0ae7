/**
 * Installs a release on a new cluster whose nodes pull from a registry. The README's commands run in a chroot that has
 * only kubectl and helm. The test writes the duration of the installation and of a failover to results/release.json.
 */
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { env } from "node:process";
import { afterAll, beforeAll, expect, test } from "vitest";
import { ROOT } from "../../scripts/bundle/bundle.ts";
import { buildHelm } from "../../scripts/cluster/build/helm.ts";
import { down, nodeCommand, nodeNames, up } from "../../scripts/cluster/cluster.ts";
import { kubectlCommand } from "../../scripts/cluster/operate.ts";
import { run } from "../../scripts/cluster/process.ts";
import { ClientPod } from "../../scripts/driver/client-pod.ts";
import { Group, WHOLE_MS } from "../../scripts/driver/group.ts";
import { connectK8s, EXAMPLES, type K8s, SYSTEM, serverImage, signal } from "../../scripts/driver/k8s.ts";
import { say, waitUntil } from "../../scripts/driver/wait.ts";
import { underFault, verdict } from "../e2e/lib/fault.ts";
import { makeNamespace } from "../e2e/lib/namespace.ts";
import { type Registry, startRegistry } from "./registry.ts";

const CLUSTER = { name: "release" };
const IMAGE = "docker.io/library/redis:7";
const THREE = { replicas: 2, sentinels: 3 };
/** The placeholder registry in the README's commands. The test replaces it with the local registry. */
const EXAMPLE = "registry.example.org/team";

const folder = mkdtempSync(join(tmpdir(), "redis-ha-test-install-"));
const root = join(folder, "root");
let registry: Registry;
let k8s: K8s;
let group: Group;

/** Runs the command of the README that begins with these words. */
async function fromReadme(start: string, change = (line: string): string => line): Promise<void> {
  const line = readFileSync(join(ROOT, "README.md"), "utf8")
    .split("\n")
    .find((one) => one.startsWith(start));
  if (line === undefined) throw new Error(`README.md has no command "${start}"`);
  const variables = { PATH: env.PATH, HOME: "/", KUBECONFIG: "/kubeconfig" };
  await run("chroot", [root, ...`/${change(line)}`.split(" ")], { env: variables });
}

const from = (path: string) => (line: string) => `${line.replace(EXAMPLE, `${registry.host}/${path}`)} --plain-http`;

beforeAll(async () => {
  await up({ ...CLUSTER, images: [IMAGE] });
  k8s = connectK8s({ cluster: CLUSTER.name });
  // Run a registry server on each node, because containerd allows plain HTTP only for loopback addresses. All these
  // servers share one storage folder.
  registry = await startRegistry(folder, {
    open: true,
    alsoIn: nodeNames(CLUSTER).map((node) => nodeCommand(node, [], CLUSTER)),
  });
  for (const path of ["first", "next"]) {
    const out = join(folder, path);
    await run("npm", ["run", "release", "--", "--out", out, "--registry", `${registry.host}/${path}`], { cwd: ROOT });
    await run("npm", ["run", "release", "--", "push", out, "--insecure"], { cwd: ROOT });
  }
  mkdirSync(root);
  copyFileSync((await kubectlCommand([], CLUSTER)).command, join(root, "kubectl"));
  copyFileSync(env.REDIS_HA_HELM ?? (await buildHelm()), join(root, "helm"));
  // conda-forge's kubectl needs the dynamic loader.
  const libraries = (await run("ldd", ["/bin/sh"])).stdout.match(/\/\S+/g) ?? [];
  await run("cp", ["--parents", ...libraries, root]);
  writeFileSync(join(root, "kubeconfig"), (await k8s.kubectl(["config", "view", "--flatten"])).stdout);
  await k8s.kubectl(["create", "deployment", "cache", `--image=${IMAGE}`, "--port=6379"]);
  await k8s.kubectl(["rollout", "status", "deployment", "cache"]);
});

afterAll(async () => {
  k8s?.close();
  await registry?.stop();
  await down(CLUSTER);
  rmSync(folder, { recursive: true });
});

test("two commands make a group, which survives the death of its master", async () => {
  const startedAt = performance.now();
  const seconds = (): number => Math.round((performance.now() - startedAt) / 1000);
  await fromReadme("helm install", from("first"));
  const installedS = seconds();
  await fromReadme("kubectl annotate");
  group = new Group(k8s, await ClientPod.start(k8s, "default"), "default");
  // The plain Redis had no password, and the group keeps that.
  group.own = { service: "cache-master", password: undefined };
  await waitUntil("a whole group", 2 * WHOLE_MS, async () => await group.whole(THREE));
  const wholeS = seconds();
  await group.client.startWriters(await group.throughService());
  const { gapMs } = await underFault(group, "kill -9", THREE, (master) => signal(k8s, "default", master, "redis", "SIGKILL"));
  const times = JSON.stringify({ installedS, wholeS, wholeAgainS: seconds(), gapMs });
  await group.client.stopWriters();
  say(times);
  mkdirSync(join(ROOT, "results"), { recursive: true });
  writeFileSync(join(ROOT, "results", "release.json"), `${times}\n`);
});

test("an upgrade under load loses no write and refuses no admission", async () => {
  await group.client.startWriters(await group.throughService());
  let isOver = false;
  const upgrade = async (): Promise<void> => {
    await fromReadme("helm install", (line) => from("next")(line).replace("install", "upgrade"));
    await waitUntil("the former pods to end", WHOLE_MS, async () => {
      const { stdout } = await k8s.kubectl(["-n", SYSTEM, "get", "pods", "-o", "jsonpath={..spec..image}"]);
      expect(stdout).not.toContain("/first/");
    });
  };
  const admit = async (): Promise<number> => {
    const args = ["-n", await makeNamespace(k8s), "create", "--dry-run=server", "-f", join(EXAMPLES, "quickstart.yaml")];
    let admitted = 0;
    for (; !isOver; admitted += 1) await k8s.kubectl(args);
    return admitted;
  };
  const end = (): void => {
    isOver = true;
  };
  const [admitted] = await Promise.all([admit(), upgrade().finally(end)]);
  say(`${admitted} admissions during the upgrade`);
  expect(await serverImage(k8s)).toContain("/next/");
  expect((await verdict(group)).missing).toBe(0);
});

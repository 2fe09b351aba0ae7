/** Installs the npm package outside the checkout, and follows what its program prints up to a survived failover. */
import { globSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { VERSION } from "../../cli/version.ts";
import { kubeconfigPath, load } from "../../scripts/cluster/cluster.ts";
import { build } from "../../scripts/cluster/images/project.ts";
import { run } from "../../scripts/cluster/process.ts";
import { ClientPod } from "../../scripts/driver/client-pod.ts";
import { Group, WHOLE_MS } from "../../scripts/driver/group.ts";
import { PROJECT, signal } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { CONFIRMED, underFault, verdict } from "../e2e/lib/fault.ts";
import { makeNamespace } from "../e2e/lib/namespace.ts";
import { usersEnv } from "../users-env.ts";
import { emptyCluster } from "./lib/own-cluster.ts";

const EXPECTED = { replicas: 2, sentinels: 3 };
const root = mkdtempSync(join(tmpdir(), "redis-ha-package-"));
afterAll(() => rmSync(root, { recursive: true, force: true }));

/** Installs into an empty folder. Returns the package's folder, and a function that runs its program with npx. */
async function installPackage(name, source) {
  const cwd = join(root, name);
  mkdirSync(cwd);
  writeFileSync(join(cwd, "package.json"), "{}");
  await run("npm", ["install", "--prefer-offline", source], { cwd, env: usersEnv });
  const redisHa = async (args, more = {}) =>
    (await run("npx", ["--no", "--", "redis-ha", ...args], { cwd, env: { ...usersEnv, ...more } })).stdout;
  expect((await redisHa(["--version"])).trim()).toBe(VERSION);
  // The report of an old version is a stand-in for an old Node. The package's own Node does not inherit it.
  const asNode20 = 'data:text/javascript,Object.defineProperty(process.versions, "node", { value: "20.20.2" })';
  const program = join(cwd, "node_modules/.bin/redis-ha");
  expect((await run(process.execPath, ["--import", asNode20, program, "--version"])).stdout.trim()).toBe(VERSION);
  return { folder: join(cwd, "node_modules", "redis-ha"), redisHa };
}

/** Every file that the Dockerfile copies from its context must be in the package. */
function expectBuildContext(folder) {
  const copies = [...readFileSync(join(folder, "docker/Dockerfile"), "utf8").matchAll(/^COPY (?!--from)(.+) \S+$/gm)];
  const sources = copies.flatMap(([, list]) => list.split(" "));
  expect(sources).toContain("dist/redis-ha.cjs");
  expect([...sources, ".dockerignore"].filter((source) => globSync(source, { cwd: folder }).length === 0)).toEqual([]);
  const scriptsIn = (context) => readdirSync(join(context, "docker/boot"), { recursive: true }).sort();
  expect(scriptsIn(folder)).toEqual(scriptsIn(PROJECT));
}

test("from a git URL, npm installs the program and all that a build of the images needs", async () => {
  const { folder, redisHa } = await installPackage("from-git", `git+${pathToFileURL(PROJECT)}`);
  expectBuildContext(folder);
  expect(await redisHa(["images", "--registry", "registry.example.org/team"])).toContain(
    `--target redis-ha-boot --tag registry.example.org/team/redis-ha-boot:${VERSION} ${folder}\ndocker push `,
  );
});

test("the file of npm pack leads to images, an installation, and a group that survives the kill of its master", async () => {
  await run("npm", ["pack", "--pack-destination", root], { cwd: PROJECT, env: usersEnv });
  const { folder, redisHa } = await installPackage("from-file", join(root, `redis-ha-${VERSION}.tgz`));
  expectBuildContext(folder);
  const cluster = await emptyCluster("package");
  onTestFinished(cluster.remove, 120_000);
  const { k8s } = cluster;

  const plan = JSON.parse(await redisHa(["images", "--json"]));
  expect(plan.build).toHaveLength(2);
  for (const words of plan.build) {
    const [dockerfile, target, name] = ["--file", "--target", "--tag"].map((flag) => words[words.indexOf(flag) + 1]);
    const file = join(root, `${target}.tar`);
    expect(words.at(-1)).toBe(folder);
    await build({ context: folder, dockerfile, target, name, file, log: `${file}.log` });
    await load([file], { name: cluster.name });
  }
  await redisHa(plan.install.slice(1), { KUBECONFIG: kubeconfigPath({ name: cluster.name }) });

  const namespace = await makeNamespace(k8s);
  const group = new Group(k8s, await ClientPod.start(k8s, namespace), namespace);
  await k8s.kubectl(["-n", namespace, "apply", "-f", join(folder, "manifests/examples/quickstart.yaml")]);
  await waitUntil("a whole group", WHOLE_MS, async () => await group.whole(EXPECTED));
  await group.client.startWriters(await group.throughService(), CONFIRMED);
  const killed = await underFault(
    group,
    "kill -9",
    EXPECTED,
    async (pod) => await signal(k8s, namespace, pod, "redis", "SIGKILL"),
  );
  expect(killed.after).not.toBe(killed.before);
  expect(await group.client.command(await group.throughService(), "SET", "after", "the kill")).toBe("OK");
  expect((await verdict(group)).missing).toBe(0);
});

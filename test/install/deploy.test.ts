/** `npm run deploy` in a new clone, with real buildah, a real registry and a real cluster. The base image is a stand-in. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { VERSION } from "../../cli/version.ts";
import { PATH } from "../../kube/paths.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { SYSTEM_NAMESPACE } from "../../model/names.ts";
import { bundle } from "../../scripts/bundle/bundle.ts";
import { installPackage } from "../../scripts/cluster/build/debian.ts";
import { kubeconfigPath, nodeCommand, nodeNames } from "../../scripts/cluster/cluster.ts";
import { imageArchive } from "../../scripts/cluster/images/catalog.ts";
import { baseImages, withoutDigests } from "../../scripts/cluster/images/project.ts";
import { run } from "../../scripts/cluster/process.ts";
import { isInstalled, PROJECT, serverImage } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { follow } from "../advice/follow.ts";
import { commandLine } from "../e2e/lib/cli.ts";
import { PASSWORD, startRegistry, USER } from "../release/registry.ts";
import { usersEnv } from "../users-env.ts";
import { emptyCluster } from "./lib/own-cluster.ts";

const LIMIT_MS = 1_500_000;

/** Lets buildah keep its files in `folder`, and log in to the registry over HTTP. */
function buildahSettings(folder, host) {
  const [storage, registries] = [join(folder, "storage.conf"), join(folder, "registries.conf")];
  writeFileSync(storage, `[storage]\ndriver = "overlay"\ngraphroot = "${folder}/layers"\nrunroot = "${folder}/run"\n`);
  writeFileSync(registries, `[[registry]]\nlocation = "${host}"\ninsecure = true\n`);
  const login = join(folder, "auth.json");
  writeFileSync(login, JSON.stringify({ auths: { [host]: { auth: btoa(`${USER}:${PASSWORD}`) } } }));
  return {
    CONTAINERS_STORAGE_CONF: storage,
    CONTAINERS_REGISTRIES_CONF: registries,
    REGISTRY_AUTH_FILE: login,
    BUILDAH_ISOLATION: "chroot",
  };
}

test("one command builds, pushes and installs, and the nodes pull both images with a login", { timeout: LIMIT_MS }, async () => {
  await installPackage("buildah", "/usr/bin/buildah");
  await bundle();
  const folder = mkdtempSync(join(tmpdir(), "redis-ha-deploy-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const cluster = await emptyCluster("deploy", { nodes: 1, images: ["docker.io/library/redis:7"] });
  onTestFinished(cluster.remove);
  const { k8s } = cluster;
  const registry = await startRegistry(folder, {
    alsoIn: nodeNames(cluster).map((node) => nodeCommand(node, [], cluster)),
  });
  onTestFinished(registry.stop);

  const clone = join(folder, "clone");
  await run("git", ["clone", "--quiet", PROJECT, clone]);
  const dockerfile = withoutDigests(readFileSync(join(clone, "docker/Dockerfile"), "utf8"));
  const [base] = baseImages(dockerfile);
  writeFileSync(join(clone, "docker/Dockerfile"), dockerfile.replace(base, `docker-archive:${await imageArchive(base)}`));
  const env = { ...usersEnv, ...buildahSettings(folder, registry.host), KUBECONFIG: kubeconfigPath(cluster) };
  // buildah's mounts end with the namespace.
  const command = ["--mount", "npm", "run", "deploy", "--", "--tool=buildah"];
  const deploy = (...flags) => run("unshare", [...command, ...flags], { cwd: clone, env, timeoutMs: LIMIT_MS });

  await expect(deploy()).rejects.toThrow("add --registry");
  expect(await isInstalled(k8s)).toBe(false);

  const flags = [`--registry=${registry.host}/team`, "--pull-secret=login"];
  const words = { USER, PASSWORD };
  const refusal = await deploy(...flags).catch(({ message }) => message);
  expect(refusal).toContain(`kubectl create namespace ${SYSTEM_NAMESPACE}`);
  await k8s.kubectl(["create", "namespace", SYSTEM_NAMESPACE]);
  await follow(ADVICE.createPullSecret(SYSTEM_NAMESPACE, "login", registry.host), refusal, { words, cluster: cluster.name });
  expect((await deploy(...flags)).stdout).toContain("the API server reaches the webhook");
  const image = `${registry.host}/team/redis-ha:${VERSION}`;
  expect(await serverImage(k8s)).toBe(image);

  const cli = commandLine(cluster.name);
  const inShop = (...args) => k8s.kubectl(["-n", "shop", ...args], { timeoutMs: 300_000 });
  await k8s.kubectl(["create", "namespace", "shop"]);
  await inShop("create", "deployment", "cache", "--image=docker.io/library/redis:7", "--port=6379");
  await inShop("rollout", "status", "deployment", "cache");
  await inShop("exec", "deploy/cache", "--", "redis-cli", "set", "greeting", "hello");
  await inShop("annotate", "deployment", "cache", "redis-ha.io/cluster=cache", "redis-ha.io/replicas=3");
  const doctor = async () => (await cli.run("doctor", "-n", "shop")).stdout;
  await follow(ADVICE.createPullSecret("shop", "login", registry.host), doctor, { words, cluster: cluster.name });
  await waitUntil("the adopted group", 300_000, async () =>
    expect((await cli.run("status", "shop/cache")).stdout).toContain("shop/cache  ok"),
  );
  expect((await cli.run("cli", "shop/cache", "get", "greeting")).stdout).toContain("hello");
  expect((await inShop("get", "pods", "-o", "yaml")).stdout).toContain(`${registry.host}/team/redis-ha-boot@sha256:`);

  const ownPods = async () => (await k8s.kube.list(PATH.pods(SYSTEM_NAMESPACE))).items;
  const before = (await ownPods()).map(({ metadata }) => metadata.uid);
  expect(await cli.run("install", "--node-agent")).toMatchObject({ code: 0 });
  const after = await ownPods();
  expect(after.map(({ spec, status }) => [spec.containers[0].image, status.phase])).toEqual(Array(5).fill([image, "Running"]));
  expect(after.map(({ metadata }) => metadata.uid)).toEqual(expect.arrayContaining(before));
});

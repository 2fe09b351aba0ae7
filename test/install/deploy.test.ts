/** `npm run deploy` in a new clone, with real buildah, a real registry and a real cluster. The base image is a stand-in. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { VERSION } from "../../cli/version.ts";
import { installPackage } from "../../scripts/cluster/build/debian.ts";
import { kubeconfigPath, nodeCommand, nodeNames } from "../../scripts/cluster/cluster.ts";
import { imageArchive } from "../../scripts/cluster/images/catalog.ts";
import { baseImages, withoutDigests } from "../../scripts/cluster/images/project.ts";
import { run } from "../../scripts/cluster/process.ts";
import { EXAMPLES, isInstalled, PROJECT, serverImage } from "../../scripts/driver/k8s.ts";
import { startRegistry } from "../release/registry.ts";
import { usersEnv } from "../users-env.ts";
import { emptyCluster } from "./lib/own-cluster.ts";

const LIMIT_MS = 1_500_000;

/** Lets buildah keep its files in `folder`, and speak HTTP with the registry. */
function buildahSettings(folder, host) {
  const [storage, registries] = [join(folder, "storage.conf"), join(folder, "registries.conf")];
  writeFileSync(storage, `[storage]\ndriver = "overlay"\ngraphroot = "${folder}/layers"\nrunroot = "${folder}/run"\n`);
  writeFileSync(registries, `[[registry]]\nlocation = "${host}"\ninsecure = true\n`);
  return { CONTAINERS_STORAGE_CONF: storage, CONTAINERS_REGISTRIES_CONF: registries, BUILDAH_ISOLATION: "chroot" };
}

test("one command builds, pushes and installs, and the nodes pull both images", { timeout: LIMIT_MS }, async () => {
  await installPackage("buildah", "/usr/bin/buildah");
  const folder = mkdtempSync(join(tmpdir(), "redis-ha-deploy-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const cluster = await emptyCluster("deploy", { nodes: 1, images: ["docker.io/library/redis:7"] });
  onTestFinished(cluster.remove);
  const { k8s } = cluster;
  const registry = await startRegistry(folder, {
    open: true,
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

  expect((await deploy(`--registry=${registry.host}/team`)).stdout).toContain("the API server reaches the webhook");
  expect(await serverImage(k8s)).toBe(`${registry.host}/team/redis-ha:${VERSION}`);
  await k8s.kubectl(["apply", "-f", join(EXAMPLES, "quickstart.yaml")]);
  await k8s.kubectl(["rollout", "status", "deployment", "cache"], { timeoutMs: 300_000 });
  expect((await k8s.kubectl(["get", "pods", "-o", "yaml"])).stdout).toContain(`${registry.host}/team/redis-ha-boot@sha256:`);
});

/**
 * Helps to compare two versions of redis-ha: installs an earlier commit, and measures the memory of redis-ha's pods.
 */
import { cpSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { PATH } from "../../kube/paths.ts";
import type { Pod } from "../../kube/types.ts";
import { DIST, ROOT } from "../../scripts/bundle/bundle.ts";
import { release } from "../../scripts/bundle/for-image.ts";
import { cached } from "../../scripts/cluster/build/artifact.ts";
import { containerPid, load } from "../../scripts/cluster/cluster.ts";
import { baseImages, build } from "../../scripts/cluster/images/project.ts";
import { run } from "../../scripts/cluster/process.ts";
import { type K8s, SYSTEM } from "../../scripts/driver/k8s.ts";
import { say } from "../../scripts/driver/wait.ts";
import { buildCommit, checkOut } from "../earlier.ts";

const TARGETS = ["redis-ha", "redis-ha-boot"];
const nameOf = (target: string): string => `registry.invalid/${target}:before`;

/** Installs the images and manifests of a commit into a cluster without redis-ha. Returns the folder of its sources. */
export async function installCommit(k8s: K8s, cluster: string, commit: string): Promise<string> {
  say(`installing ${commit}`);
  const sources = checkOut(commit);
  // The name of a branch would keep the images of its former commit.
  const hash = (await run("git", ["rev-parse", `${commit}^{commit}`], { cwd: ROOT })).stdout.trim();
  const images = await cached({
    path: `project/earlier-${hash}`,
    what: `build the images of ${commit}`,
    make: (folder, log) => buildImages(hash, folder, log),
    kept: 3,
  });
  let input = readFileSync(join(sources, "manifests/install.yaml"), "utf8");
  for (const target of TARGETS) {
    await load([join(images, `${target}.tar`)], { name: cluster });
    input = input.replaceAll(new RegExp(`\\S+/${target}:\\S+`, "g"), nameOf(target));
  }
  await k8s.kubectl(["apply", "-f", "-"], { input });
  await k8s.kubectl(["-n", SYSTEM, "rollout", "status", "deployment", "--timeout=120s"], { timeoutMs: 130_000 });
  return sources;
}

async function buildImages(commit: string, folder: string, log: string): Promise<void> {
  const context = buildCommit(commit);
  const dockerfile = dockerfileFor(context);
  // Copy in any missing files that the Dockerfile needs.
  await release();
  cpSync(DIST, join(context, "dist"), { recursive: true, force: false });
  // The commit's own Dockerfile compiles every file in docker/guard, and newer files would not fit the older headers.
  const isOwnDockerfile = dockerfile.startsWith(context);
  if (!isOwnDockerfile) cpSync(join(ROOT, "docker"), join(context, "docker"), { recursive: true, force: false });
  // The list of files that the build sees must belong to the Dockerfile.
  cpSync(join(ROOT, ".dockerignore"), join(context, ".dockerignore"), { force: !isOwnDockerfile });
  mkdirSync(folder);
  for (const target of TARGETS)
    await build({ context, dockerfile, target, name: nameOf(target), file: join(folder, `${target}.tar`), log });
}

/** The commit's own Dockerfile, unless it needs a base image for which scripts/cluster has no stand-in. */
function dockerfileFor(context: string): string {
  const own = join(context, "docker/Dockerfile");
  const isBuildable = baseImages(readFileSync(own, "utf8")).every((image) => image.includes("/node:"));
  return isBuildable ? own : join(ROOT, "docker/Dockerfile");
}

/** One line with the private memory (RssAnon) of each pod of redis-ha. */
export async function memoryText(k8s: K8s, cluster: string): Promise<string> {
  const { items } = await k8s.kube.list<Pod>(PATH.pods(SYSTEM));
  const each = items
    .filter(({ metadata }) => metadata?.deletionTimestamp === undefined)
    .map(async ({ metadata: { name = "" } = {}, spec }) => {
      const pid = await containerPid(SYSTEM, name, spec?.containers[0]?.name ?? "", { name: cluster });
      return `${name} ${Math.round(Number(/^RssAnon:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]) / 1024)}`;
    });
  return `== private memory in MiB: ${(await Promise.all(each)).join(", ")}`;
}

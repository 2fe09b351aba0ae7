/**
 * Helps to compare two versions of redis-ha: installs an earlier commit, and measures the memory of redis-ha's pods.
 */
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { PATH } from "../../kube/paths.ts";
import type { Pod } from "../../kube/types.ts";
import { DIST, ROOT } from "../../scripts/bundle/bundle.ts";
import { release } from "../../scripts/bundle/for-image.ts";
import { containerPid, load } from "../../scripts/cluster/cluster.ts";
import { baseImages, build } from "../../scripts/cluster/images/project.ts";
import { type K8s, SYSTEM } from "../../scripts/driver/k8s.ts";
import { say } from "../../scripts/driver/wait.ts";
import { buildCommit } from "../earlier.ts";

/** Installs the images and manifests of a commit into a cluster without redis-ha. Returns the folder of its sources. */
export async function installCommit(k8s: K8s, cluster: string, commit: string): Promise<string> {
  say(`building and installing ${commit}`);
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
  let input = readFileSync(join(context, "manifests/install.yaml"), "utf8");
  for (const target of ["redis-ha", "redis-ha-boot"]) {
    const [name, file] = [`registry.invalid/${target}:before`, join(context, `${target}.tar`)];
    await build({ context, dockerfile, target, name, file, log: `${file}.log` });
    await load([file], { name: cluster });
    input = input.replaceAll(new RegExp(`\\S+/${target}:\\S+`, "g"), name);
  }
  await k8s.kubectl(["apply", "-f", "-"], { input });
  await k8s.kubectl(["-n", SYSTEM, "rollout", "status", "deployment", "--timeout=120s"], { timeoutMs: 130_000 });
  return context;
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

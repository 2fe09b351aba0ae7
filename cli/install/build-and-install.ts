/** `redis-ha images --run`: builds the images, brings them to the nodes, and installs. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PATH } from "../../kube/paths.ts";
import type { Node } from "../../kube/types.ts";
import { Problem } from "../exit.ts";
import { findCluster } from "../find-cluster.ts";
import { onCluster, requireDefaultNamespace, type TargetFlags } from "../target.ts";
import { print } from "../terminal.ts";
import { type ImageFlags, lineOf, loadCommands, loaderOf, planImages, platformOf } from "./image-plan.ts";
import { INSTALL_TIMEOUT_S, install } from "./install-command.ts";

export async function buildAndInstall(folder: string, flags: ImageFlags & TargetFlags): Promise<void> {
  requireDefaultNamespace(flags);
  const { server, context } = await findCluster(flags);
  // A build takes minutes, in which the user may switch to another context.
  const cluster = context === undefined ? flags : { ...flags, context };
  const { items: nodes } = await onCluster(cluster, ({ kube }) => kube.list<Node>(PATH.nodes()));
  const loader = flags.registry === undefined ? loaderOf(nodes) : undefined;
  requirePrograms([flags.tool, ...(loader?.slice(0, 1) ?? [])]);
  const platform = flags.platform ?? platformOf(nodes);
  const { build, push, images } = planImages(folder, { ...flags, platform }, process.arch);
  print(`installing redis-ha in ${context ?? server}`);
  for (const words of [...build, ...push]) runStep(words);
  if (loader !== undefined) for (const image of Object.values(images)) load(flags.tool, loader, image);
  const options = { ...flags, image: images.server, bootImage: images.boot, timeout: INSTALL_TIMEOUT_S };
  // Here -A is kubectl's flag. For `install`, it would lift a limit to chosen namespaces.
  await onCluster(cluster, (target) => install(target, { ...options, allNamespaces: false }));
}

function requirePrograms(names: readonly string[]): void {
  const missing = names.filter((name) => spawnSync(name, ["--help"]).error !== undefined);
  if (missing.length > 0)
    throw new Problem(`not on PATH: ${missing.join(", ")}. Install that; --tool chooses among docker, podman and buildah`);
}

function load(tool: string, loader: readonly string[], image: string): void {
  const folder = mkdtempSync(join(tmpdir(), "redis-ha-image-"));
  try {
    for (const words of loadCommands(tool, loader, image, join(folder, "image.tar"))) runStep(words);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function runStep(words: readonly string[]): void {
  const [program = "", ...args] = words;
  print(`$ ${lineOf(words)}`);
  if (spawnSync(program, args, { stdio: "inherit" }).status === 0) return;
  throw new Problem(`${program} ${args[0]} failed, so nothing was installed. Fix the error above, and run this command again`);
}

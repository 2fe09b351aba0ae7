/** `redis-ha images --run`: builds the images, brings them to the nodes, and installs. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PATH } from "../../kube/paths.ts";
import type { Node } from "../../kube/types.ts";
import { lineOf } from "../../model/text/shell.ts";
import { Problem } from "../exit.ts";
import { findCluster } from "../find-cluster.ts";
import { onCluster, requireDefaultNamespace, type TargetFlags } from "../target.ts";
import { print } from "../terminal.ts";
import { type ImageFlags, planImages, platformOf, unfitNodeNotes } from "./image-plan.ts";
import { INSTALL_TIMEOUT_S, install, networkFor } from "./install-command.ts";
import { type Loader, loaderOf, saveCommand } from "./local-cluster.ts";
import { requirePullSecret } from "./pull-secrets.ts";
import { DEFAULT_NETWORK } from "./webhook-network.ts";

export async function buildAndInstall(folder: string, flags: ImageFlags & TargetFlags): Promise<void> {
  requireDefaultNamespace(flags);
  const { server, context } = await findCluster(flags);
  // A build takes minutes, in which the user may switch to another context.
  const cluster = context === undefined ? flags : { ...flags, context };
  const { items: nodes } = await onCluster(cluster, ({ kube }) => kube.list<Node>(PATH.nodes()));
  const loader = flags.registry === undefined && flags.load !== false ? loaderOf(nodes, flags.tool, hasProgram) : undefined;
  requirePrograms([flags.tool, ...(loader?.load.slice(0, 1) ?? [])]);
  const platform = flags.platform ?? platformOf(nodes);
  const { build, push, images } = planImages(folder, { ...flags, platform }, process.arch);
  // These two can refuse the installation, which the user should learn before the build.
  networkFor(flags, DEFAULT_NETWORK);
  await onCluster(cluster, ({ kube }) => requirePullSecret(kube, flags.pullSecret, images.server));
  print([`installing redis-ha in ${context ?? server}`, ...unfitNodeNotes(nodes, platform)]);
  for (const words of [...build, ...push]) runStep(words);
  if (loader !== undefined) for (const image of Object.values(images)) load(flags.tool, loader, image);
  const options = { ...flags, image: images.server, bootImage: images.boot, timeout: INSTALL_TIMEOUT_S };
  // Here -A is kubectl's flag. For `install`, it would lift a limit to chosen namespaces.
  await onCluster(cluster, (target) => install(target, { ...options, allNamespaces: false }));
}

const hasProgram = (name: string): boolean => spawnSync(name, ["--help"]).error === undefined;

function requirePrograms(names: readonly string[]): void {
  const missing = names.filter((name) => !hasProgram(name));
  if (missing.length > 0)
    throw new Problem(`not on PATH: ${missing.join(", ")}. Install that; --tool chooses among docker, podman and buildah`);
}

function load(tool: string, loader: Loader, image: string): void {
  const folder = mkdtempSync(join(tmpdir(), "redis-ha-image-"));
  try {
    const file = join(folder, "image.tar");
    runStep(saveCommand(tool, image, file));
    runStep([...loader.load, file], loader.env);
  } finally {
    rmSync(folder, { recursive: true });
  }
  const [program, ...args] = loader.list ?? [];
  if (program === undefined || spawnSync(program, args, { encoding: "utf8" }).stdout?.includes(image)) return;
  throw new Problem(
    `${program} does not list ${image} after the load, so nothing was installed. Fix the error above, and run this command again`,
  );
}

function runStep(words: readonly string[], env: Loader["env"] = {}): void {
  const [program = "", ...args] = words;
  print(`$ ${lineOf(words)}`);
  if (spawnSync(program, args, { stdio: "inherit", env: { ...process.env, ...env } }).status === 0) return;
  throw new Problem(`${program} ${args[0]} failed, so nothing was installed. Fix the error above, and run this command again`);
}

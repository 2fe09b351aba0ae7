/** Unpacks images, and runs programs in them without a container engine. */
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync } from "node:fs";
import { machine } from "node:os";
import { join } from "node:path";
import { installPackage } from "../../scripts/cluster/build/debian.ts";
import { run } from "../../scripts/cluster/process.ts";
import { type Architecture, PLATFORM } from "../../scripts/release/names.ts";
import { PASSWORD, USER } from "./registry.ts";

export interface Unpacked {
  readonly root: string;
  readonly architecture: Architecture;
  readonly config: { readonly User: string; readonly Entrypoint: string[]; readonly Cmd?: string[]; readonly Env: string[] };
}

/** Pulls an image into a new folder below `parent`. `source` is a name that skopeo accepts. */
export async function unpack(source: string, architecture: Architecture, parent: string): Promise<Unpacked> {
  const folder = mkdtempSync(join(parent, "image-"));
  const flags = [`--override-arch=${architecture}`, "--src-tls-verify=false", `--src-creds=${USER}:${PASSWORD}`];
  await run("skopeo", ["copy", ...flags, source, `dir:${folder}`]);
  const fileOf = (name: string): string => join(folder, name.replace("sha256:", ""));
  const json = (name: string): unknown => JSON.parse(readFileSync(fileOf(name), "utf8"));
  const { config, layers } = json("manifest.json") as { config: { digest: string }; layers: { digest: string }[] };
  const root = join(folder, "root");
  mkdirSync(root);
  for (const { digest } of layers) await run("tar", ["--extract", "--file", fileOf(digest)], { cwd: root });
  return { ...(json(config.digest) as Omit<Unpacked, "root">), root };
}

/** Whether this machine runs programs of an architecture without an emulator. */
export const isNative = (architecture: Architecture): boolean => PLATFORM[architecture].cpu === machine();

/** Runs a command as the image's user, and returns its output. QEMU runs the programs of another architecture. */
export async function runIn({ root, architecture, config }: Unpacked, command: readonly string[]): Promise<string> {
  if (!isNative(architecture)) {
    const qemu = `/usr/bin/qemu-${PLATFORM[architecture].cpu}-static`;
    await installPackage("qemu-user-static", qemu);
    copyFileSync(qemu, join(root, "qemu"));
  }
  const emulator = isNative(architecture) ? [] : ["/qemu"];
  return (await run("chroot", [`--userspec=${config.User}`, root, ...emulator, ...command])).stdout;
}

/** What must be the same in an image, whichever tool has built it. */
export async function filesAndSettings({ root, config: { User, Entrypoint, Cmd, Env } }: Unpacked): Promise<object> {
  const { stdout } = await run("find", [root, "-type", "f", "-not", "-name", ".*", "-printf", "%P\\n"]);
  return { User, Entrypoint, Cmd, Env, files: stdout.split("\n").sort() };
}

/** A minimal Debian in a folder. It shares the host's kernel and network, and has its own mounts and processes. */
import { copyFileSync, cpSync, existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { env } from "node:process";
import { DEBIAN_KEYRING, debianMirror, installPackages } from "../../scripts/cluster/build/debian.ts";
import { mountsBelow } from "../../scripts/cluster/mounts.ts";
import { STATE } from "../../scripts/cluster/paths.ts";
import { run } from "../../scripts/cluster/process.ts";

export const USERS = {
  root: { home: "/root", path: "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin" },
  user: { home: "/home/user", path: "/usr/local/bin:/usr/bin:/bin" },
} as const;
export type User = keyof typeof USERS;

/** The host never sees a mount of this namespace, so removing the folder cannot reach through one. */
const OWN_NAMESPACES = ["--mount", "--propagation=private", "--pid", "--fork", "--kill-child", "--mount-proc"];
/** How apt reaches its mirror, and whether that may lag behind Debian. */
const APT_SETTINGS = ["Acquire::http", "Acquire::https", "Acquire::Check-Valid-Until"];
const OWN_AUTHORITIES = "/usr/local/share/ca-certificates";
const ALL_AUTHORITIES = "/etc/ssl/certs/ca-certificates.crt";

/**
 * Uses pivot_root, because a program that joins a mount namespace, as the kubelet does, would leave a chroot.
 * The list of clusters is the host's, so that no two take the same link. The shell stays as process 1, and reaps orphans.
 */
const ENTER = `mount --bind "$1" "$1"; cd "$1"; shift
mkdir -p ${STATE} .${STATE}
for folder in /dev /sys /proc; do mount --rbind $folder .$folder; done
mount --bind ${STATE} .${STATE}
pivot_root . mnt; cd /; umount --lazy /mnt
"$@"
exit`;

export async function makeSystem(suite: string, root: string): Promise<void> {
  await installPackages();
  const options = ["--variant=minbase", "--include=git,nodejs,npm", `--keyring=${DEBIAN_KEYRING}`];
  const { stdout: aptSettings } = await run("apt-config", ["dump", ...APT_SETTINGS]);
  if (aptSettings.trim() !== "") options.push(`--aptopt=${aptSettings.trim()}`);
  await run("unshare", [...OWN_NAMESPACES, "mmdebstrap", ...options, suite, root, await debianMirror()], {
    timeoutMs: 1_800_000,
  });
  await run("chroot", [root, "useradd", "--create-home", "user"]);
  await copyMirrorSettings(root);
  const micromamba = await run("sh", ["-c", "command -v micromamba"], { allowFailure: true });
  if (micromamba.code === 0) copyFileSync(micromamba.stdout.trim(), join(root, "usr/local/bin/micromamba"));
}

async function copyMirrorSettings(root: string): Promise<void> {
  const copies = {
    "/etc/hosts": "/etc/hosts",
    [OWN_AUTHORITIES]: OWN_AUTHORITIES,
    [join(homedir(), ".condarc")]: "/root/.condarc",
  };
  for (const [from, to] of Object.entries(copies).filter(([path]) => existsSync(path))) {
    mkdirSync(dirname(join(root, to)), { recursive: true });
    cpSync(from, join(root, to), { recursive: true, dereference: true });
  }
  await run("chroot", [root, "update-ca-certificates"]);
  const registry = (await run("npm", ["config", "get", "registry"])).stdout.trim();
  for (const { home } of Object.values(USERS))
    writeFileSync(join(root, home, ".npmrc"), `registry=${registry}\ncafile=${ALL_AUTHORITIES}\n`);
}

/** The arguments of unshare(1) that run a shell script in the system. All of its processes end with it. */
export function inSystem(root: string, user: User, script: string): string[] {
  const { home, path } = USERS[user];
  const proxies = Object.entries(env).flatMap(([name, value]) => (/^(https?|no)_proxy$/i.test(name) ? [`${name}=${value}`] : []));
  const variables = ["env", "--ignore-environment", `--chdir=${home}`, `HOME=${home}`, `PATH=${path}`, ...proxies];
  const asUser = ["setpriv", `--reuid=${user}`, `--regid=${user}`, "--init-groups"];
  return [
    ...OWN_NAMESPACES,
    "bash",
    "-ec",
    ENTER,
    "bash",
    root,
    ...asUser,
    ...variables,
    "bash",
    "-eo",
    "pipefail",
    "-c",
    script,
  ];
}

export function removeSystem(root: string): void {
  const [mount] = mountsBelow(root);
  if (mount !== undefined) throw new Error(`${root} is not removed, because ${mount} is mounted; unmount it first`);
  rmSync(root, { recursive: true, force: true });
}

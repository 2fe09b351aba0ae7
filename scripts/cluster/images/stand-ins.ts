/**
 * Stand-ins for today's official images of Redis and Valkey. Each has a server of conda-forge, and follows its original
 * in the entrypoint's rules, the user, the mode of /data and VOLUME.
 */
import {
  chmodSync,
  chownSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { type CondaPackages, condaPrefix } from "../build/conda.ts";
import { downloadFromSuite } from "../build/debian.ts";
import { SOURCES } from "../paths.ts";
import { run } from "../process.ts";
import { type ImageConfig, writeArchive } from "./archive.ts";
import type { GivenServer } from "./given-server.ts";
import { patchProtectedMode } from "./protected-mode.ts";

export interface StandIn {
  readonly flavour: "redis" | "valkey";
  readonly version: string;
  /** a file in files/; undefined: a hardened image, with only the server, its client and their libraries */
  readonly entrypoint: string | undefined;
  /** whether the original declares VOLUME /data */
  readonly volume: boolean;
  /** BusyBox instead of Debian's tools, as in an Alpine image. The C library is glibc all the same. */
  readonly busybox?: true;
  /** a folder with the programs, instead of those of conda-forge */
  readonly bin?: string;
}

const CHOWN_ALL = "entrypoint-chown-all.sh";
const REDIS_8: StandIn = { flavour: "redis", version: "8.8.0", entrypoint: "entrypoint-redis-8.sh", volume: false };

export const STAND_INS = {
  "docker.io/library/redis:6.2": { flavour: "redis", version: "6.2.6", entrypoint: CHOWN_ALL, volume: true },
  "docker.io/library/redis:7.4": { flavour: "redis", version: "7.4.7", entrypoint: CHOWN_ALL, volume: true },
  "docker.io/library/redis:8.8": REDIS_8,
  "docker.io/library/redis:8.8-alpine": { ...REDIS_8, busybox: true },
  "docker.io/library/redis:8.8-hardened": { ...REDIS_8, entrypoint: undefined },
  "docker.io/valkey/valkey:9.1.0": { flavour: "valkey", version: "9.1.0", entrypoint: CHOWN_ALL, volume: false },
} as const satisfies Record<string, StandIn>;

/** The newest stand-in of a given server's product, with the programs of that server. */
export const standInFor = ({ name, version, bin }: GivenServer): StandIn => ({
  ...(name === "redis" ? REDIS_8 : STAND_INS["docker.io/valkey/valkey:9.1.0"]),
  version,
  bin,
});

export const packagesOf = ({ flavour, version }: StandIn): CondaPackages => ({ [`${flavour}-server`]: version });

/** The files that decide the content of a stand-in. */
export const sourcesOf = ({ entrypoint }: StandIn): string[] => [
  import.meta.filename,
  ...(entrypoint === undefined ? [] : [entrypointFile(entrypoint)]),
];

const entrypointFile = (name: string): string => join(SOURCES, "images", "files", name);

const UID = 999;
/** In Alpine, another group has the ID 999. */
const ALPINE_GID = 1000;
const NONROOT = 65_532;
const BIN = "usr/local/bin";
/** The programs that an Alpine image has besides BusyBox and the server. */
const BESIDE_BUSYBOX = ["/usr/bin/setpriv", "/usr/bin/getent"];

/** @param base the archive of a Debian image with OpenSSL 3 and the user redis */
export async function makeStandIn(
  standIn: StandIn,
  tags: readonly string[],
  base: string,
  target: string,
  log: string,
): Promise<void> {
  const { flavour } = standIn;
  const debian = `${target}-root`;
  mkdirSync(debian);
  await run("sh", ["-c", 'tar -xOf "$1" layer.tar | tar -xp --numeric-owner -C "$2"', "sh", base, debian], { log });
  const programs = await replaceServer(debian, standIn, log);
  if (standIn.entrypoint === undefined) return await makeHardened(debian, standIn, tags, target, log);
  const root = standIn.busybox ? await busyboxRoot(debian, programs, flavour, log) : debian;
  if (flavour === "valkey") await run("sed", ["-i", "s/^redis:/valkey:/", "etc/passwd", "etc/group"], { cwd: root, log });

  const data = join(root, "data");
  mkdirSync(data, { recursive: true });
  chownSync(data, UID, standIn.busybox ? ALPINE_GID : UID);
  chmodSync(data, flavour === "valkey" ? 0o1777 : 0o755);
  const script = readFileSync(entrypointFile(standIn.entrypoint), "utf8").replaceAll("@FLAVOUR@", flavour);
  writeFileSync(join(root, BIN, "docker-entrypoint.sh"), script, { mode: 0o755 });
  await writeArchive(root, tags, serverConfig(standIn), target, log);
}

/** Makes an image without a shell, a tool or even /etc/passwd. It starts its server directly, and not as root. */
async function makeHardened(
  debian: string,
  standIn: StandIn,
  tags: readonly string[],
  target: string,
  log: string,
): Promise<void> {
  const programs = ["server", "cli"].map((tool) => `/${BIN}/${standIn.flavour}-${tool}`);
  const root = await copyWithLibraries(debian, programs, log);
  mkdirSync(join(root, "data"));
  chownSync(join(root, "data"), NONROOT, NONROOT);
  await writeArchive(root, tags, { ...serverConfig(standIn), Entrypoint: [], User: `${NONROOT}:${NONROOT}` }, target, log);
}

/** Copies programs of `debian` and their libraries into a new root folder. Returns its path. */
async function copyWithLibraries(debian: string, programs: readonly string[], log: string): Promise<string> {
  const { stdout } = await run("chroot", [debian, "ldd", ...programs], { log });
  const libraries = new Set(stdout.match(/\/\S+(?= \(0x)/g));
  const root = join(debian, "out");
  mkdirSync(root);
  // A link to a library can be absolute, so it must be resolved inside `debian`.
  await run("chroot", [debian, "cp", "--dereference", "--parents", ...libraries, ...programs, "/out"], { log });
  return root;
}

/** The configuration of an official image of Redis or Valkey. */
export const serverConfig = ({ flavour, volume }: Pick<StandIn, "flavour" | "volume">): ImageConfig => ({
  Env: ["PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"],
  Entrypoint: ["docker-entrypoint.sh"],
  Cmd: [`${flavour}-server`],
  WorkingDir: "/data",
  ExposedPorts: { "6379/tcp": {} },
  ...(volume ? { Volumes: { "/data": {} } } : {}),
});

/** Replaces Debian's Redis with the stand-in's server and tools. Returns the paths of the new programs in `root`. */
async function replaceServer(root: string, standIn: StandIn, log: string): Promise<string[]> {
  const { flavour } = standIn;
  const bin = join(root, BIN);
  for (const folder of [bin, join(root, "usr/bin")])
    for (const name of readdirSync(folder).filter((one) => /^(redis-|docker-entrypoint)/.test(one))) rmSync(join(folder, name));

  const from = standIn.bin ?? join(await condaPrefix(packagesOf(standIn)), "bin");
  const programs = ["server", "cli", "benchmark"]
    .map((tool) => `${flavour}-${tool}`)
    .filter((name) => existsSync(join(from, name)));
  for (const name of programs) await run("strip", ["--strip-debug", "-o", join(bin, name), join(from, name)], { log });
  const server = join(bin, `${flavour}-server`);
  writeFileSync(server, patchProtectedMode(readFileSync(server), standIn.version));
  for (const tool of ["sentinel", "check-aof", "check-rdb"]) symlinkSync(`${flavour}-server`, join(bin, `${flavour}-${tool}`));
  if (flavour === "valkey") for (const name of readdirSync(bin)) symlinkSync(name, join(bin, name.replace("valkey", "redis")));
  return programs.map((name) => `/${BIN}/${name}`);
}

/** Makes a root folder with BusyBox, and with the server and the libraries of `debian`. Returns its path. */
async function busyboxRoot(debian: string, programs: readonly string[], user: string, log: string): Promise<string> {
  // Not busybox-static: unlike Alpine's, its shell prefers its own commands to those in PATH.
  await downloadFromSuite("bookworm", ["busybox"], join(debian, "tmp"), log);
  await run("sh", ["-c", "dpkg-deb --extract busybox_*.deb . && cp bin/busybox ../usr/bin"], { cwd: join(debian, "tmp"), log });
  const root = await copyWithLibraries(debian, [...programs, "/bin/busybox", ...BESIDE_BUSYBOX], log);
  for (const folder of ["etc", "tmp"]) mkdirSync(join(root, folder), { recursive: true });
  await run("chroot", [root, "/bin/busybox", "--install", "-s", "/bin"], { log });
  cpSync(join(debian, BIN), join(root, BIN), { recursive: true, verbatimSymlinks: true });
  writeFileSync(join(root, "etc/passwd"), `root:x:0:0::/:/bin/sh\n${user}:x:${UID}:${ALPINE_GID}::/:/bin/nologin\n`);
  writeFileSync(join(root, "etc/group"), `root:x:0:\n${user}:x:${ALPINE_GID}:\n`);
  chmodSync(join(root, "tmp"), 0o1777);
  return root;
}

/**
 * Downloads several versions of Redis and Valkey for tests from the machine's Debian mirror. Nothing is installed
 * system-wide: each server runs from a cache folder, with its own dynamic loader and libraries.
 */
import { execFile } from "node:child_process";
import { chmod, mkdir, readdir, rename, rm, stat, writeFile } from "node:fs/promises";
import { homedir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { DEBIAN_KEYRING, debianMirror } from "../../scripts/cluster/build/debian.ts";
import { GIVEN_SERVER } from "../../scripts/cluster/images/given-server.ts";
import { withLock } from "../../scripts/cluster/lock.ts";
import { ARCHITECTURE } from "../../scripts/cluster/versions.ts";
import { busyboxProgram } from "../../scripts/release/inputs.ts";

const run = promisify(execFile);

export interface ServerBinary {
  readonly name: "redis" | "valkey";
  /** as the server prints it, like "7.0.15" */
  readonly version: string;
  /** the full path of redis-server or valkey-server */
  readonly server: string;
  /** the full path of redis-cli or valkey-cli */
  readonly cli: string;
  /** a folder with only `server` and `cli`, for PATH */
  readonly bin: string;
}

interface Source {
  readonly name: "redis" | "valkey";
  /** Debian releases to try, in this order */
  readonly suites: readonly string[];
}

const OLDEST_REDIS: Source = { name: "redis", suites: ["bookworm"] };
const SOURCES: readonly Source[] = [
  OLDEST_REDIS,
  { name: "redis", suites: ["trixie"] },
  { name: "valkey", suites: ["trixie"] },
  { name: "valkey", suites: ["forky", "sid"] },
];

const cache = join(process.env.XDG_CACHE_HOME ?? join(homedir(), ".cache"), "redis-ha", "servers");

let installed: Promise<readonly ServerBinary[]> | undefined;

/** Returns all servers, the oldest redis first. The first call on a machine downloads about 30 MB. */
export function serverBinaries(): Promise<readonly ServerBinary[]> {
  installed ??= GIVEN_SERVER ? Promise.resolve([GIVEN_SERVER]) : installAll();
  return installed;
}

/** For tests that need just any server, and should not wait for the download of the others. */
export const oldestRedis = (): Promise<ServerBinary> => install(OLDEST_REDIS);

async function installAll(): Promise<readonly ServerBinary[]> {
  const found: ServerBinary[] = [];
  for (const source of SOURCES) found.push(await install(source));
  return found;
}

async function install(source: Source): Promise<ServerBinary> {
  for (const suite of source.suites) {
    const folder = join(cache, `${suite}-${source.name}`);
    if (await exists(join(folder, "done"))) return describe(source.name, folder);
  }
  await mkdir(cache, { recursive: true });
  return lock(async () => {
    const failures: string[] = [];
    for (const suite of source.suites) {
      const folder = join(cache, `${suite}-${source.name}`);
      if (await exists(join(folder, "done"))) return describe(source.name, folder);
      try {
        await fetchServer(source.name, suite, folder);
        return describe(source.name, folder);
      } catch (error) {
        failures.push(`${suite}: ${error instanceof Error ? error.message : String(error)}`);
      }
    }
    throw new Error(`cannot install ${source.name}:\n${failures.join("\n")}`);
  });
}

async function describe(name: "redis" | "valkey", folder: string): Promise<ServerBinary> {
  const bin = join(folder, "bin");
  const server = join(bin, `${name}-server`);
  const { stdout } = await run(server, ["--version"]);
  const version = /v=(\S+)/.exec(stdout)?.[1];
  if (version === undefined) throw new Error(`${server} does not print its version: ${stdout}`);
  return { name, version, server, cli: join(bin, `${name}-cli`), bin };
}

/** Returns the path of the boot image's BusyBox. */
export const busyboxBinary = (): Promise<string> => busyboxProgram(ARCHITECTURE);

async function fetchServer(name: "redis" | "valkey", suite: string, folder: string): Promise<void> {
  await assemble(folder, async (work) => {
    await unpack([`${name}-server`, `${name}-tools`], suite, work);
    await wrap(name, work, folder);
    await writeFile(join(work, "done"), "");
  });
}

/** Fills a folder of the cache. The folder gets its final name only when it is complete. */
async function assemble(folder: string, fill: (work: string) => Promise<void>): Promise<void> {
  const work = `${folder}.${process.pid}`;
  await rm(work, { recursive: true, force: true });
  await mkdir(work, { recursive: true });
  try {
    await fill(work);
    await rm(folder, { recursive: true, force: true });
    await rename(work, folder);
  } catch (error) {
    await rm(work, { recursive: true, force: true });
    throw error;
  }
}

/**
 * Downloads packages and their libraries, and unpacks them to `work`/root. Does not change the system's apt lists or
 * apt cache.
 */
async function unpack(wanted: readonly string[], suite: string, work: string): Promise<void> {
  const lists = join(work, "apt");
  for (const part of ["lists/partial", "cache/archives/partial", "parts", "debs"])
    await mkdir(join(lists, part), { recursive: true });
  await writeFile(join(lists, "status"), "");
  const options = [
    ["Dir::State::lists", join(lists, "lists")],
    ["Dir::State::status", join(lists, "status")],
    ["Dir::Cache", join(lists, "cache")],
    ["Dir::Etc::sourcelist", join(lists, "sources.list")],
    ["Dir::Etc::sourceparts", join(lists, "parts")],
    ["Dir::Etc::preferencesparts", join(lists, "parts")],
    ["APT::Get::List-Cleanup", "0"],
    ["APT::Sandbox::User", "root"],
  ].flatMap(([key, value]) => ["-o", `${key}=${value}`]);
  await writeFile(join(lists, "sources.list"), `deb [signed-by=${DEBIAN_KEYRING}] ${await debianMirror()} ${suite} main\n`);
  await run("apt-get", [...options, "update"], { cwd: lists });
  const plan = await run("apt-get", [...options, "install", "--simulate", "--no-install-recommends", ...wanted], {
    maxBuffer: 1 << 24,
  });
  const packages = [...plan.stdout.matchAll(/^Inst (\S+) \((\S+)/gm)]
    .filter(([, pkg]) => pkg !== undefined && (wanted.includes(pkg) || /^(lib|lua)/.test(pkg)))
    .map(([, pkg, version]) => `${pkg}=${version}`);
  await run("apt-get", [...options, "download", ...packages], { cwd: join(lists, "debs") });
  const root = join(work, "root");
  await mkdir(root, { recursive: true });
  for (const deb of await readdir(join(lists, "debs"))) await run("dpkg-deb", ["-x", join(lists, "debs", deb), root]);
  await rm(lists, { recursive: true });
}

/**
 * Writes scripts in bin/ that start the programs with their own dynamic loader. The scripts use paths below `folder`,
 * because `assemble` later renames `work` to `folder`.
 */
async function wrap(name: string, work: string, folder: string): Promise<void> {
  const bin = join(work, "bin");
  await mkdir(bin, { recursive: true });
  const root = join(work, "root");
  const { stdout } = await run("find", [root, "-name", "ld-linux*.so*", "-o", "-name", "libc.so.6"]);
  const paths = stdout.trim().split("\n");
  const loader = paths.find((path) => path.includes("/ld-linux"));
  const libc = paths.find((path) => path.endsWith("/libc.so.6"));
  if (loader === undefined || libc === undefined) throw new Error(`no loader for ${ARCHITECTURE} in ${root}`);
  const triplet = libc.split("/").at(-2) ?? "";
  const inFolder = (path: string): string => path.replace(work, folder);
  const libraries = [`lib/${triplet}`, `usr/lib/${triplet}`].map((path) => join(folder, "root", path)).join(":");
  for (const program of [`${name}-server`, `${name}-cli`]) {
    const script = `#!/bin/sh\nexec ${inFolder(loader)} --argv0 "$0" --library-path ${libraries} ${join(folder, "root/usr/bin", program)} "$@"\n`;
    await writeFile(join(bin, program), script);
    await chmod(join(bin, program), 0o755);
  }
}

/** Runs `work` while no other process writes to the cache. */
const lock = <T>(work: () => Promise<T>): Promise<T> => withLock(join(cache, "flock"), "the download of the servers", work);

async function exists(path: string): Promise<boolean> {
  return (await stat(path).catch(() => undefined)) !== undefined;
}

if (import.meta.main) {
  console.log(await busyboxBinary());
  for (const binary of await serverBinaries()) console.log(`${binary.name} ${binary.version} ${binary.server}`);
}

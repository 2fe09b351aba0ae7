import { existsSync } from "node:fs";
import { join } from "node:path";
import { CACHE } from "../paths.ts";
import { say } from "../progress.ts";
import { DEFAULT_KUBERNETES, kubernetesVersion, NEWEST_KUBERNETES, PACKAGED_KUBERNETES } from "../versions.ts";
import { installPackages } from "./debian.ts";
import { hasGo } from "./go.ts";
import { buildKubernetes, kubernetesPath } from "./kubernetes.ts";
import { buildPause, buildRuntime, type Runtime } from "./node-tools.ts";
import { areOfficialReachable, downloadOfficial, officialPath, Unreachable } from "./official.ts";
import { debianRuntime, packagedKubernetes, packagesObstacle } from "./packages.ts";

/** The folders of all programs of a cluster. */
export type Binaries = Runtime & {
  kubernetes: string;
  pause: string;
  /** The path of crun. If set, the nodes use crun instead of runc. */
  crun?: string;
};

const comesFromPackages = (version: string): boolean =>
  PACKAGED_KUBERNETES.includes(version) && packagesObstacle(version) === undefined;

/** Returns the full version for a wish. Without one, prefers the version that this machine need not compile. */
export function chooseKubernetes(wanted?: string): string {
  if (wanted !== undefined) return kubernetesVersion(wanted);
  const packaged = kubernetesVersion(DEFAULT_KUBERNETES);
  return comesFromPackages(packaged) ? packaged : kubernetesVersion(NEWEST_KUBERNETES);
}

const isCached = (path: string): boolean => existsSync(join(CACHE, path));
const isCompiled = (version: string): boolean => isCached(kubernetesPath(version, "optimized"));

/** Whether one of the sources of `kubernetesPrograms` is open to this machine. */
export async function canGetKubernetes(version: string): Promise<boolean> {
  if (comesFromPackages(version) || isCompiled(version) || isCached(officialPath(version))) return true;
  return (await hasGo()) || (await areOfficialReachable(version));
}

/** Returns undefined if a site is blocked. A wrong checksum stays an error. */
async function officialIfReachable(version: string): Promise<Omit<Binaries, "pause"> | undefined> {
  try {
    return await downloadOfficial(version);
  } catch (error) {
    if (!(error instanceof Unreachable)) throw error;
    say(`the official binaries cannot be downloaded, so Go compiles them: ${error.message}`);
    return undefined;
  }
}

/** Returns the folder of Kubernetes, etcd and CoreDNS: from packages, or else the official binaries, or else compiled. */
export async function kubernetesPrograms(version: string): Promise<string> {
  if (comesFromPackages(version)) return await packagedKubernetes(version);
  const official = isCompiled(version) ? undefined : await officialIfReachable(version);
  return official?.kubernetes ?? (await buildKubernetes(version));
}

/** Downloads or builds every program that is not in the cache. */
export async function buildBinaries(version: string): Promise<Binaries> {
  return await withRuntime(version, async () => await kubernetesPrograms(version));
}

/** Compiles Kubernetes without optimization. It builds faster, but runs slower (docs/design/kubernetes.md). */
export async function quickBinaries(version: string): Promise<Binaries> {
  return await withRuntime(version, async () => await buildKubernetes(version, "quick"));
}

/** Takes the container runtime from Debian. If that cannot be downloaded or used, takes the official one, or compiles it. */
async function withRuntime(version: string, getKubernetes: () => Promise<string>): Promise<Binaries> {
  await installPackages();
  const runtime = debianRuntime().catch(async (error: unknown) => {
    say(`Debian's container runtime cannot be used: ${String(error)}`);
    return (await officialIfReachable(version)) ?? (await buildRuntime());
  });
  const [kubernetes, pause, folders] = await Promise.all([getKubernetes(), buildPause(), runtime]);
  return { ...folders, kubernetes, pause };
}

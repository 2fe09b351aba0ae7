import { say } from "../progress.ts";
import { DEFAULT_KUBERNETES, kubernetesVersion, NEWEST_KUBERNETES, PACKAGED_KUBERNETES } from "../versions.ts";
import { installPackages } from "./debian.ts";
import { buildKubernetes } from "./kubernetes.ts";
import { buildPause, buildRuntime, type Runtime } from "./node-tools.ts";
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

/** Returns the folder of Kubernetes, etcd and CoreDNS: from packages if there are some, otherwise compiled. */
export async function kubernetesPrograms(version: string): Promise<string> {
  return await (comesFromPackages(version) ? packagedKubernetes(version) : buildKubernetes(version));
}

/** Downloads or builds every program that is not in the cache. */
export async function buildBinaries(version: string): Promise<Binaries> {
  return await withRuntime(async () => await kubernetesPrograms(version));
}

/** Compiles Kubernetes without optimization. It builds faster, but runs slower (docs/design/build.md). */
export async function quickBinaries(version: string): Promise<Binaries> {
  return await withRuntime(async () => await buildKubernetes(version, "quick"));
}

/** Takes the container runtime from Debian. If that cannot be downloaded or used, compiles it. */
async function withRuntime(getKubernetes: () => Promise<string>): Promise<Binaries> {
  await installPackages();
  const runtime = debianRuntime().catch(async (error: unknown) => {
    say(`Debian's container runtime cannot be used, so it is built from source: ${String(error)}`);
    return await buildRuntime();
  });
  const [kubernetes, pause, folders] = await Promise.all([getKubernetes(), buildPause(), runtime]);
  return { kubernetes, pause, ...folders };
}

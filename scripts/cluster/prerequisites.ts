/** Finds out what this machine lacks for the tests and the cluster, before they download anything large. */
import { existsSync, statfsSync } from "node:fs";
import { dirname } from "node:path";
import { canGetKubernetes, chooseKubernetes } from "./build/all.ts";
import { condaObstacle } from "./build/conda.ts";
import { canInstallPackages, hasApt, missingPackages } from "./build/debian.ts";
import { cgroupsObstacle } from "./cgroups.ts";
import { MINIO } from "./object-store.ts";
import { CACHE, STATE } from "./paths.ts";
import { run } from "./process.ts";
import { BASIC_PACKAGES, GO } from "./versions.ts";

/** The type of an overlay file system in statfs(2). */
const OVERLAY = 0x794c7630;
const isOnOverlay = (path: string): boolean =>
  existsSync(path) ? statfsSync(path).type === OVERLAY : isOnOverlay(dirname(path));
const isLinux = (): boolean => process.platform === "linux";
const isRoot = (): boolean => process.getuid?.() === 0;

/** Each check names what is missing. */
const CHECKS = {
  debian: async (): Promise<string[]> => {
    if (!isLinux() || !hasApt()) return ["Linux with apt, such as Debian or Ubuntu"];
    const names = canInstallPackages() ? [] : missingPackages(BASIC_PACKAGES);
    return names.length === 0 ? [] : [`some packages (sudo apt-get install ${names.join(" ")})`];
  },
  root: async (): Promise<string[]> => (isRoot() ? [] : ["root"]),
  containers: async (): Promise<string[]> => {
    // Only root can try these out.
    if (!isLinux() || !isRoot()) return [];
    const hasNamespaces = (await run("unshare", ["--net", "--mount", "true"], { allowFailure: true })).code === 0;
    const cgroups = cgroupsObstacle();
    return [
      ...(hasNamespaces ? [] : ["the right to make namespaces (a container needs --privileged)"]),
      ...(cgroups === undefined ? [] : [`the host's cgroups (a container needs --privileged --cgroupns=host): ${cgroups}`]),
      ...[STATE, CACHE]
        .filter(isOnOverlay)
        .map((path) => `a file system that is no overlay (a container needs --volume ${path})`),
    ];
  },
  kubernetes: async (version: string): Promise<string[]> =>
    (await canGetKubernetes(version))
      ? []
      : [
          `a source of Kubernetes ${version}: curl with access to dl.k8s.io and github.com, or Go ${GO}; ` +
            "with micromamba on x86-64, the default version needs neither",
        ],
  conda: async (): Promise<string[]> => {
    const obstacle = condaObstacle(MINIO);
    return obstacle === undefined ? [] : [`packages of conda-forge: ${obstacle}`];
  },
};

export type Need = keyof typeof CHECKS;
/** What a cluster needs besides its programs. */
export const HOST_OF_CLUSTER: readonly Need[] = ["debian", "root", "containers"];

export async function missingOf(needs: readonly Need[], kubernetes?: string): Promise<string[]> {
  const version = chooseKubernetes(kubernetes);
  return (await Promise.all([...new Set(needs)].map((need) => CHECKS[need](version)))).flat();
}

export const describeMissing = (missing: readonly string[]): string =>
  ["this machine lacks:", ...missing.map((one) => `  - ${one}`)].join("\n");

/** @throws Error that names all that is missing */
export async function requirePrerequisites(needs: readonly Need[], kubernetes?: string): Promise<void> {
  const missing = await missingOf(needs, kubernetes);
  if (missing.length > 0) throw new Error(describeMissing(missing));
}

import { installPackages } from "./debian.ts";
import { buildKubernetes } from "./kubernetes.ts";
import { buildPause, buildRuntime, type Runtime } from "./node-tools.ts";

/** The folders of all programs of a cluster. */
export type Binaries = Runtime & {
  kubernetes: string;
  pause: string;
  /** The path of crun. If set, the nodes use crun instead of runc. */
  crun?: string;
};

/** Builds every program that is not in the cache. The builds run one at a time, because each uses all cores. */
export async function buildBinaries(kubernetesVersion: string): Promise<Binaries> {
  await installPackages();
  const pause = await buildPause();
  const runtime = await buildRuntime();
  const kubernetes = await buildKubernetes(kubernetesVersion);
  return { kubernetes, pause, ...runtime };
}

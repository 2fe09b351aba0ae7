/**
 * Starts the demo's cluster with scripts/cluster. Each exported function returns a `Way`: a method to get a cluster
 * (ways.ts). The methods differ in where the Kubernetes binaries come from.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { type Binaries, buildBinaries, quickBinaries } from "../cluster/build/all.ts";
import { installPackages } from "../cluster/build/debian.ts";
import { hasGo } from "../cluster/build/go.ts";
import { kubernetesPath } from "../cluster/build/kubernetes.ts";
import { buildPause } from "../cluster/build/node-tools.ts";
import { downloadOfficial, officialPath, Unreachable } from "../cluster/build/official.ts";
import { packagesObstacle } from "../cluster/build/packages.ts";
import { buildProjectImages, down, up } from "../cluster/cluster.ts";
import { imageArchive } from "../cluster/images/catalog.ts";
import { CACHE } from "../cluster/paths.ts";
import { HOST_OF_CLUSTER, missingOf } from "../cluster/prerequisites.ts";
import { step } from "../cluster/progress.ts";
import { DEFAULT_KUBERNETES, GO, kubernetesVersion, NEWEST_KUBERNETES } from "../cluster/versions.ts";
import { connectK8s, installFromSources } from "../driver/k8s.ts";
import { REDIS_IMAGE } from "./adoption.ts";
import type { DemoCluster, Offer, Way } from "./ways.ts";

type Origin = (version: string) => Promise<Binaries>;

const VERSION = kubernetesVersion(NEWEST_KUBERNETES);
const official: Origin = async (version) => ({ ...(await downloadOfficial(version)), pause: await buildPause() });

function asRoot(name: string, check: () => Promise<Offer>): Way {
  return {
    name,
    check: async () => {
      const missing = await missingOf(HOST_OF_CLUSTER);
      return missing.length === 0 ? await check() : { why: `it needs ${missing.join(", and ")}` };
    },
  };
}

/** Returns the `Way` that reuses the Kubernetes binaries of an earlier demo or test. It prefers optimized builds. */
export function fromCache(name: string): Way {
  const origins: [string, Origin][] = [
    [kubernetesPath(VERSION, "optimized"), buildBinaries],
    [officialPath(VERSION), official],
    [kubernetesPath(VERSION, "quick"), quickBinaries],
  ];
  return asRoot("cache", async () => {
    const origin = origins.find(([path]) => existsSync(join(CACHE, path)))?.[1];
    if (origin === undefined) return { why: `it does not have Kubernetes ${VERSION} yet` };
    return { why: `it has Kubernetes ${VERSION} from an earlier run`, start: () => start(name, origin) };
  });
}

/** Returns the `Way` that takes all programs from packages of conda-forge and Debian. */
export function fromPackages(name: string): Way {
  const version = kubernetesVersion(DEFAULT_KUBERNETES);
  return asRoot("packages", async () => {
    const obstacle = packagesObstacle(version);
    if (obstacle !== undefined) return { why: `${obstacle} (with micromamba, nothing has to be compiled)` };
    return {
      why: `conda-forge and Debian have Kubernetes ${version} ready-made`,
      start: () => start(name, buildBinaries, version),
    };
  });
}

/**
 * Returns the `Way` that uses the official Kubernetes binaries. Its `check` already downloads the binaries, and throws
 * if a checksum is wrong.
 */
export function fromDownload(name: string): Way {
  return asRoot("download", async () => {
    try {
      await downloadOfficial(VERSION);
      return { why: "the official binaries have their published checksums", start: () => start(name, official) };
    } catch (error) {
      if (error instanceof Unreachable) return { why: error.message };
      throw error;
    }
  });
}

/** Returns the `Way` that compiles Kubernetes from source. */
export function fromSource(name: string): Way {
  return asRoot("source", async () =>
    (await hasGo())
      ? {
          why: "Go can compile Kubernetes, in 10 to 25 minutes; to save them, install micromamba",
          start: () => start(name, quickBinaries),
        }
      : { why: `Go ${GO} or newer is not installed` },
  );
}

async function start(name: string, binaries: Origin, kubernetes: string = VERSION): Promise<DemoCluster> {
  await installPackages();
  const [images] = await step("get Kubernetes and build the images (only the first run takes long)", () =>
    Promise.all([buildProjectImages("packed"), binaries(kubernetes), imageArchive(REDIS_IMAGE)]),
  );
  // The nodes share the images that they start with. Each of them would unpack a later one for itself.
  await up({ name, nodes: 3, binaries, kubernetes, images: [REDIS_IMAGE, ...images.map(({ archive }) => archive)] });
  const k8s = connectK8s({ cluster: name });
  return {
    k8s,
    install: () => installFromSources(k8s, name, images),
    remove: () => down({ name }),
    removeText: `npm run cluster -- down --name ${name}`,
  };
}

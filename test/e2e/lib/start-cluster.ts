/** Starts a cluster as all tests want it. */
import { env } from "node:process";
import { type Binaries, buildBinaries } from "../../../scripts/cluster/build/all.ts";
import { downloadCrun } from "../../../scripts/cluster/build/crun.ts";
import { up } from "../../../scripts/cluster/cluster.ts";
import { ipFamilyOf } from "../../../scripts/cluster/families.ts";
import { IMAGES } from "../../../scripts/cluster/images/preloaded.ts";
import type { UpOptions } from "../../../scripts/cluster/lifecycle.ts";

/** The server images on the nodes. REDIS_HA_E2E_IMAGES names fewer, for a run that does not need all. */
export const NODE_IMAGES: readonly string[] = env.REDIS_HA_E2E_IMAGES?.split(",") ?? IMAGES;

/** Returns the programs of the clusters. The nodes use crun, unless REDIS_HA_E2E_RUNTIME is `runc`. */
export async function binaries(version: string): Promise<Binaries> {
  const built = await buildBinaries(version);
  return env.REDIS_HA_E2E_RUNTIME === "runc" ? built : { ...built, crun: await downloadCrun() };
}

export type ClusterShape = Pick<UpOptions, "nodes" | "images">;

/** REDIS_HA_E2E_KUBERNETES chooses the version, and REDIS_HA_E2E_IP_FAMILY the addresses. */
export async function startCluster(name: string, shape: ClusterShape = {}): Promise<void> {
  const kubernetes = env.REDIS_HA_E2E_KUBERNETES;
  const ipFamily = ipFamilyOf(env.REDIS_HA_E2E_IP_FAMILY ?? "ipv4");
  // rights.test.ts reads the audit log.
  await up({
    name,
    images: NODE_IMAGES,
    auditLog: true,
    binaries,
    ipFamily,
    ...shape,
    ...(kubernetes === undefined ? {} : { kubernetes }),
  });
}

import { rmSync } from "node:fs";
import { killCgroup, removeCgroup } from "./cgroups.ts";
import { restoreHostSettings } from "./host-settings.ts";
import type { Layout } from "./layout.ts";
import { unmountBelow } from "./mounts.ts";
import { removeNetwork } from "./network.ts";
import { listClusters } from "./state.ts";

/** Removes a cluster's processes, mounts, network and files from the host. Works even if the cluster has crashed. */
export async function removeCluster(layout: Layout): Promise<void> {
  await killCgroup(layout.cgroup);
  await unmountBelow(layout.dir);
  await Promise.all([removeNetwork(layout), removeCgroup(layout.cgroup)]);
  rmSync(layout.dir, { recursive: true, force: true });
  if (listClusters().length > 0) return;
  restoreHostSettings();
}

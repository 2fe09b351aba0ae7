/** Starts the test clusters and installs redis-ha from this checkout. Runs once, before all end-to-end tests. */
import { env } from "node:process";
import type { TestProject } from "vitest/node";
import { PATH } from "../../../kube/paths.ts";
import type { Node } from "../../../kube/types.ts";
import { buildProjectImages, down, load, type ProjectImage } from "../../../scripts/cluster/cluster.ts";
import { step } from "../../../scripts/cluster/progress.ts";
import { connectK8s, installFromSources, type K8s } from "../../../scripts/driver/k8s.ts";
import { NODE_IMAGES, startCluster } from "./start-cluster.ts";

/**
 * REDIS_HA_KEEP=1 keeps the clusters running, so that the next run starts at once. REDIS_HA_KEEP=all also keeps the
 * namespaces of failed tests.
 */
export default async function setup(project: TestProject): Promise<() => Promise<void>> {
  const first = env.REDIS_HA_E2E_CLUSTER ?? "e2e";
  const count = Math.min(project.config.maxWorkers, project.vitest.state.getPaths().length);
  const clusters = Array.from({ length: count }, (_, at) => (at === 0 ? first : `${first}-${at + 1}`));
  const images = step("build redis-ha from this checkout", async () => await buildProjectImages());
  await Promise.all([images, ...clusters.map((cluster) => start(cluster, images))]);
  project.provide("clusters", clusters);
  return async () => {
    if (env.REDIS_HA_KEEP === undefined) for (const name of clusters) await down({ name });
  };
}

async function start(cluster: string, images: Promise<readonly ProjectImage[]>): Promise<void> {
  await startCluster(cluster);
  const k8s = connectK8s({ cluster });
  // Delete leftover namespaces from interrupted runs, and from failed tests with REDIS_HA_KEEP=all.
  await k8s.kubectl(["delete", "namespaces", "-l", "redis-ha-test=true", "--wait=false"]);
  await loadMissing(k8s, cluster);
  const built = await images;
  await step(`install redis-ha in ${cluster}`, async () => await installFromSources(k8s, cluster, built));
  k8s.close();
}

/** Loads the images that a node does not list in its status. */
async function loadMissing(k8s: K8s, cluster: string): Promise<void> {
  const { items } = await k8s.kube.list<Node>(PATH.nodes());
  const missing = NODE_IMAGES.filter(
    (image) => !items.every((node) => node.status?.images?.some(({ names }) => names?.includes(image))),
  );
  if (missing.length > 0) await step(`load ${missing.join(", ")}`, async () => await load(missing, { name: cluster }));
}

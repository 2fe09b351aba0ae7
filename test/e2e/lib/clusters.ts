/** The test files run side by side, each in a cluster that no other file uses at that time (docs/design/kubernetes.md). */
import { env } from "node:process";
import { inject } from "vitest";

declare module "vitest" {
  interface ProvidedContext {
    /** the names of the running clusters, one for each worker of Vitest */
    clusters: readonly string[];
  }
}

/** The names of all clusters of this run. */
export const allClusters = (): readonly string[] => inject("clusters");

/** The name of the cluster of this test file. Throws if Vitest has more workers than there are clusters. */
export function ownCluster(): string {
  const cluster = allClusters()[Number(env.VITEST_POOL_ID) - 1];
  if (cluster === undefined) throw new Error(`the worker ${env.VITEST_POOL_ID} of Vitest has no cluster`);
  return cluster;
}

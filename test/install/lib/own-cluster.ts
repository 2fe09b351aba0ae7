/** The tests of this folder install redis-ha themselves, so each file starts a cluster without it. */
import { env } from "node:process";
import { down } from "../../../scripts/cluster/cluster.ts";
import { connectK8s, type K8s } from "../../../scripts/driver/k8s.ts";
import { type ClusterShape, startCluster } from "../../e2e/lib/start-cluster.ts";

export interface OwnCluster {
  readonly name: string;
  readonly k8s: K8s;
  remove(): Promise<void>;
}

export async function emptyCluster(purpose: string, shape: ClusterShape = {}): Promise<OwnCluster> {
  const name = `${env.REDIS_HA_E2E_CLUSTER ?? "e2e"}-${purpose}`;
  await down({ name });
  await startCluster(name, shape);
  const k8s = connectK8s({ cluster: name });
  return {
    name,
    k8s,
    remove: async () => {
      k8s.close();
      if (env.REDIS_HA_KEEP === undefined) await down({ name });
    },
  };
}

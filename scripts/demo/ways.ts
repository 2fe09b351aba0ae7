/** Chooses how the demo gets its cluster (docs/design/kubernetes.md). Each method, such as kind or --context, is a `Way`. */
import type { K8s } from "../driver/k8s.ts";

export interface DemoCluster {
  readonly k8s: K8s;
  /** Installs redis-ha. */
  install(): Promise<void>;
  remove(): Promise<void>;
  /** the command with which the user removes everything later */
  readonly removeText: string;
  /** the kubeconfig, if kubectl does not find the cluster without it */
  readonly kubeconfig?: string;
}

/** The result of `Way.check`. `start` is set only if the `Way` is usable. `why` explains why it is usable or not. */
export interface Offer {
  readonly why: string;
  readonly start?: () => Promise<DemoCluster>;
}

export interface Way {
  readonly name: string;
  check(): Promise<Offer>;
}

/**
 * Starts a cluster in the first usable way. Prints why each checked way is used or skipped. Throws if no way is usable.
 */
export async function startFirst(ways: readonly Way[], print: (text: string) => void): Promise<DemoCluster> {
  for (const { name, check } of ways) {
    const { why, start } = await check();
    print(`${start === undefined ? "skipping" : "using"} ${name}: ${why}`);
    if (start !== undefined) return await start();
  }
  throw new Error(
    "no cluster can be started: name your cluster with --context, or install micromamba (Linux, as root), or Docker, kubectl and kind",
  );
}

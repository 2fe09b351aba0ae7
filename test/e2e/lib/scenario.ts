/**
 * `test` for the real cluster: each test gets its own namespace with a client pod, and a failure comes with
 * diagnostics.
 */
import { env } from "node:process";
import { test as base } from "vitest";
import { ClientPod } from "./client-pod.ts";
import { ownCluster } from "./clusters.ts";
import { diagnose } from "./diagnose.ts";
import { Group } from "./group.ts";
import { connectK8s, type K8s } from "./k8s.ts";
import { makeNamespace, removeNamespace } from "./namespace.ts";
import { say } from "./wait.ts";

export interface Space {
  readonly namespace: string;
  readonly client: ClientPod;
  /**
   * The group with this name in the namespace. `anew`: forget what was read from an earlier group with the same name.
   */
  group(cluster?: string, options?: { anew?: boolean }): Group;
  /** kubectl apply in this namespace, from a file or from YAML text. */
  apply(source: { file: string } | { yaml: string }): Promise<void>;
}

interface Fixtures {
  k8s: K8s;
  space: Space;
}

export const test = base.extend<Fixtures>({
  // biome-ignore lint/correctness/noEmptyPattern: the test runner reads the names from this very pattern
  k8s: async ({}, use) => {
    const k8s = connectK8s({ cluster: ownCluster() });
    await use(k8s);
    k8s.close();
  },
  space: async ({ k8s, task }, use) => {
    const namespace = await makeNamespace(k8s);
    const client = await ClientPod.start(k8s, namespace);
    const groups = new Map<string, Group>();
    await use({
      namespace,
      client,
      group: (cluster = "cache", { anew = false } = {}) => {
        const existing = anew ? undefined : groups.get(cluster);
        const group = existing ?? new Group(k8s, client, namespace, cluster);
        groups.set(cluster, group);
        return group;
      },
      apply: async (source) => {
        if ("file" in source) await k8s.kubectl(["-n", namespace, "apply", "-f", source.file]);
        else await k8s.kubectl(["-n", namespace, "apply", "-f", "-"], { input: source.yaml });
      },
    });
    if (task.result?.state === "fail")
      say(`${task.name} in ${namespace}\n${await diagnose(k8s, namespace, [...groups.values()])}`);
    if (env.REDIS_HA_KEEP === "all" && task.result?.state === "fail") say(`kept: namespace ${namespace}`);
    else await removeNamespace(k8s, namespace);
  },
});

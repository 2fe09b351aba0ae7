/**
 * Extends Vitest's `test` for a real cluster. The fixtures provide a namespace with a client pod, and print diagnostics
 * after a failure.
 */
import { join } from "node:path";
import { env } from "node:process";
import { test as base } from "vitest";
import { ClientPod } from "../../../scripts/driver/client-pod.ts";
import { Group, WHOLE_MS } from "../../../scripts/driver/group.ts";
import { connectK8s, EXAMPLES, type K8s } from "../../../scripts/driver/k8s.ts";
import { say, waitUntil } from "../../../scripts/driver/wait.ts";
import { ownCluster } from "./clusters.ts";
import { diagnose } from "./diagnose.ts";
import { makeNamespace, removeNamespace } from "./namespace.ts";

export interface Space {
  readonly namespace: string;
  readonly client: ClientPod;
  /**
   * The group with this name in the namespace. Each call returns the same object, which caches the password.
   * With `anew`, returns a new object, which reads the Secret again.
   */
  group(cluster?: string, options?: { anew?: boolean }): Group;
  /** kubectl apply in this namespace, from a file or from YAML text. */
  apply(source: { file: string } | { yaml: string }): Promise<void>;
}

interface Fixtures {
  $file: { k8s: K8s; sharedSpace: OpenSpace };
  $test: { space: Space; sharedGroup: Group };
}

interface OpenSpace extends Space {
  /** Prints the state of the namespace and its groups after a test has failed. */
  reportFailure(testName: string): Promise<void>;
  /** Deletes the namespace. With REDIS_HA_KEEP=all, the namespace stays if a failure was reported. */
  close(): Promise<void>;
}

async function openSpace(k8s: K8s): Promise<OpenSpace> {
  const namespace = await makeNamespace(k8s);
  const client = await ClientPod.create(k8s, namespace);
  const groups = new Map<string, Group>();
  let hasFailed = false;
  return {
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
    reportFailure: async (testName) => {
      hasFailed = true;
      say(`${testName} in ${namespace}\n${await diagnose(k8s, namespace, [...groups.values()])}`);
    },
    close: async () => {
      if (env.REDIS_HA_KEEP === "all" && hasFailed) say(`kept: namespace ${namespace}`);
      else await removeNamespace(k8s, namespace);
    },
  };
}

/**
 * Vitest's `test` with two fixtures to choose from. `space` is a new namespace with only a client pod.
 * `sharedGroup` is a running quickstart group that all tests of the file share.
 * A test that uses `sharedGroup` must stop its writers at the end, and must leave the group with three pods.
 */
export const test = base.extend<Fixtures>({
  k8s: [
    // biome-ignore lint/correctness/noEmptyPattern: the test runner reads the names from this very pattern
    async ({}, use) => {
      const k8s = connectK8s({ cluster: ownCluster() });
      await use(k8s);
      k8s.close();
    },
    { scope: "file" },
  ],
  space: async ({ k8s, task }, use) => {
    const space = await openSpace(k8s);
    await use(space);
    if (task.result?.state === "fail") await space.reportFailure(task.name);
    await space.close();
  },
  sharedSpace: [
    async ({ k8s }, use) => {
      const space = await openSpace(k8s);
      await space.apply({ file: join(EXAMPLES, "quickstart.yaml") });
      await use(space);
      await space.close();
    },
    { scope: "file" },
  ],
  sharedGroup: async ({ sharedSpace, task }, use) => {
    const group = sharedSpace.group();
    const whole = async (): Promise<unknown> => await group.whole({ replicas: 2, sentinels: 3 });
    await waitUntil("a whole group", WHOLE_MS, whole).catch(async (error: unknown) => {
      await sharedSpace.reportFailure(task.name);
      throw error;
    });
    await use(group);
    if (task.result?.state === "fail") await sharedSpace.reportFailure(task.name);
  },
});

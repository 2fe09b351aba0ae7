/** The workload `cache` of the tests that follow advice, with keys that must outlast each step. */
import { expect } from "vitest";
import { PATH } from "../../kube/paths.ts";
import type { Pod } from "../../kube/types.ts";
import type { AdvisedWorkload } from "../../model/advice/kubectl.ts";
import { ANNOTATION } from "../../model/names.ts";
import { isReady } from "../../scripts/driver/group.ts";
import type { K8s } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { STEP_MS } from "./printed.ts";

export const REDIS_7 = "docker.io/library/redis:7";
export const IN_GROUP = { [ANNOTATION.cluster]: "cache" };
const KEYS = "500";

/** What a test adds to the plainest manifest. */
interface Manifest {
  readonly spec?: object;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly pod?: object;
  readonly server?: object;
}

export class Cache {
  readonly workload: AdvisedWorkload;
  readonly #k8s: K8s;

  constructor(k8s: K8s, namespace: string, kind: AdvisedWorkload["kind"]) {
    this.#k8s = k8s;
    this.workload = { namespace, kind, name: "cache" };
  }

  async kubectl(...args: readonly string[]): Promise<string> {
    return (await this.#k8s.kubectl(["-n", this.workload.namespace, ...args], { timeoutMs: STEP_MS })).stdout.trim();
  }

  async applyObject(apiVersion: string, kind: string, name: string, spec: object): Promise<void> {
    const input = JSON.stringify({ apiVersion, kind, metadata: { name }, spec });
    await this.#k8s.kubectl(["-n", this.workload.namespace, "apply", "-f", "-"], { input });
  }

  async apply({ spec, annotations, pod, server }: Manifest): Promise<void> {
    const labels = { app: "cache" };
    const containers = [{ name: "redis", image: REDIS_7, imagePullPolicy: "IfNotPresent", ...server }];
    const template = { metadata: { labels, annotations }, spec: { containers, ...pod } };
    const kind = this.workload.kind === "deployment" ? "Deployment" : "StatefulSet";
    await this.applyObject("apps/v1", kind, "cache", { replicas: 1, selector: { matchLabels: labels }, template, ...spec });
  }

  /** Waits until there are just this many pods, and all are Ready. */
  async untilPods(count: number): Promise<readonly Pod[]> {
    return await waitUntil(`${count} Ready pods`, STEP_MS, async () => {
      const { items } = await this.#k8s.kube.list<Pod>(PATH.pods(this.workload.namespace), {
        query: { labelSelector: "app=cache" },
      });
      expect(items.map((pod) => isReady(pod) && pod.metadata?.deletionTimestamp === undefined)).toEqual(Array(count).fill(true));
      return items;
    });
  }

  async untilRolledOut(count: number): Promise<readonly Pod[]> {
    await this.kubectl("rollout", "status", `${this.workload.kind}/cache`);
    return await this.untilPods(count);
  }

  /** Repeats a command until it gets this reply through the Service. */
  async untilReply(service: string, reply: string, ...words: readonly string[]): Promise<void> {
    const client = ["exec", `${this.workload.kind}/cache`, "-c", "redis", "--", "redis-cli", "-h", service];
    await waitUntil(`the reply ${reply}`, STEP_MS, async () => expect(await this.kubectl(...client, ...words)).toBe(reply));
  }

  async fill(service = "cache-master"): Promise<void> {
    await this.untilReply(service, KEYS, "eval", `for i = 1, ${KEYS} do redis.call('set', i, i) end return ${KEYS}`, "0");
  }

  /** The script also writes, so only a master that works can run it. */
  async expectKeys(service = "cache-master"): Promise<void> {
    await this.untilReply(service, KEYS, "eval", "redis.call('set', 1, 1) return redis.call('dbsize')", "0");
  }
}

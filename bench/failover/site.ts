/**
 * The cluster of the benchmark. redis-ha is installed, and the last node is reserved for the clients. Each tested group
 * with its clients (a `Stack`) has its own namespace.
 */

import { messageOf } from "../../model/text/error.ts";
import { heal, nodeNames } from "../../scripts/cluster/cluster.ts";
import { ClientPod } from "../../scripts/driver/client-pod.ts";
import { connectK8s, installFromSources, type K8s } from "../../scripts/driver/k8s.ts";
import { say, waitUntil } from "../../scripts/driver/wait.ts";
import { diagnose } from "../../test/e2e/lib/diagnose.ts";
import { untilWebhookAnswers } from "../../test/e2e/lib/installation.ts";
import { PlainStack } from "./plain-stack.ts";
import { RedisHaStack, type Variant } from "./redis-ha-stack.ts";
import { SentinelStack } from "./sentinel-stack.ts";

export class Site {
  readonly k8s: K8s;
  readonly cluster: string;
  readonly image: string;
  /**
   * the node that runs the clients and HAProxy. It runs no group member, so the clients keep running when a member's
   * node fails.
   */
  readonly clientNode: string;
  /** the other nodes */
  readonly groupNodes: readonly string[];
  #namespaces: string[] = [];
  #stack: RedisHaStack | undefined;

  private constructor(k8s: K8s, cluster: string, image: string, nodes: readonly string[]) {
    this.k8s = k8s;
    this.cluster = cluster;
    this.image = image;
    this.clientNode = nodes.at(-1) ?? "";
    this.groupNodes = nodes.slice(0, -1);
  }

  static async open(cluster: string, image: string, install = installFromSources): Promise<Site> {
    const k8s = connectK8s({ cluster });
    await install(k8s, cluster);
    const nodes = nodeNames({ name: cluster });
    for (const node of nodes) {
      await heal(node, { name: cluster });
      await k8s.kubectl(["uncordon", node]);
    }
    const site = new Site(k8s, cluster, image, nodes);
    await k8s.kubectl(["cordon", site.clientNode]);
    return site;
  }

  async redisHaStack(variant: Variant = {}): Promise<RedisHaStack> {
    const namespace = await this.#namespace("redis-ha");
    const client = await ClientPod.start(this.k8s, namespace, "client", this.clientNode);
    const stack = new RedisHaStack(this.k8s, namespace, this.cluster, client);
    // After a fault of the control plane, the webhook can be without endpoints for a moment.
    await untilWebhookAnswers(this.k8s);
    await stack.deploy(this.image, variant);
    this.#stack = stack;
    return stack;
  }

  async sentinelStack(): Promise<SentinelStack> {
    const namespace = await this.#namespace("sentinel");
    const [sentinel, haproxy] = await Promise.all(
      ["asks-sentinels", "behind-haproxy"].map(async (name) => await ClientPod.start(this.k8s, namespace, name, this.clientNode)),
    );
    if (sentinel === undefined || haproxy === undefined) throw new Error("no clients");
    const sentinelStack = new SentinelStack(this.k8s, namespace, this.cluster, { sentinel, haproxy });
    await sentinelStack.deploy(this.image, this.clientNode);
    return sentinelStack;
  }

  async plainStack(): Promise<PlainStack> {
    const namespace = await this.#namespace("plain");
    const client = await ClientPod.start(this.k8s, namespace, "client", this.clientNode);
    const stack = new PlainStack(this.k8s, namespace, this.cluster, client);
    await stack.deploy(this.image);
    return stack;
  }

  /** Prints the information that explains a failed run. */
  async explain(): Promise<void> {
    const groups = this.#stack === undefined ? [] : [this.#stack.group];
    for (const namespace of this.#namespaces) {
      say(await diagnose(this.k8s, namespace, groups).catch(messageOf));
    }
  }

  /** Deletes the namespaces of the stacks. redis-ha stays installed, and the clients' node stays cordoned. */
  async close(): Promise<void> {
    const namespaces = this.#namespaces;
    this.#namespaces = [];
    this.#stack = undefined;
    for (const namespace of namespaces) await this.#remove(namespace);
  }

  async #namespace(what: string): Promise<string> {
    const namespace = `bench-${what}-${Date.now().toString(36)}`;
    await this.k8s.kube.create("/api/v1/namespaces", { metadata: { name: namespace } });
    this.#namespaces.push(namespace);
    await waitUntil("the service account", 10_000, async () => {
      await this.k8s.kube.get(`/api/v1/namespaces/${namespace}/serviceaccounts/default`);
    });
    return namespace;
  }

  /** Deletes a namespace. Force-deletes its pods first, so that they do not slow down the next measurement. */
  async #remove(namespace: string): Promise<void> {
    const quick = { allowFailure: true };
    await this.k8s.kubectl(["-n", namespace, "delete", "deployments,statefulsets", "--all", "--cascade=orphan"], quick);
    await this.k8s.kubectl(["-n", namespace, "delete", "replicasets,pods", "--all", "--force", "--grace-period=0"], quick);
    await this.k8s.kube.remove(`/api/v1/namespaces/${namespace}`);
  }
}

/**
 * Deploys and inspects a Redis group that redis-ha manages. The group is the quickstart's Deployment with one pod per
 * node, so that a node fault affects only one pod.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parse, stringify } from "yaml";
import type { Timeline } from "../../handlers/act/keep-timeline.ts";
import { ANNOTATION, masterName, REQUEST, SENTINEL_PORT } from "../../model/names.ts";
import { SENTINELS } from "../../model/timing.ts";
import type { ClientPod, Target, Where } from "../../scripts/driver/client-pod.ts";
import { Group } from "../../scripts/driver/group.ts";
import { EXAMPLES, type K8s } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import type { ClientPath, MasterSeen, Stack } from "./stack.ts";

const STEPS_MS = 8000;
export const EXPECTED = { replicas: 2, sentinels: 3 };

interface Manifest {
  spec: {
    selector: { matchLabels: Record<string, string> };
    template: {
      metadata: { annotations: Record<string, string> };
      spec: { affinity?: object; volumes?: object[]; containers: { image: string; args?: string[]; volumeMounts?: object[] }[] };
    };
  };
}

export interface Variant {
  /** the data directory is an in-memory volume of 48 MiB */
  readonly smallDisk?: boolean;
  /** the group has the annotation `durability: replicated` (docs/promise.md) */
  readonly durable?: boolean;
  /** the servers accept DEBUG; needs Redis 7 or newer */
  readonly debug?: boolean;
  /** the servers have the settings of ALWAYS_FSYNC */
  readonly alwaysFsync?: boolean;
}

export const ALWAYS_FSYNC = {
  container: { args: ["--appendonly", "yes", "--appendfsync", "always"], volumeMounts: [{ name: "data", mountPath: "/data" }] },
  volumes: [{ name: "data", emptyDir: {} }],
};

/**
 * Returns the quickstart's Deployment with one pod per node. The anti-affinity ignores pods of other revisions, so that
 * a roll-out can put a new pod on a node that still runs an old pod.
 */
export function manifestOf(
  image: string,
  { smallDisk = false, durable = false, debug = false, alwaysFsync = false }: Variant = {},
): string {
  const manifest = parse(readFileSync(join(EXAMPLES, "quickstart.yaml"), "utf8")) as Manifest;
  const { spec } = manifest;
  const apart = { labelSelector: spec.selector, matchLabelKeys: ["pod-template-hash"], topologyKey: "kubernetes.io/hostname" };
  spec.template.spec.affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [apart] } };
  for (const container of spec.template.spec.containers) {
    container.image = image;
    if (debug) container.args = ["--enable-debug-command", "yes"];
    if (alwaysFsync) Object.assign(container, ALWAYS_FSYNC.container);
    if (smallDisk) container.volumeMounts = [{ name: "data", mountPath: "/data" }];
  }
  if (durable) spec.template.metadata.annotations[ANNOTATION.durability] = "replicated";
  if (alwaysFsync) spec.template.spec.volumes = ALWAYS_FSYNC.volumes;
  if (smallDisk) spec.template.spec.volumes = [{ name: "data", emptyDir: { medium: "Memory", sizeLimit: "48Mi" } }];
  return stringify(manifest, { version: "1.1" });
}

export class RedisHaStack implements Stack {
  readonly k8s: K8s;
  readonly namespace: string;
  readonly cluster: string;
  readonly group: Group;
  readonly selector = "redis-ha.io/has-redis=true";
  readonly workload: string = "deployment/cache";
  readonly masterMayReturn = false;
  #where: Where | undefined;
  #refusesHellos = false;

  constructor(k8s: K8s, namespace: string, cluster: string, client: ClientPod) {
    this.k8s = k8s;
    this.namespace = namespace;
    this.cluster = cluster;
    this.group = new Group(k8s, client, namespace);
  }

  /** Applies the manifest. Does not wait for the pods: call `whole` to check that the group is complete. */
  async deploy(image: string, variant: Variant = {}): Promise<void> {
    await this.k8s.kubectl(["-n", this.namespace, "apply", "-f", "-"], { input: manifestOf(image, variant) });
  }

  get paths(): ClientPath[] {
    if (this.#where === undefined) throw new Error("the group was not whole yet");
    return [{ solution: "redis-ha", client: this.group.client, where: this.#where }];
  }

  async master(): Promise<MasterSeen> {
    const { name, pod } = await this.group.master();
    return { pod: name, node: pod.spec?.nodeName ?? "" };
  }

  async addressOf(): Promise<Target> {
    return await this.group.throughService();
  }

  async whole(): Promise<void> {
    await this.group.whole(EXPECTED, { lists: false });
    this.#where ??= await this.group.throughService();
  }

  async handover(): Promise<void> {
    await this.k8s.kubectl([
      "-n",
      this.namespace,
      "annotate",
      "--overwrite",
      "service",
      "cache-master",
      `${REQUEST.handover}=any`,
    ]);
  }

  /**
   * A stand-in for sentinels that refuse the hello message: an ACL rule forbids PUBLISH. A new pod lacks the rule, so
   * call this before each run. The handlers learn of the rule only during the change of master, which is the slower case.
   */
  async refuseHellos(refuses: boolean): Promise<void> {
    if (!refuses && !this.#refusesHellos) return;
    this.#refusesHellos = refuses;
    for (const { status } of await this.group.pods()) {
      const sentinel = await this.group.at(status?.podIP ?? "", SENTINEL_PORT);
      await this.group.client.command(sentinel, "ACL", "SETUSER", "default", refuses ? "-publish" : "+publish");
      // The handlers check a sentinel again on a new connection.
      if (!refuses) await this.group.client.command(sentinel, "CLIENT", "KILL", "TYPE", "normal");
    }
    if (!refuses) await sleep(2 * SENTINELS.helloCheckMs);
  }

  /** The highest config-epoch of all sentinels. */
  async epoch(): Promise<number> {
    const { client, namespace, cluster } = this.group;
    const epochs = await Promise.all(
      (await this.group.pods()).map(async ({ status }) => {
        const sentinel = await this.group.at(status?.podIP ?? "", SENTINEL_PORT);
        const reply = await client.command(sentinel, "SENTINEL", "MASTER", masterName(namespace, cluster));
        const list = Array.isArray(reply) ? reply.map(String) : [];
        return Number(list[list.indexOf("config-epoch") + 1]);
      }),
    );
    return Math.max(...epochs);
  }

  /**
   * Waits for the timeline: the handlers' record of the steps of a change of master. The handlers store it only
   * after they have closed the old connections. Returns undefined if there is no timeline after STEPS_MS.
   */
  async steps(since: string): Promise<Timeline | undefined> {
    return await waitUntil("the timeline", STEPS_MS, async () => {
      // Read the timelines from the Service, because older versions of redis-ha (--before) also store them there. If
      // this wait timed out for one version, that version would get longer pauses between runs than the other.
      const all = await this.group.timelines();
      const found = all.find(({ startedAt }) => startedAt >= since);
      if (found === undefined) throw new Error("the handlers have not stored it yet");
      return found;
    }).catch(() => undefined);
  }
}

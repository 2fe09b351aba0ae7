/** The workload `cache` of the tests that follow advice, with keys that must outlast each step. */
import { expect } from "vitest";
import { PATH } from "../../kube/paths.ts";
import type { CoreEvent, Pod } from "../../kube/types.ts";
import type { Advice } from "../../model/advice/advice.ts";
import type { AdvisedWorkload } from "../../model/advice/kubectl.ts";
import type { GroupId } from "../../model/facts.ts";
import { ANNOTATION, LABEL, REDIS_PORT } from "../../model/names.ts";
import { isReady } from "../../scripts/driver/group.ts";
import type { K8s } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { CLAIM_SPEC } from "../adoption-table.ts";
import { outputOf, STEP_MS, untilSlowly } from "./printed.ts";

export const REDIS_7 = "docker.io/library/redis:7";
export const IN_GROUP = { [ANNOTATION.cluster]: "cache" };
const KEYS = "500";

/** What a test adds to the plainest manifest. */
export interface Manifest {
  readonly spec?: object;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly pod?: object;
  readonly server?: object;
  /** a container in front of the server's, which does nothing */
  readonly sidecar?: object;
}

const DATA_MOUNT = { volumeMounts: [{ name: "data", mountPath: "/data" }] };
export const onVolume = (source: object): Manifest => ({ pod: { volumes: [{ name: "data", ...source }] }, server: DATA_MOUNT });
export const ON_CLAIMS = {
  spec: { podManagementPolicy: "Parallel", volumeClaimTemplates: [{ metadata: { name: "data" }, spec: CLAIM_SPEC }] },
  server: DATA_MOUNT,
};

export class Cache {
  readonly k8s: K8s;
  readonly namespace: string;
  readonly group: GroupId;
  readonly workload: AdvisedWorkload;
  /** the Service of the clients */
  service = "cache-master";
  /** the options with which redis-cli logs in */
  login: readonly string[] = [];

  constructor(k8s: K8s, namespace: string, kind: AdvisedWorkload["kind"], name = "cache") {
    this.k8s = k8s;
    this.namespace = namespace;
    this.group = { namespace, cluster: "cache" };
    this.workload = { namespace, kind, name };
  }

  /** Another workload in the same namespace. */
  other(kind: AdvisedWorkload["kind"], name = "cache"): Cache {
    return new Cache(this.k8s, this.namespace, kind, name);
  }

  readonly status = (): Promise<string> => outputOf("status", "-n", this.namespace, "cache")();
  readonly doctor = (): Promise<string> => outputOf("doctor", "--verbose", "-n", this.namespace)();
  readonly events = async (): Promise<string> => {
    const { items } = await this.k8s.kube.list<CoreEvent>(PATH.events(this.namespace), {
      query: { fieldSelector: "source=redis-ha" },
    });
    return [...new Set(items.map(({ reason, message }) => `${reason}: ${message}`))].join("\n");
  };

  async kubectl(...args: readonly string[]): Promise<string> {
    return (await this.k8s.kubectl(["-n", this.namespace, ...args], { timeoutMs: STEP_MS })).stdout.trim();
  }

  /** Runs `kubectl VERB KIND/NAME WORDS`. */
  async change(verb: string, ...words: readonly string[]): Promise<string> {
    return await this.kubectl(...verb.split(" "), `${this.workload.kind}/${this.workload.name}`, ...words);
  }

  /** Returns kubectl's warnings. */
  async applyObject(apiVersion: string, kind: string, name: string, spec: object, ...flags: readonly string[]): Promise<string> {
    const input = JSON.stringify({ apiVersion, kind, metadata: { name }, spec });
    return (await this.k8s.kubectl(["-n", this.namespace, "apply", "-f", "-", ...flags], { input })).stderr;
  }

  async apply({ spec, annotations = IN_GROUP, pod, server, sidecar }: Manifest, ...flags: readonly string[]): Promise<string> {
    const { name } = this.workload;
    const labels = { app: name };
    const image = { image: REDIS_7, imagePullPolicy: "IfNotPresent" };
    const idle = { ...image, command: ["sh", "-c", "trap exit TERM; sleep infinity & wait"], ...sidecar };
    const containers = [...(sidecar === undefined ? [] : [idle]), { name: "redis", ...image, ...server }];
    const template = { metadata: { labels, annotations }, spec: { containers, ...pod } };
    const kind = this.workload.kind === "deployment" ? "Deployment" : "StatefulSet";
    return await this.applyObject(
      "apps/v1",
      kind,
      name,
      { replicas: 1, selector: { matchLabels: labels }, template, ...spec },
      ...flags,
    );
  }

  async rollOut(manifest: Manifest, replicas = 1): Promise<readonly Pod[]> {
    await this.apply({ ...manifest, spec: { replicas, ...manifest.spec } });
    return await this.untilRolledOut(replicas);
  }

  /** Starts a group, and writes the keys. */
  async start(manifest: Manifest = {}, replicas = 1): Promise<readonly Pod[]> {
    const pods = await this.rollOut(manifest, replicas);
    await this.fill();
    return pods;
  }

  /** Starts servers without redis-ha behind the Service `cache`, and writes the keys into each. */
  async startPlain(manifest: Manifest = {}, replicas = 1, port = REDIS_PORT): Promise<readonly Pod[]> {
    this.service = "cache";
    await this.applyObject("v1", "Service", "cache", { selector: { app: "cache" }, ports: [{ port }] });
    const pods = await this.rollOut({ ...manifest, annotations: {} }, replicas);
    for (const { status } of pods) await this.fill(status?.podIP);
    return pods;
  }

  async adopt(...annotations: readonly string[]): Promise<void> {
    await this.change("annotate", `${ANNOTATION.cluster}=cache`, ...annotations);
  }

  async scale(replicas: number): Promise<readonly Pod[]> {
    await this.change("scale", `--replicas=${replicas}`);
    return await this.untilPods(replicas);
  }

  async pods(role?: "master" | "replica"): Promise<readonly Pod[]> {
    const labelSelector = `app=${this.workload.name}${role === undefined ? "" : `,${LABEL.role}=${role}`}`;
    return (await this.k8s.kube.list<Pod>(PATH.pods(this.namespace), { query: { labelSelector } })).items;
  }

  /** Waits until there are just this many pods, and all are Ready. */
  async untilPods(count: number): Promise<readonly Pod[]> {
    return await waitUntil(`${count} Ready pods in ${this.namespace}`, STEP_MS, async () => {
      const pods = await this.pods();
      expect(pods.map((pod) => isReady(pod) && pod.metadata?.deletionTimestamp === undefined)).toEqual(Array(count).fill(true));
      return pods;
    });
  }

  async untilRolledOut(count: number): Promise<readonly Pod[]> {
    await this.change("rollout status");
    return await this.untilPods(count);
  }

  /** Runs a program in the server's container of one pod. */
  async exec(...words: readonly string[]): Promise<string> {
    return await this.change("exec", "-c", "redis", "--", ...words);
  }

  /** Repeats a command until it gets this reply. */
  async untilReply(host: string, reply: string, ...words: readonly string[]): Promise<void> {
    const client = ["timeout", "10", "redis-cli", "-h", host, ...this.login];
    await untilSlowly(`the reply ${reply} in ${this.namespace}`, async () =>
      expect(await this.exec(...client, ...words)).toBe(reply),
    );
  }

  async fill(host = this.service): Promise<void> {
    await this.untilReply(host, KEYS, "eval", `for i = 1, ${KEYS} do redis.call('set', i, i) end return ${KEYS}`, "0");
  }

  /** The script also writes, so only a master that works can run it. */
  async expectKeys(count = KEYS): Promise<void> {
    const script = `redis.call('incr', 'writes') local n = 0 for i = 1, ${KEYS} do n = n + redis.call('exists', i) end return n`;
    await this.untilReply(this.service, count, "eval", script, "0");
  }

  /** Waits until the group is well, has its keys, and no longer gets these pieces. */
  async expectMended(...pieces: readonly Advice[]): Promise<void> {
    await this.expectKeys();
    await untilSlowly(`a well group in ${this.namespace}`, async () => {
      const status = await this.status();
      expect(status).toContain("cache  ok");
      for (const { text } of pieces) expect(status).not.toContain(text);
    });
  }
}

export const nameOf = (pod: Pod | undefined): string => pod?.metadata?.name ?? "";

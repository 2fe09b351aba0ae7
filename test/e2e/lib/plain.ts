/** A plain Redis with data and clients, for the tests of the adoption. */
import { dirname } from "node:path";
import { env } from "node:process";
import { expect } from "vitest";
import { PATH } from "../../../kube/paths.ts";
import type { Deployment, Pod } from "../../../kube/types.ts";
import { ANNOTATION, LABEL, REDIS_PORT } from "../../../model/names.ts";
import { POD_NAME_LABEL } from "../../../model/workloads/stateful-set.ts";
import { kubectlCommand } from "../../../scripts/cluster/operate.ts";
import { run } from "../../../scripts/cluster/process.ts";
import type { Target } from "../../../scripts/driver/client-pod.ts";
import { isReady } from "../../../scripts/driver/group.ts";
import type { K8s } from "../../../scripts/driver/k8s.ts";
import { waitUntil } from "../../../scripts/driver/wait.ts";
import type { JsonObject } from "../../../webhook/json.ts";
import { type Cell, CLAIM_SPEC, PASSWORD, plainWorkload, replicates } from "../../adoption-table.ts";
import { script } from "./data.ts";
import type { Space } from "./scenario.ts";

export const STEP_MS = 240_000;
export const KEYS = 1000;
const SEED = `for i = 1, ${KEYS} do redis.call('set', 'seed:' .. i, i) end`;
const COUNT = `local n = 0 for i = 1, ${KEYS} do n = n + redis.call('exists', 'seed:' .. i) end return n`;

export { PASSWORD };

export interface Extras {
  /** fields of the pod's spec */
  readonly pod?: JsonObject;
  /** fields of the claim's spec */
  readonly claim?: JsonObject;
  /** further objects of the manifest */
  readonly objects?: readonly JsonObject[];
  /** there is only the headless Service `cache-pods` */
  readonly isHeadless?: boolean;
  /** replaces `kubectl apply` */
  readonly apply?: (manifest: string) => Promise<unknown>;
}

/** The workload `cache`, and the Service `redis` that its clients use. */
export class Plain {
  readonly #k8s: K8s;
  readonly #space: Space;
  readonly #cell: Cell;
  readonly target: Target;

  constructor(k8s: K8s, space: Space, cell: Cell, login: Partial<Target> = {}) {
    this.#k8s = k8s;
    this.#space = space;
    this.#cell = cell;
    this.target = { host: "redis", port: REDIS_PORT, ...login };
  }

  /** Starts the workload, and writes the same keys into each server that takes writes. Returns the manifest. */
  async start(server: JsonObject = {}, { pod, objects = [], isHeadless, apply, claim: fields }: Extras = {}): Promise<string> {
    const service = (name: string, spec: JsonObject): JsonObject => ({
      ...{ apiVersion: "v1", kind: "Service", metadata: { name } },
      spec: { selector: { app: "cache" }, ports: [{ port: this.target.port }], ...spec },
    });
    const claim = {
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      metadata: { name: "cache" },
      spec: { ...CLAIM_SPEC, ...fields },
    };
    const isPinned = replicates(this.#cell) && server.command === undefined;
    const items = [
      ...objects,
      service("cache-pods", { clusterIP: "None" }),
      ...(isHeadless ? [] : [service("redis", isPinned ? { selector: { app: "cache", [POD_NAME_LABEL]: "cache-0" } } : {})]),
      ...(this.#cell.storage === "claim" ? [claim] : []),
      plainWorkload(this.#cell, server, pod),
    ];
    const yaml = JSON.stringify({ apiVersion: "v1", kind: "List", items });
    await (apply?.(yaml) ?? this.#space.apply({ yaml }));
    await waitUntil("the plain pods with their data", STEP_MS, async () => {
      const pods = await this.pods();
      expect(pods.filter(isReady)).toHaveLength(this.#cell.pods);
      for (const { status } of pods) {
        const target = { ...this.target, host: status?.podIP ?? "" };
        const info = String(await this.#space.client.command(target, "INFO", "replication"));
        if (info.includes("role:master")) await script(this.#space.client, target, SEED);
        expect(await script(this.#space.client, target, COUNT)).toBe(KEYS);
      }
      await this.#space.client.command(this.target, "PING");
    });
    return yaml;
  }

  async spec(): Promise<Deployment["spec"]> {
    const path = this.#cell.kind === "Deployment" ? PATH.deployments : PATH.statefulSets;
    return (await this.#k8s.kube.get<Deployment>(path(this.#space.namespace, "cache"))).spec;
  }

  async pods(): Promise<Pod[]> {
    return (await this.#k8s.kube.list<Pod>(PATH.pods(this.#space.namespace), { query: { labelSelector: "app=cache" } })).items;
  }

  /** Runs `kubectl VERB KIND cache WORDS`, and returns the refusal, or "". */
  async change(verb: string, ...words: readonly string[]): Promise<string> {
    const args = ["-n", this.#space.namespace, verb, this.#cell.kind, "cache", ...words];
    const { code, stderr } = await this.#k8s.kubectl(args, { allowFailure: true });
    return code === 0 ? "" : stderr;
  }

  /** Runs printed commands in a shell, as a user who copies them does. */
  async runPrinted(commands: string): Promise<void> {
    expect(commands).toMatch(/^\s*kubectl /);
    if (!("cluster" in this.#k8s.where)) throw new Error("this test needs a cluster of scripts/cluster");
    const kubectl = await kubectlCommand([], { name: this.#k8s.where.cluster });
    const PATH = `${dirname(kubectl.command)}:${env.PATH}`;
    await run("sh", ["-ec", commands], { env: { ...kubectl.env, PATH, PASSWORD }, timeoutMs: STEP_MS });
  }

  /** Waits until all pods are Ready members of the group, and the Service of the clients leads to its master. */
  async untilGroup(atLeast = 1): Promise<void> {
    await waitUntil("the group", STEP_MS, async () => {
      const pods = await this.pods();
      const roles = pods.map((pod) => (isReady(pod) ? (pod.metadata?.labels?.[LABEL.role] ?? "plain") : "not Ready")).sort();
      expect(roles).toEqual(["master", ...Array<string>(Math.max(atLeast, pods.length) - 1).fill("replica")]);
      for (const host of [this.target.host, "cache-master"])
        for (let round = 0; round < 10; round += 1) await this.#space.client.command({ ...this.target, host }, "SET", "k", "v");
    });
  }

  /** Waits until one plain pod is left, and these Services lead to it. */
  async untilPlain(hosts: readonly string[] = [this.target.host]): Promise<void> {
    await waitUntil("one plain pod", STEP_MS, async () => {
      expect((await this.pods()).map(({ metadata }) => metadata?.labels?.[LABEL.instance])).toEqual([undefined]);
      for (const host of hosts) await this.#space.client.command({ ...this.target, host }, "SET", "k", "v");
    });
  }

  async keys(): Promise<unknown> {
    return await script(this.#space.client, this.target, COUNT);
  }

  /** Scales to 0, and back when all pods have ended. */
  async restart(replicas: number, until = (): Promise<void> => this.untilGroup(replicas)): Promise<void> {
    expect(await this.change("scale", "--replicas=0")).toBe("");
    await waitUntil("no pod", STEP_MS, async () => expect(await this.pods()).toHaveLength(0));
    expect(await this.change("scale", `--replicas=${replicas}`)).toBe("");
    await until();
  }

  /** Checks that the last write before an outage is still there after it, and all other keys too. */
  async keepsWritesOver(outage: () => Promise<void>): Promise<void> {
    const { client } = this.#space;
    const last = await client.command(this.target, "INCR", "outages");
    const keys = await client.command(this.target, "DBSIZE");
    await outage();
    expect(await client.command(this.target, "GET", "outages")).toBe(String(last));
    expect(await client.command(this.target, "DBSIZE")).toBe(keys);
  }

  /** Makes a change under writes, and checks that the group has every acknowledged write. */
  async losesNothingIn(change: () => Promise<void>): Promise<void> {
    const { client } = this.#space;
    await client.startWriters(this.target, { writers: 1, pauseMs: 50 });
    await waitUntil("a write", STEP_MS, async () => expect((await client.window()).acked).toBeGreaterThan(0));
    await change();
    await client.stopWriters();
    expect(await client.verify(this.target)).toMatchObject({ missing: 0 });
    expect(await this.keys()).toBe(KEYS);
  }
}

export const GROUP = `${ANNOTATION.cluster}=cache`;
export const commandsIn = (refusal: string): string => (refusal.match(/^ {4}kubectl .*$/gm) ?? []).join("\n");

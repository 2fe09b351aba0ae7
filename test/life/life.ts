/** One application in one namespace: its Redis, its client, and what its team has asked for. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "vitest";
import { issueLeaf } from "../../certs/authority.ts";
import { PATH } from "../../kube/paths.ts";
import { withLabels } from "../../kube/selector.ts";
import type { Pod } from "../../kube/types.ts";
import { LABEL, TLS_FILES } from "../../model/names.ts";
import { isReady } from "../../scripts/driver/group.ts";
import { giveStoreLogin, startStore } from "../../scripts/driver/store.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { commandLine } from "../e2e/lib/cli.ts";
import { makeNamespace, removeNamespace } from "../e2e/lib/namespace.ts";
import type { Application, Release } from "./applications.ts";
import type { Login } from "./client/libraries.ts";
import type { DeployTool } from "./deploy-tools.ts";
import type { GroupPage } from "./page.ts";
import { type RunningClient, startClient } from "./running-client.ts";
import { CERTIFICATE_MS, type World } from "./world.ts";

export const STEP_MS = 360_000;

export class Life {
  readonly world: World;
  readonly application: Application;
  readonly namespace: string;
  readonly folder = mkdtempSync(join(tmpdir(), "redis-ha-life-"));
  release: Release;
  replicas = 1;
  isGroup = false;
  hasCrashed = false;
  hasStartedEmpty = false;
  /** true: the client has got a password before its Redis, or has tried a former one */
  hasSentWrongPassword = false;
  /** how many printed commands a person has run in this step */
  commandsRun = 0;
  readonly stepsTaken = new Set<object>();
  readonly seenEvents = new Set<string>();
  /** the Services that must lead to all pods */
  readServices: readonly string[] = [];
  /** If the application is watched, it is open from the adoption on. */
  page: GroupPage | undefined;
  /** a copy has none */
  tool: DeployTool;
  client: RunningClient;

  private constructor(world: World, application: Application, namespace: string) {
    this.world = world;
    this.application = application;
    this.namespace = namespace;
    this.release = { image: application.images[0], password: "first" };
  }

  /** The namespace gets only the certificate, whose names depend on it. */
  static async inNewNamespace(world: World, application: Application): Promise<Life> {
    const namespace = await makeNamespace(world.k8s);
    world.namespaces.add(namespace);
    const level = application.isRestricted ? "restricted" : "baseline";
    await world.k8s.kubectl(["label", "namespace", namespace, `pod-security.kubernetes.io/enforce=${level}`]);
    if (application.tls !== undefined) {
      // redis-ha itself asks for the first name (docs/tls.md).
      const names = [`${application.name}-master.${namespace}.svc`, ...application.tls.names(namespace)];
      const { cert, key } = await issueLeaf(world.authority, names, CERTIFICATE_MS, Date.now());
      await world.k8s.kube.create(PATH.secrets(namespace), {
        metadata: { name: application.tls.secret },
        type: "kubernetes.io/tls",
        stringData: { [TLS_FILES.certificate]: cert, [TLS_FILES.key]: key, [TLS_FILES.authority]: world.authority.cert },
      });
    }
    if (application.hasArchive) await Promise.all([startStore(world.cluster), giveStoreLogin(world.k8s, namespace)]);
    return new Life(world, application, namespace);
  }

  get login(): Login {
    const ca = this.application.tls === undefined ? undefined : this.world.authority.cert;
    return { ...this.application.login(this.namespace, this.release), ca };
  }

  get isServing(): boolean {
    return this.isGroup && this.replicas > 0;
  }

  startClient(): void {
    const { namespace, folder } = this;
    const { work, hasDnsCache } = this.application;
    this.client = startClient(work, this.login, { cluster: this.world.cluster, namespace, folder, hasDnsCache });
  }

  async until<T>(what: string, check: () => Promise<T>, withinMs = STEP_MS): Promise<T> {
    return await waitUntil(`${this.application.title} in ${this.namespace}: ${what}`, withinMs, check);
  }

  /** Sends a command over the application's own connection. */
  async send(...words: string[]): Promise<unknown> {
    return await this.client.call("send", ...words);
  }

  async info(field: string): Promise<number> {
    return Number(new RegExp(`^${field}:(\\d+)`, "m").exec(String(await this.send("INFO")))?.[1]);
  }

  /** Runs `redis-ha COMMAND NAMESPACE/GROUP WORDS`. */
  async redisHa(command: string, ...words: string[]) {
    return await commandLine(this.world.cluster).run(command, `${this.namespace}/${this.application.name}`, ...words);
  }

  async openPage(): Promise<GroupPage> {
    return await this.world.dashboard.open(this.namespace, this.application.name);
  }

  async kubectl(words: readonly string[], options = {}) {
    return await this.world.k8s.kubectl(["-n", this.namespace, ...words], options);
  }

  async apply(...items: object[]): Promise<void> {
    await this.kubectl(["apply", "-f", "-"], { input: JSON.stringify({ apiVersion: "v1", kind: "List", items }) });
  }

  async pods(app = this.application.name): Promise<Pod[]> {
    return (await this.world.k8s.kube.list<Pod>(PATH.pods(this.namespace), { query: withLabels({ app }) })).items;
  }

  async doPodsShareNode(): Promise<boolean> {
    const nodes = (await this.pods()).map(({ spec }) => spec?.nodeName);
    return new Set(nodes).size < nodes.length;
  }

  /** The pod that the client is connected to, by the server's own word. */
  async servingPod(): Promise<string> {
    const address = /laddr=(\S+):\d+/.exec(String(await this.send("CLIENT", "INFO")))?.[1];
    const name = (await this.pods()).find(({ status }) => status?.podIP === address)?.metadata?.name;
    if (name === undefined) throw new Error(`the client is connected to ${address}, which is no pod of ${this.namespace}`);
    return name;
  }

  async scale(replicas: number): Promise<void> {
    this.replicas = replicas;
    await this.tool.scale(replicas);
  }

  /** Waits until the pods are what the team has asked for. */
  async untilRolledOut(): Promise<void> {
    const { name, kind } = this.application;
    const path = (kind === "Deployment" ? PATH.deployments : PATH.statefulSets)(this.namespace, name);
    const roles = this.isGroup ? Array.from({ length: this.replicas }, (_, at) => (at === 0 ? "master" : "replica")) : ["plain"];
    await this.until("the rollout", async () => {
      await this.tool?.expectDone?.();
      const { metadata, status } = await this.world.k8s.kube.get(path);
      expect(status.observedGeneration, "the observed generation").toBe(metadata.generation);
      expect(status.updatedReplicas ?? 0, "updated pods").toBe(this.replicas);
      const pods = await this.pods();
      expect(pods.map(roleOf).sort().join()).toBe(roles.join());
      for (const { spec } of pods) expect(spec?.containers.find((one) => one.name === "redis")?.image).toBe(this.release.image);
    });
  }

  async end(): Promise<void> {
    this.client?.stop();
    await this.page?.close();
    await this.tool?.close?.();
    await removeNamespace(this.world.k8s, this.namespace);
    rmSync(this.folder, { recursive: true });
  }
}

function roleOf(pod: Pod): string {
  if (pod.metadata?.deletionTimestamp !== undefined) return "ending";
  return isReady(pod) ? (pod.metadata?.labels?.[LABEL.role] ?? "plain") : "unready";
}

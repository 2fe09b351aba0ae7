/** One set-up of `bench:size` in its own namespace. All kinds are judged by their servers' own replies. */
import { infoFields } from "../../handlers/observe/servers/replies.ts";
import { PATH } from "../../kube/paths.ts";
import type { Pod } from "../../kube/types.ts";
import { REDIS_PORT, SENTINEL_PORT } from "../../model/names.ts";
import type { ClientPod, Target, Where } from "../../scripts/driver/client-pod.ts";
import { isReady } from "../../scripts/driver/group.ts";
import type { K8s } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import type { KindName } from "../throughput/setups.ts";
import { bareManifest, plainManifest, type Server } from "./manifests.ts";
import { ServerLogs } from "./work.ts";

/** Only a limit against a hang. */
const STEP_MS = 30 * 60_000;

export interface Member {
  readonly pod: string;
  readonly target: Target;
  readonly info: ReadonlyMap<string, string>;
}

export interface Whole {
  readonly master: Member;
  readonly members: readonly Member[];
}

export class SetUp {
  readonly k8s: K8s;
  readonly kind: KindName;
  readonly client: ClientPod;
  readonly logs: ServerLogs;
  readonly workload: string;
  /** how the application finds the master */
  readonly where: Where;
  /** the longest fork of a master since this was last set to 0 */
  longestForkMs = 0;
  readonly #server: Server;

  constructor(k8s: K8s, cluster: string, kind: KindName, client: ClientPod, server: Server) {
    this.k8s = k8s;
    this.kind = kind;
    this.client = client;
    this.#server = server;
    this.logs = new ServerLogs(cluster, client.namespace);
    const { password } = server;
    const sentinels = [0, 1, 2].map((ordinal) => ({ host: `redis-${ordinal}`, port: SENTINEL_PORT }));
    this.workload = kind === "bare" ? "statefulset/redis" : "deployment/cache";
    this.where =
      kind === "bare" ? { sentinels, masterName: "mymaster", password } : { host: "cache", port: REDIS_PORT, password };
  }

  async deploy(): Promise<void> {
    const input = this.kind === "bare" ? bareManifest(this.#server) : plainManifest(this.#server);
    await this.k8s.kubectl(["-n", this.client.namespace, "apply", "-f", "-"], { input });
  }

  async kubectl(...words: readonly string[]): Promise<void> {
    await this.k8s.kubectl(["-n", this.client.namespace, ...words], { timeoutMs: STEP_MS });
  }

  async pods(): Promise<readonly Pod[]> {
    const query = { labelSelector: "app=redis" };
    return (await this.k8s.kube.list<Pod>(PATH.pods(this.client.namespace), { query })).items;
  }

  async until<T>(what: string, ask: () => Promise<T>): Promise<T> {
    return await waitUntil(`${this.kind}: ${what}`, STEP_MS, async () => {
      this.logs.read();
      return await ask();
    });
  }

  /** Waits until exactly `count` servers run, none of `ended` among them, and each has the data in memory and on disk. */
  async untilWhole(count: number, ended: readonly Member[] = []): Promise<Whole> {
    return await this.until(`${count} complete servers`, async () => {
      const pods = await this.pods();
      const members = await Promise.all(pods.map(async (pod) => await this.#read(pod)));
      const problems = members.flatMap((member) => {
        const problem = problemOf(member, ended);
        return problem === undefined ? [] : [`${member.pod} ${problem}`];
      });
      if (problems.length > 0) throw new Error(problems.join(", "));
      const ready = pods.filter((pod) => isReady(pod) && pod.metadata?.deletionTimestamp === undefined);
      if (pods.length !== count || ready.length !== count) throw new Error(`${ready.length} of ${pods.length} pods are ready`);
      const [master, second] = members.filter(({ info }) => info.get("role") === "master");
      if (master === undefined || second !== undefined) throw new Error("there is not exactly one master");
      const history = master.info.get("master_replid");
      if (members.some(({ info }) => info.get("master_replid") !== history)) throw new Error("a replica has another history");
      return { master, members };
    });
  }

  async #read({ metadata, status }: Pod): Promise<Member> {
    const target = { host: status?.podIP ?? "", port: REDIS_PORT, password: this.#server.password };
    const reply = target.host === "" ? "" : await this.client.command(target, "INFO").catch(() => "");
    const info = infoFields(reply);
    if (info.get("role") === "master")
      this.longestForkMs = Math.max(this.longestForkMs, Number(info.get("latest_fork_usec")) / 1000);
    return { pod: metadata?.name ?? "", target, info };
  }
}

function problemOf({ info }: Member, ended: readonly Member[]): string | undefined {
  if (info.size === 0) return "does not answer";
  if (ended.some((old) => old.info.get("run_id") === info.get("run_id"))) return "has not ended yet";
  if (info.get("loading") === "1") return `has loaded ${info.get("loading_loaded_perc")} %`;
  if (info.get("master_sync_in_progress") === "1") return "copies";
  if (info.get("master_link_status") === "down") return "has no master";
  const isRewriting = info.get("aof_rewrite_in_progress") === "1" || info.get("aof_rewrite_scheduled") === "1";
  if (isRewriting || info.get("aof_enabled") !== "1") return "writes its append-only file";
  return undefined;
}

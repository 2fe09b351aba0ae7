/** Simulates one healthy group with test/simulation: a master, its replicas, and a sentinel beside each Redis. */
import { REDIS_PORT, SENTINEL_PORT } from "../../model/names.ts";
import { SENTINELS } from "../../model/timing.ts";
import { EMPTY } from "../../test/simulation/servers/data.ts";
import { RedisServer } from "../../test/simulation/servers/redis.ts";
import { SentinelServer } from "../../test/simulation/servers/sentinel-commands.ts";
import type { Server } from "../../test/simulation/servers/server.ts";
import type { Network, Site } from "../../test/simulation/world/network.ts";
import { Proc } from "../../test/simulation/world/world.ts";

export interface ModelPod {
  readonly uid: string;
  readonly ip: string;
}

export interface GroupPlan {
  /** the name by which the sentinels know the group */
  readonly name: string;
  readonly password: string;
  readonly pods: readonly ModelPod[];
}

/** Makes a server reachable from outside of the simulated network. */
export type Listen = (server: Server) => Promise<void>;

/** Each group begins as the same master has left it. Otherwise the handlers would store a change of master for each. */
const FIRST = { bootedAt: 1, replid: "1".repeat(40) } as const;

export class ModelGroup {
  readonly #plan: GroupPlan;
  readonly #network: Network;
  readonly #listen: Listen;
  readonly #sites = new Map<string, Site>();
  readonly #servers = new Map<string, RedisServer>();
  readonly #sentinels: SentinelServer[];
  /** resolves when all servers are reachable */
  readonly listening: Promise<unknown>;

  constructor(network: Network, plan: GroupPlan, listen: Listen = () => Promise.resolve()) {
    this.#plan = plan;
    this.#network = network;
    this.#listen = listen;
    const [master] = plan.pods;
    if (master === undefined) throw new Error("a group without pods");
    for (const { ip, uid } of plan.pods) {
      const site: Site = { ip, host: { name: uid, clockOffset: 0 }, listeners: new Map() };
      network.sites.set(ip, site);
      this.#sites.set(ip, site);
    }
    const redis = plan.pods.map((pod) => this.#startRedis(pod, pod === master ? undefined : master.ip, FIRST.bootedAt));
    Object.assign(this.#master, { replid: FIRST.replid, backlogFrom: 0 });
    this.#sentinels = plan.pods.map((pod) => this.#sentinel(pod, master));
    this.listening = Promise.all([...redis, ...this.#sentinels.map((server) => this.#listen(server))]);
  }

  /** Kills the master's process, whose port then refuses connections. */
  killMaster(): void {
    this.#master.proc.kill();
  }

  /** Freezes the master and the sentinel of its pod. Their connections stay open, as when their node is lost. */
  stopMaster(): void {
    for (const { proc } of this.#master.site.listeners.values()) proc.freeze();
  }

  get #master(): RedisServer {
    const master = [...this.#servers.values()].find(({ isMaster, proc }) => isMaster && proc.alive);
    if (master === undefined) throw new Error(`${this.#plan.name} has no master`);
    return master;
  }

  /** Ends all faults. A failed Redis restarts as a replica of the current master. */
  async repair(): Promise<void> {
    const masterIp = this.#sentinels.find(({ proc }) => !proc.frozen)?.master?.failover.currentAddress.ip;
    for (const [at, pod] of this.#plan.pods.entries()) {
      const [redis, sentinel] = [this.#servers.get(pod.ip), this.#sentinels[at]];
      if (sentinel?.proc.frozen === true) {
        redis?.proc.kill();
        sentinel.proc.kill();
        const restarted = new SentinelServer({ ...this.#common(pod.ip, "sentinel"), group: sentinel.group, file: sentinel.file });
        this.#sentinels[at] = restarted;
        await this.#listen(restarted);
      }
      if (redis?.proc.alive === false) await this.#startRedis(pod, masterIp);
    }
  }

  #startRedis({ ip, uid }: ModelPod, masterIp: string | undefined, bootedAt = Date.now()): Promise<void> {
    const report = `redis-ha uid=${uid} boot=${bootedAt} rdb=0:0 aof=0:0 stale=yes aof-on=no default-user=requirepass keys=no conf=1`;
    const server = new RedisServer({
      ...this.#common(ip, "redis"),
      port: REDIS_PORT,
      disk: { kind: "none", head: EMPTY, replid: "", modifiedAt: 0 },
      diskMs: 0,
      parameters: {
        "syslog-ident": report,
        "replica-serve-stale-data": "yes",
        "min-replicas-to-write": "1",
        "min-replicas-max-lag": "3",
      },
      replicaof: masterIp === undefined ? undefined : { ip: masterIp, port: REDIS_PORT },
    });
    this.#servers.set(ip, server);
    return this.#listen(server);
  }

  #sentinel({ ip }: ModelPod, master: ModelPod): SentinelServer {
    const { pods } = this.#plan;
    const idOf = (pod: ModelPod): string => Buffer.from(pod.ip.padEnd(20, "-")).toString("hex");
    const others = (than: string): ModelPod[] => pods.filter((pod) => pod.ip !== than);
    const sentinel = new SentinelServer({
      ...this.#common(ip, "sentinel"),
      group: this.#plan.name,
      file: {
        myId: idOf({ ip, uid: "" }),
        currentEpoch: 1,
        master: {
          ip: master.ip,
          port: REDIS_PORT,
          quorum: Math.floor(pods.length / 2) + 1,
          downAfter: 5000,
          failoverTimeout: 10_000,
          parallelSyncs: pods.length - 1,
          configEpoch: 1,
          leaderEpoch: 1,
          replicas: others(master.ip).map((pod) => ({ ip: pod.ip, port: REDIS_PORT })),
          sentinels: others(ip).map((pod) => ({ ip: pod.ip, port: SENTINEL_PORT, runId: idOf(pod) })),
        },
      },
    });
    return Object.assign(sentinel, { pingPeriod: SENTINELS.pingMs, infoPeriod: SENTINELS.infoMs, askPeriod: SENTINELS.askMs });
  }

  #common(ip: string, what: string): { name: string; proc: Proc; network: Network; site: Site; password: string } {
    const site = this.#sites.get(ip);
    if (site === undefined) throw new Error(`no pod has the address ${ip}`);
    const name = `${ip}/${what}`;
    return {
      name,
      proc: new Proc(this.#network.world, name, site.host),
      network: this.#network,
      site,
      password: this.#plan.password,
    };
  }
}

/** Simulates the processes in a pod's containers: the shell scripts of redis-ha, Redis and the sentinel. */

import { ANNOTATION, MARK, REDIS_PORT } from "../../../model/names.ts";
import { parseSettings } from "../../../model/settings/settings.ts";
import { SimArchiver } from "../servers/archiver.ts";
import { RedisServer } from "../servers/redis.ts";
import type { SentinelFile } from "../servers/sentinel.ts";
import { SentinelServer } from "../servers/sentinel-commands.ts";
import { SYNC_DELAY } from "../servers/transfer.ts";
import type { Site } from "../world/network.ts";
import { Proc } from "../world/world.ts";
import { chooseMaster, makeSentinelFile, type Pod, Watcher } from "./boot.ts";
import { NAMESPACE } from "./controllers.ts";
import { chooseData, describeFiles } from "./data-files.ts";
import { masterToCopy, watchDeferredLoad } from "./deferred-load.ts";
import { Guard } from "./guard.ts";
import type { PodState, PodWorld } from "./pod-world.ts";
import { sentinelIdOf } from "./sentinel-identity.ts";

/** Callbacks through which the containers notify the simulated kubelet (pod.ts). */
interface ContainerEvents {
  /** called when the server of the main container has started: Redis, or the sentinel in a pod without Redis */
  running(): void;
  /** called when the sentinel gets the command SHUTDOWN */
  sentinelShutdown(): void;
  /** called when the boot script ends the server, so that it loads its files */
  redisShutdown(): void;
  outOfMemory(server: RedisServer): void;
}

export class Containers {
  readonly #shared: PodWorld;
  readonly #pod: PodState;
  readonly #events: ContainerEvents;
  redis: RedisServer | undefined;
  sentinel: SentinelServer | undefined;
  #sentinelFile: SentinelFile | undefined;
  /** the password in the environment of each container */
  readonly #env: Record<"redis" | "sentinel", string | undefined> = { redis: "", sentinel: "" };
  #procs: Proc[] = [];

  constructor(shared: PodWorld, pod: PodState, events: ContainerEvents) {
    this.#shared = shared;
    this.#pod = pod;
    this.#events = events;
  }

  /** Creates a simulated process and an environment for a shell script. The caller runs the script's logic. */
  script(what: string, container: "redis" | "sentinel" = "redis"): { proc: Proc; pod: Pod } {
    const { world, network, api, settings } = this.#shared;
    const proc = new Proc(world, `${this.#pod.name}/${what}`, this.#pod.host, true);
    this.#procs.push(proc);
    const ip = this.#pod.site?.ip ?? "";
    const { minReplicasMaxLagS, minReplicasToWrite, minReplicasIsMinimum } = parseSettings(settings.annotations).settings;
    const pod: Pod = {
      network,
      proc,
      password: this.#env[container],
      group: `${NAMESPACE}.${settings.cluster}`,
      ip,
      downAfterMs: settings.downAfterMs,
      maxLagS: minReplicasMaxLagS,
      leastReplicas: minReplicasToWrite,
      hasFixedMinimum: minReplicasToWrite !== undefined && !minReplicasIsMinimum,
      lastingFiles: this.#pod.hasClaim ? this.#pod.disk.kind : "none",
      isStopping: () => this.#pod.ending || this.#pod.terminatedAt !== undefined,
      sentinels: () => {
        const slice = api.get("endpointslices", NAMESPACE, `${settings.cluster}-ha-peers-slice`);
        const all = ((slice?.endpoints as { addresses: string[] }[] | undefined) ?? []).flatMap(({ addresses }) => addresses);
        return [ip, ...all.filter((address) => address !== ip)];
      },
      log: (text) => world.log(`${this.#pod.name}/boot`, text),
    };
    return { proc, pod };
  }

  /** Starts a Redis that runs without redis-ha. It has no boot script, so it starts as a master. */
  #startPlain(site: Site): void {
    const { world } = this.#shared;
    world.schedule(50 + world.random.next() * 100, () => {
      if (this.#pod.site !== site || this.#pod.ending) return;
      const server = this.#run(site, new Proc(world, this.#pod.name, this.#pod.host), {}, undefined);
      world.log(this.#pod.name, `starts at ${site.ip} with ${server.head.keys} keys, without redis-ha`);
      this.#events.running();
    });
  }

  #run(
    site: Site,
    proc: Proc,
    parameters: Readonly<Record<string, string>>,
    replicaof: { ip: string; port: number } | undefined,
    defersLoad = false,
  ): RedisServer {
    const { network, settings } = this.#shared;
    const { name, disk } = this.#pod;
    const { diskMs } = settings;
    const server = new RedisServer({
      name,
      proc,
      network,
      site,
      port: REDIS_PORT,
      password: this.#env.redis,
      disk,
      defersLoad,
      diskMs,
      size: this.#shared.size,
      parameters:
        settings.limitMiB === undefined ? parameters : { [SYNC_DELAY]: "1", "repl-diskless-sync": "yes", ...parameters },
      replicaof,
    });
    server.hasWorkers = settings.hasWorkers === true;
    server.onOutOfMemory = () => this.#events.outOfMemory(server);
    this.redis = server;
    this.#shared.started(server, this.#pod);
    return server;
  }

  /** Starts the container of Redis: the boot script, then the server. */
  startRedis(): void {
    const { site } = this.#pod;
    if (site === undefined) return;
    this.#env.redis = this.#shared.password();
    if (this.#pod.part.plain === true) {
      this.#startPlain(site);
      return;
    }
    const { world } = this.#shared;
    const { proc: script, pod } = this.script("redis-boot");
    chooseData(this.#pod.disk);
    // With a checksum the handlers read all settings, which is slow. They need them only to hold copies back.
    const checksum = this.#shared.settings.limitMiB === undefined ? "" : " conf=1";
    const report = `redis-ha uid=${this.#pod.uid} boot=${Math.floor(script.wallMs)} ${describeFiles(this.#pod.disk)} stale=yes${checksum}`;
    const start = async (): Promise<void> => {
      const { disk } = this.#pod;
      const source = this.#mayDeferLoad() ? await masterToCopy(pod, disk) : undefined;
      const defersLoad = source !== undefined;
      const replicaof = source ?? (await chooseMaster(pod));
      const proc = new Proc(world, this.#pod.name, this.#pod.host);
      proc.onKill(() => script.kill());
      const parameters = {
        "replica-serve-stale-data": "no",
        "replica-lazy-flush": "yes",
        "syslog-ident": defersLoad ? `${report} deferred=yes` : report,
        "min-replicas-to-write": String(pod.leastReplicas ?? 0),
        "min-replicas-max-lag": String(pod.maxLagS),
        "replica-priority": "0",
        ...(disk.kind === "aof" && { appendfsync: this.#shared.settings.fsyncsAlways === true ? "always" : "everysec" }),
      };
      const server = this.#run(site, proc, parameters, replicaof, defersLoad);
      if (defersLoad) {
        pod.log("does not load its files");
        void watchDeferredLoad(pod, server, () => this.#events.redisShutdown());
      }
      world.log(this.#pod.name, `starts at ${site.ip} with ${server.head.keys} keys, as a replica of ${replicaof.ip}`);
      this.#events.running();
      const isGuarded = this.#pod.part.sentinel && this.#shared.settings.annotations[ANNOTATION.guard] === "enabled";
      if (isGuarded && this.#shared.settings.limitMiB !== undefined) server.abortedCopies = 0;
      if (isGuarded) new Guard(pod, server, () => this.sentinel);
      await new Watcher(pod).run();
    };
    script.after(50 + world.random.next() * 100, () => void start());
  }

  /** Models may_defer_load in deferred-load.sh. */
  #mayDeferLoad(): boolean {
    const { kind, head } = this.#pod.disk;
    const hasLastStartFailed = this.redis?.loading === true;
    return kind !== "none" && head.keys > 0 && this.#shared.size() !== undefined && !hasLastStartFailed;
  }

  /** Does nothing in a group without an archive. */
  startArchiver(site: Site): void {
    const { world, network, settings, store } = this.#shared;
    if (settings.annotations[ANNOTATION.archive] === undefined) return;
    const proc = new Proc(world, `${this.#pod.name}/archiver`, this.#pod.host);
    this.#procs.push(proc);
    proc.after(
      300 + world.random.next() * 1500,
      () => new SimArchiver(proc, network, site, { podUid: this.#pod.uid, store, redis: () => this.redis }),
    );
  }

  /** Starts the container of the sentinel: the boot script, then the sentinel. */
  startSentinel(): void {
    const { site } = this.#pod;
    if (site === undefined) return;
    this.#env.sentinel = this.#shared.password();
    const { world, network } = this.#shared;
    const { proc: script, pod } = this.script("sentinel-boot", "sentinel");
    const run = (file: SentinelFile): void => {
      const proc = new Proc(world, `${this.#pod.name}/sentinel`, this.#pod.host);
      this.sentinel = new SentinelServer({
        name: `${this.#pod.name}/sentinel`,
        group: pod.group,
        proc,
        network,
        site,
        password: this.#env.sentinel,
        file,
      });
      this.sentinel.onShutdown = () => this.#events.sentinelShutdown();
      this.sentinel.onVote = (candidate) => this.#shared.voted(proc.name, candidate);
      this.sentinel.onFalseElection = () => this.#shared.falseElection();
      world.log(
        this.sentinel.name,
        file.master === undefined ? "starts without a master" : `starts; the master is ${file.master.ip}`,
      );
      if (this.#pod.part.redis) return;
      this.#events.running();
    };
    const savedFile = this.#renamed(this.#sentinelFile);
    script.after(50 + world.random.next() * 100, () => {
      if (savedFile !== undefined) return run(savedFile);
      const slot = (): string | undefined => this.#pod.object?.metadata.annotations?.[MARK.sentinelSlot];
      void makeSentinelFile(pod, slot, (of) => this.#identity(of), this.#pod.uid).then(run);
    });
  }

  /**
   * Returns the sentinel's saved configuration with an up-to-date ID. The ID changes when the handlers give the pod
   * another slot number. The sentinel keeps its state and its votes.
   */
  #renamed(file: SentinelFile | undefined): SentinelFile | undefined {
    const slot = this.#pod.object?.metadata.annotations?.[MARK.sentinelSlot];
    if (file === undefined || slot === undefined || this.#identity(slot) === file.myId) return file;
    const { master } = file;
    const sentinels = master?.sentinels.filter(({ runId }) => runId !== this.#identity(slot)) ?? [];
    return { ...file, myId: this.#identity(slot), master: master === undefined ? undefined : { ...master, sentinels } };
  }

  #identity(source: string): string {
    return sentinelIdOf(`${NAMESPACE}.${this.#shared.settings.cluster}`, source);
  }

  /** Kills the sentinel and keeps its configuration file for the next start. Returns false if no sentinel runs. */
  killSentinel(): boolean {
    const { sentinel } = this;
    if (sentinel === undefined || !sentinel.proc.alive) return false;
    this.#sentinelFile = sentinel.file;
    sentinel.proc.kill();
    return true;
  }

  /**
   * Kills all processes, and keeps the sentinel's configuration file.
   * @param lostPower whether the node has lost power
   */
  killAll(lostPower: boolean): void {
    if (this.sentinel?.proc.alive === true) this.#sentinelFile = this.sentinel.file;
    for (const proc of this.#procs.splice(0)) proc.kill(lostPower);
    this.redis?.proc.kill(lostPower);
    this.sentinel?.proc.kill(lostPower);
  }
}

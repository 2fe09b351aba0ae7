/** A pod of the group with its containers, which the kubelet of its node starts, restarts and ends. */
import { ANNOTATION, IN_SYNC_GATE, MARK, REDIS_PORT } from "../../../model/names.ts";
import { type Disk, EMPTY } from "../servers/data.ts";
import { RedisServer } from "../servers/redis.ts";
import type { SentinelFile } from "../servers/sentinel.ts";
import { SentinelServer } from "../servers/sentinel-commands.ts";
import type { Network, Site } from "../world/network.ts";
import { type Host, Proc, type World } from "../world/world.ts";
import type { ApiServer, Json, Meta, Thing } from "./api.ts";
import { chooseMaster, makeSentinelFile, type Pod, Watcher } from "./boot.ts";
import { NAMESPACE } from "./controllers.ts";
import { Guard } from "./guard.ts";
import { type Part, type PodSettings, podObject } from "./pod-object.ts";
import { preStop } from "./prestop.ts";

/** the first password of the group */
export const PASSWORD = "the-password-of-the-group";

/** What all pods of a run share. */
export interface PodWorld {
  readonly world: World;
  readonly network: Network;
  readonly api: ApiServer;
  readonly settings: PodSettings;
  /** labels and owner of the pods of a workload that can leave the group */
  readonly workload?: Pick<Meta, "labels" | "ownerReferences"> | undefined;
  /** the password in the Secret now; a container gets it when it starts */
  password(): string;
  newAddress(): string;
  leaveAddress(ip: string): void;
  /** called for every Redis process that starts, so that verdict.ts can record its writes */
  started(server: RedisServer, pod: SimPod): void;
  /** called when a sentinel votes for a candidate */
  voted(sentinel: string, candidate: string): void;
  /** called when a sentinel begins an election only because it counts old answers about the former master */
  falseElection(): void;
  /** called when the redis of a normally deleted pod ends */
  ending(server: RedisServer, pod: SimPod): void;
}

const identity = (of: string): string => Buffer.from(of.padEnd(20, "-")).toString("hex").slice(0, 40);

export class SimPod {
  readonly #shared: PodWorld;
  readonly name: string;
  readonly uid: string;
  readonly host: Host;
  readonly disk: Disk;
  readonly instance: string;
  readonly part: Part;
  /** true: a roll-out deletes this pod because another pod has taken over */
  replaced = false;
  site: Site | undefined;
  redis: RedisServer | undefined;
  sentinel: SentinelServer | undefined;
  #sentinelFile: SentinelFile | undefined;
  #restarts = 0;
  readonly #statusVersion = { made: 0, written: 0 };
  #ending = false;
  #gone = false;
  #powerless = false;
  /** the password in the environment of each container */
  readonly #env = { redis: "", sentinel: "" };
  #status: "running" | "terminated" = "terminated";
  #procs: Proc[] = [];

  constructor(
    shared: PodWorld,
    made: { name: string; host: Host; disk: Disk; part: Part; revision: string; claim: string | undefined },
  ) {
    const { name, host, disk, part, revision, claim } = made;
    this.#shared = shared;
    this.name = name;
    this.host = host;
    this.disk = disk;
    this.part = part;
    this.uid = `uid-${name}-${shared.world.random.hex(4)}`;
    this.instance = shared.world.random.hex(8);
    this.#create(revision, claim);
  }

  get gone(): boolean {
    return this.#gone;
  }

  get ending(): boolean {
    return this.#ending;
  }

  get object(): Thing | undefined {
    const found = this.#shared.api.get("pods", NAMESPACE, this.name);
    return found?.metadata.uid === this.uid ? found : undefined;
  }

  #create(revision: string, claim: string | undefined): void {
    const { api, world, settings, workload } = this.#shared;
    const { name, uid, instance, host, part } = this;
    api.put("pods", podObject({ name, uid, instance, node: host.name, revision, claim, part, settings, workload }));
    world.schedule(200 + world.random.next() * 1800, () => this.#start());
  }

  /**
   * Writes the kubelet's part of the pod's status as soon as the node can reach the API server. An older status never
   * replaces a newer status (needsUpdate in the kubelet's status_manager.go).
   */
  #report(change: (status: Json) => Json, version = ++this.#statusVersion.made): void {
    const { world, network, api } = this.#shared;
    world.schedule(10 + world.random.next() * 200, () => {
      if (this.#gone || version < this.#statusVersion.written) return;
      if (network.blocked(this.host, api.host) || api.state !== "well") {
        world.schedule(500, () => this.#report(change, version));
        return;
      }
      this.#statusVersion.written = version;
      const { object } = this;
      if (object !== undefined) api.put("pods", { ...object, status: change(object.status ?? {}) });
    });
  }

  #reportState(): void {
    const running = this.#status === "running";
    const [ip, restarts] = [this.site?.ip, this.#restarts];
    this.#report((status) => {
      const others = ((status.conditions as Json[] | undefined) ?? []).filter(({ type }) => type !== "Ready");
      const synced =
        this.part.plain === true || others.some(({ type, status: value }) => type === IN_SYNC_GATE && value === "True");
      return {
        ...status,
        phase: "Running",
        ...(ip === undefined ? {} : { podIP: ip }),
        conditions: [...others, { type: "Ready", status: running && synced ? "True" : "False" }],
        containerStatuses: [
          {
            name: "redis",
            restartCount: restarts,
            state: running ? { running: {} } : { terminated: { exitCode: 137 } },
            lastState: restarts > 0 ? { terminated: { exitCode: 137 } } : {},
          },
        ],
      };
    });
  }

  /** Starts the sandbox with its address, then the containers. */
  #start(): void {
    // Without power nothing starts; `powerOn` starts the pod later. This check also stops a start that was scheduled
    // before the power failed.
    if (this.#gone || this.#ending || this.#powerless || this.site !== undefined) return;
    const { network, api, world } = this.#shared;
    // Without the API server the kubelet does not see new pods.
    if (network.blocked(this.host, api.host) || network.blocked(api.host, this.host) || api.state !== "well") {
      world.schedule(500, () => this.#start());
      return;
    }
    const site: Site = { ip: this.#shared.newAddress(), host: this.host, listeners: new Map() };
    this.site = site;
    network.sites.set(site.ip, site);
    if (this.part.sentinel) this.#startSentinel();
    if (this.part.redis) this.#startRedis();
  }

  #script(what: string, container: "redis" | "sentinel" = "redis"): { proc: Proc; pod: Pod } {
    const { world, network, api, settings } = this.#shared;
    const proc = new Proc(world, `${this.name}/${what}`, this.host, true);
    this.#procs.push(proc);
    const ip = this.site?.ip ?? "";
    const pod: Pod = {
      network,
      proc,
      password: this.#env[container],
      group: `${NAMESPACE}.${settings.cluster}`,
      ip,
      downAfterMs: settings.downAfterMs,
      sentinels: () => {
        const slice = api.get("endpointslices", NAMESPACE, `${settings.cluster}-sentinel-slice`);
        const all = ((slice?.endpoints as { addresses: string[] }[] | undefined) ?? []).flatMap(({ addresses }) => addresses);
        return [ip, ...all.filter((address) => address !== ip)];
      },
      log: (text) => world.log(`${this.name}/boot`, text),
    };
    return { proc, pod };
  }

  /** Without redis-ha the image starts the server as a master. */
  #startPlain(site: Site): void {
    const { world } = this.#shared;
    world.schedule(50 + world.random.next() * 100, () => {
      if (this.site !== site || this.#ending) return;
      const server = this.#run(site, new Proc(world, this.name, this.host), {}, undefined);
      world.log(this.name, `starts at ${site.ip} with ${server.head.keys} keys, without redis-ha`);
      this.#reportState();
    });
  }

  #run(
    site: Site,
    proc: Proc,
    parameters: Readonly<Record<string, string>>,
    replicaof: { ip: string; port: number } | undefined,
  ): RedisServer {
    const { network, settings } = this.#shared;
    const { name, disk } = this;
    const { diskMs } = settings;
    const server = new RedisServer({
      name,
      proc,
      network,
      site,
      port: REDIS_PORT,
      password: this.#env.redis,
      disk,
      diskMs,
      parameters,
      replicaof,
    });
    this.redis = server;
    this.#status = "running";
    this.#shared.started(server, this);
    return server;
  }

  #startRedis(): void {
    const { site } = this;
    if (site === undefined) return;
    this.#env.redis = this.#shared.password();
    if (this.part.plain === true) {
      this.#startPlain(site);
      return;
    }
    const { world } = this.#shared;
    const { proc: script, pod } = this.#script("redis-boot");
    const report = `redis-ha uid=${this.uid} boot=${Math.floor(script.wallMs)} rdb=${this.disk.kind === "rdb" ? Math.floor(this.disk.modifiedAt) : 0}:1 aof=${this.disk.kind === "aof" ? Math.floor(this.disk.modifiedAt) : 0}:1 stale=yes aof-on=${this.disk.kind === "aof" ? "yes" : "no"}`;
    const start = async (): Promise<void> => {
      const replicaof = await chooseMaster(pod);
      const proc = new Proc(world, this.name, this.host);
      proc.onKill(() => script.kill());
      const parameters = {
        "replica-serve-stale-data": "no",
        "syslog-ident": report,
        "min-replicas-to-write": "0",
        "min-replicas-max-lag": "10",
        "replica-priority": "0",
      };
      const server = this.#run(site, proc, parameters, replicaof);
      world.log(this.name, `starts at ${site.ip} with ${server.head.keys} keys, as a replica of ${replicaof.ip}`);
      this.#reportState();
      const isGuarded = this.part.sentinel && this.#shared.settings.annotations[ANNOTATION.guard] === "enabled";
      if (isGuarded) new Guard(pod, server, () => this.sentinel);
      await new Watcher(pod).run();
    };
    script.after(50 + world.random.next() * 100, () => void start());
  }

  #startSentinel(): void {
    const { site } = this;
    if (site === undefined) return;
    this.#env.sentinel = this.#shared.password();
    const { world, network } = this.#shared;
    const { proc: script, pod } = this.#script("sentinel-boot", "sentinel");
    const run = (file: SentinelFile): void => {
      const proc = new Proc(world, `${this.name}/sentinel`, this.host);
      this.sentinel = new SentinelServer({
        name: `${this.name}/sentinel`,
        group: pod.group,
        proc,
        network,
        site,
        password: this.#env.sentinel,
        file,
      });
      this.sentinel.onShutdown = () => this.killSentinel();
      this.sentinel.onVote = (candidate) => this.#shared.voted(proc.name, candidate);
      this.sentinel.onFalseElection = () => this.#shared.falseElection();
      world.log(
        this.sentinel.name,
        file.master === undefined ? "starts without a master" : `starts; the master is ${file.master.ip}`,
      );
      if (this.part.redis) return;
      this.#status = "running";
      this.#reportState();
    };
    const savedFile = this.#renamed(this.#sentinelFile);
    script.after(50 + world.random.next() * 100, () => {
      if (savedFile !== undefined) return run(savedFile);
      const slot = (): string | undefined => this.object?.metadata.annotations?.[MARK.sentinelSlot];
      void makeSentinelFile(pod, slot, identity, this.uid).then(run);
    });
  }

  /**
   * A sentinel's ID is derived from its pod's slot, a number that the handlers assign. If the slot has changed, returns
   * the file with the new ID. The sentinel keeps its state and its votes.
   */
  #renamed(file: SentinelFile | undefined): SentinelFile | undefined {
    const slot = this.object?.metadata.annotations?.[MARK.sentinelSlot];
    if (file === undefined || slot === undefined || identity(slot) === file.myId) return file;
    const { master } = file;
    const sentinels = master?.sentinels.filter(({ runId }) => runId !== identity(slot)) ?? [];
    return { ...file, myId: identity(slot), master: master === undefined ? undefined : { ...master, sentinels } };
  }

  /** Kills the container's process. The kubelet restarts the container. Without a volume the data is lost. */
  killRedis(): void {
    const { redis } = this;
    if (redis === undefined || !redis.proc.alive) return;
    redis.proc.kill();
    this.#restartRedis();
  }

  #restartRedis(): void {
    if (this.#ending || this.#gone) return;
    const { settings, world } = this.#shared;
    if (!settings.volume) Object.assign(this.disk, { head: EMPTY, replid: "", modifiedAt: 0 });
    this.#restarts += 1;
    this.#status = "terminated";
    this.#reportState();
    const { site } = this;
    world.schedule(this.#backoff(), () => {
      if (this.site === site && !this.#ending && !this.#gone) this.#startRedis();
    });
  }

  /** Delay of a restart in ms: short the first time, then as in CrashLoopBackOff. */
  #backoff(): number {
    const { random } = this.#shared.world;
    return this.#restarts <= 1 ? 100 + random.next() * 900 : Math.min(20_000, 10_000 * 2 ** (this.#restarts - 2));
  }

  killSentinel(): void {
    const { sentinel, site } = this;
    if (sentinel === undefined || !sentinel.proc.alive) return;
    this.#sentinelFile = sentinel.file;
    sentinel.proc.kill();
    const { world } = this.#shared;
    world.schedule(100 + world.random.next() * 900, () => {
      if (this.site === site && !this.#ending && !this.#gone) this.#startSentinel();
    });
  }

  /** The pod's node has lost power. */
  powerOff(): void {
    this.#powerless = true;
    this.#stop(true);
  }

  /**
   * The node has power again. The pod gets a new sandbox with another address. Its volume keeps what was on the disk.
   */
  powerOn(): void {
    this.#powerless = false;
    if (this.#gone || this.#ending) return;
    const { settings, world } = this.#shared;
    if (!settings.volume) Object.assign(this.disk, { head: EMPTY, replid: "", modifiedAt: 0 });
    this.#restarts += 1;
    world.schedule(500 + world.random.next() * 3000, () => this.#start());
  }

  #stop(silent: boolean): void {
    const { network } = this.#shared;
    if (this.sentinel?.proc.alive === true) this.#sentinelFile = this.sentinel.file;
    for (const proc of this.#procs.splice(0)) proc.kill(silent);
    this.redis?.proc.kill(silent);
    this.sentinel?.proc.kill(silent);
    if (this.site !== undefined) {
      network.sites.delete(this.site.ip);
      this.#shared.leaveAddress(this.site.ip);
    }
    this.site = undefined;
    this.#status = "terminated";
  }

  /** kubectl delete pod: preStop, SIGTERM, the end of the sentinel, then the deletion of the object. */
  deleteGracefully(): void {
    const { api, world, settings } = this.#shared;
    const { object } = this;
    if (object === undefined || this.#ending) return;
    this.#ending = true;
    api.put("pods", {
      ...object,
      metadata: { ...object.metadata, deletionTimestamp: api.wallTime(), deletionGracePeriodSeconds: settings.graceS },
    });
    const { redis } = this;
    if (redis?.proc.alive !== true || this.site === undefined) {
      world.schedule(500, () => this.#end());
      return;
    }
    let over = false;
    const end = (): void => {
      if (over) return;
      over = true;
      if (redis.proc.alive) this.#shared.ending(redis, this);
      // After SIGTERM the server saves its data, and answers no command meanwhile.
      const saves = redis.proc.alive && !redis.proc.frozen;
      const saveMs = saves && redis.disk.kind === "rdb" && redis.head.keys > 0 ? settings.diskMs : 0;
      if (saves && saveMs === 0) redis.save();
      if (saveMs > 0) redis.proc.freeze("working");
      world.schedule(saveMs + 20 + world.random.next() * 50, () => {
        if (saveMs > 0) redis.save();
        redis.proc.kill();
        world.log(this.name, "has ended");
        world.schedule(100 + world.random.next() * 200, () => this.#end());
      });
    };
    world.schedule(settings.graceS * 1000, end);
    redis.proc.onKill(end);
    if (this.part.plain === true) {
      world.schedule(50, end);
      return;
    }
    const { proc: script, pod } = this.#script("prestop");
    script.after(50 + world.random.next() * 150, () => void preStop(pod, settings.graceS * 1000).then(end));
  }

  /** kubectl delete pod --force: the object is deleted at once, the processes end a little later. */
  deleteByForce(): void {
    const { api, world } = this.#shared;
    if (this.object === undefined) return;
    this.#ending = true;
    api.remove("pods", NAMESPACE, this.name);
    world.schedule(300 + world.random.next() * 2500, () => this.#end());
  }

  #end(): void {
    if (this.#gone) return;
    this.#stop(false);
    this.#gone = true;
    if (this.object !== undefined) this.#shared.api.remove("pods", NAMESPACE, this.name);
  }
}

/** Simulates one pod of the group, and the kubelet's work of starting, restarting and stopping its containers. */
import { IN_SYNC_GATE } from "../../../model/names.ts";
import { type Disk, EMPTY } from "../servers/data.ts";
import type { RedisServer } from "../servers/redis.ts";
import type { SentinelServer } from "../servers/sentinel-commands.ts";
import { shutDown } from "../servers/shutdown.ts";
import type { Site } from "../world/network.ts";
import type { Host } from "../world/world.ts";
import type { Json, Thing } from "./api.ts";
import { Containers } from "./containers.ts";
import { NAMESPACE } from "./controllers.ts";
import { type Part, podObject } from "./pod-object.ts";
import { type StartObstacle, StatusReporter } from "./pod-status.ts";
import type { PodState, PodWorld } from "./pod-world.ts";
import { preStop } from "./prestop.ts";
import type { Ownership } from "./workload-objects.ts";

/** The kubelet leaves a container this many ms after SIGTERM, even if the preStop hook has used up the grace period. */
const LEAST_GRACE_MS = 2000;

export class SimPod implements PodState {
  readonly #shared: PodWorld;
  readonly name: string;
  readonly uid: string;
  readonly host: Host;
  readonly disk: Disk;
  readonly hasClaim: boolean;
  readonly instance: string;
  readonly part: Part;
  readonly revision: string;
  /** true: a roll-out deletes this pod because another pod has taken over */
  replaced = false;
  readonly obstacle: StartObstacle | undefined;
  site: Site | undefined;
  terminatedAt: number | undefined;
  readonly #containers: Containers;
  readonly #reporter: StatusReporter;
  #restarts = 0;
  #ending = false;
  #gone = false;
  #powerless = false;
  #finalizer: "set" | "keeps the pod" | undefined;

  constructor(
    shared: PodWorld,
    made: { name: string; host: Host; disk: Disk; part: Part; revision: string; claim: string | undefined; ownership: Ownership },
    obstacle?: StartObstacle,
  ) {
    const { name, host, disk, part, revision, claim, ownership } = made;
    this.#shared = shared;
    this.name = name;
    this.host = host;
    this.disk = disk;
    this.hasClaim = claim !== undefined;
    this.part = part;
    this.obstacle = obstacle;
    this.revision = revision;
    this.uid = `uid-${name}-${shared.world.random.hex(4)}`;
    this.instance = shared.world.random.hex(8);
    this.#reporter = new StatusReporter(shared, this);
    this.#containers = new Containers(shared, this, {
      running: () => this.#reporter.report(true, this.#restarts),
      sentinelShutdown: () => this.killSentinel(),
      redisShutdown: () => this.killRedis(),
      outOfMemory: (server) => {
        shared.world.log(name, "is killed for lack of memory");
        shared.outOfMemory(server, this);
        this.killRedis();
      },
    });
    this.#create(claim, ownership);
  }

  get redis(): RedisServer | undefined {
    return this.#containers.redis;
  }

  get sentinel(): SentinelServer | undefined {
    return this.#containers.sentinel;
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

  #create(claim: string | undefined, ownership: Ownership): void {
    const { api, world, settings } = this.#shared;
    const { name, uid, instance, host, part } = this;
    const limitMiB = this.#shared.size()?.memory?.limitMiB ?? settings.limitMiB;
    const node = this.obstacle === "unschedulable" ? undefined : host.name;
    api.put("pods", podObject({ name, uid, instance, node, claim, part, settings: { ...settings, limitMiB }, ownership }));
    if (node === undefined) this.#reporter.reportObstacle("unschedulable");
    else world.schedule(200 + world.random.next() * 1800, () => this.#start());
  }

  /** Starts the sandbox with its address, then the containers. */
  #start(): void {
    // The node may have lost power since this call was scheduled. In that case, `powerOn` starts the pod later.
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
    if (this.obstacle !== undefined) {
      this.#reporter.reportObstacle(this.obstacle);
      if (this.obstacle === "crash" && this.part.redis && this.part.sentinel) this.#containers.startSentinel();
      return;
    }
    if (this.part.sentinel) this.#containers.startSentinel();
    if (this.part.redis) this.#containers.startRedis();
    this.#containers.startArchiver(site);
  }

  /** Kills the Redis process. The kubelet restarts the container. Without a volume the data is lost. */
  killRedis(): void {
    const { redis } = this;
    if (redis === undefined || !redis.proc.alive) return;
    redis.proc.kill();
    this.#restartRedis();
  }

  #restartRedis(): void {
    if (this.#ending || this.#gone) return;
    const { settings, world } = this.#shared;
    if (!settings.volume) this.#loseFiles();
    this.#restarts += 1;
    this.#reporter.report(false, this.#restarts);
    const { site } = this;
    world.schedule(this.#backoff(), () => {
      if (this.site === site && !this.#ending && !this.#gone) this.#containers.startRedis();
    });
  }

  #loseFiles(): void {
    Object.assign(this.disk, { head: EMPTY, replid: "", modifiedAt: 0, copy: undefined });
  }

  /** Delay of a restart in ms: short the first time, then as in CrashLoopBackOff. */
  #backoff(): number {
    const { random } = this.#shared.world;
    return this.#restarts <= 1 ? 100 + random.next() * 900 : Math.min(20_000, 10_000 * 2 ** (this.#restarts - 2));
  }

  /** Changes the memory limit of the Redis container in place. */
  resize(limitMiB: number): void {
    const { object } = this;
    if (object === undefined) return;
    const [redis, ...others] = (object.spec?.containers ?? []) as Json[];
    const containers = [{ ...redis, resources: { limits: { memory: `${limitMiB}Mi` } } }, ...others];
    this.#shared.api.put("pods", { ...object, spec: { ...object.spec, containers } });
  }

  killSentinel(): void {
    const { site } = this;
    if (!this.#containers.killSentinel()) return;
    const { world } = this.#shared;
    world.schedule(100 + world.random.next() * 900, () => {
      if (this.site === site && !this.#ending && !this.#gone) this.#containers.startSentinel();
    });
  }

  /** Simulates a power loss of the pod's node. */
  powerOff(): void {
    this.#powerless = true;
    this.#stop(true);
  }

  /**
   * Restarts the pod after a power loss. The pod gets a new sandbox, usually with another address. Without a volume,
   * the data is lost.
   */
  powerOn(): void {
    this.#powerless = false;
    if (this.#gone || this.#ending) return;
    const { settings, world } = this.#shared;
    if (!settings.volume) this.#loseFiles();
    this.#restarts += 1;
    if (settings.reportsLostSandbox === true) this.#reporter.reportNoSandbox();
    world.schedule(500 + world.random.next() * 3000, () => this.#start());
  }

  #stop(lostPower: boolean): void {
    const { network } = this.#shared;
    this.#containers.killAll(lostPower);
    if (this.site !== undefined) {
      network.sites.delete(this.site.ip);
      this.#shared.leaveAddress(this.site.ip, this.host);
    }
    this.site = undefined;
  }

  /** Simulates `kubectl delete pod`: runs preStop, stops Redis, stops the sentinel, and deletes the Pod object. */
  deleteGracefully(): void {
    if (this.markDeleted()) this.terminate();
  }

  /** The API server's part of a deletion. Returns false if the pod is deleted already. */
  markDeleted(): boolean {
    const { api, settings } = this.#shared;
    const { object } = this;
    if (object === undefined || this.#ending) return false;
    this.#ending = true;
    api.put("pods", {
      ...object,
      metadata: { ...object.metadata, deletionTimestamp: api.wallTime(), deletionGracePeriodSeconds: settings.graceS },
    });
    return true;
  }

  /** The kubelet's part of a deletion. */
  terminate(): void {
    const { world, settings } = this.#shared;
    const { redis } = this;
    const killAt = world.now + settings.graceS * 1000;
    this.terminatedAt = world.now;
    if (redis?.proc.alive !== true || this.site === undefined) {
      world.schedule(500, () => this.#end());
      return;
    }
    let over = false;
    const end = (): void => {
      if (over) return;
      over = true;
      if (redis.proc.alive) this.#shared.ending(redis, this);
      if (redis.proc.alive && redis.hasLargeData) {
        this.#endLargeServer(redis, Math.max(LEAST_GRACE_MS, killAt - world.now));
        return;
      }
      // After SIGTERM the server saves its data, and answers no command meanwhile.
      const saves = redis.proc.alive && !redis.proc.frozen;
      const saveMs = saves && redis.disk.kind === "rdb" && redis.head.keys > 0 ? settings.diskMs : 0;
      if (saveMs > 0) redis.proc.freeze("working");
      world.schedule(saveMs + 20 + world.random.next() * 50, () => {
        if (saves) redis.files.save(saveMs);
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
    const { proc: script, pod } = this.#containers.script("prestop");
    script.after(50 + world.random.next() * 150, () => void preStop(pod, settings.graceS * 1000).then(end));
  }

  /** Runs preStop, stops Redis, and starts its container again. The Pod object shows nothing until Redis has ended. */
  restartGracefully(): void {
    const { world, settings } = this.#shared;
    const { redis } = this;
    if (redis?.proc.alive !== true || this.#ending || this.terminatedAt !== undefined) return;
    this.terminatedAt = world.now;
    const { proc: script, pod } = this.#containers.script("prestop");
    redis.proc.onKill(() => {
      script.kill();
      if (!this.#ending) this.terminatedAt = undefined;
    });
    const stop = (): void => {
      if (!redis.proc.alive) return;
      this.#shared.ending(redis, this);
      if (!redis.proc.frozen) redis.files.save();
      this.killRedis();
    };
    script.after(100, () => void preStop(pod, settings.graceS * 1000).then(() => world.schedule(20, stop)));
  }

  /** Sends SIGTERM, and SIGKILL after `graceMs`. */
  #endLargeServer(redis: RedisServer, graceMs: number): void {
    const { world } = this.#shared;
    redis.proc.onKill(() => {
      world.log(this.name, "has ended");
      world.schedule(100 + world.random.next() * 200, () => this.#end());
    });
    shutDown(redis);
    world.schedule(graceMs, () => {
      if (redis.proc.alive) world.log(this.name, "is killed at the end of its grace period");
      redis.proc.kill();
    });
  }

  /** Simulates `kubectl delete pod --force`. The Pod object is deleted at once. The processes end a little later. */
  deleteByForce(): void {
    const { api, world } = this.#shared;
    if (this.object === undefined) return;
    this.#ending = true;
    api.remove("pods", NAMESPACE, this.name);
    world.schedule(300 + world.random.next() * 2500, () => this.#end());
  }

  addFinalizer(): void {
    this.#finalizer = "set";
  }

  removeFinalizer(): void {
    const hasEnded = this.#finalizer === "keeps the pod";
    this.#finalizer = undefined;
    if (hasEnded) this.#end();
  }

  #end(): void {
    if (this.#gone) return;
    this.#stop(false);
    if (this.#finalizer !== undefined && this.object !== undefined) {
      this.#finalizer = "keeps the pod";
      this.#reporter.reportEnd();
      return;
    }
    this.#gone = true;
    if (this.object !== undefined) this.#shared.api.remove("pods", NAMESPACE, this.name);
  }
}

/** Checks the condition Ready of a plain pod, or the readiness gate of a pod of the group. */
export function isReady({ object, ending, part, redis }: SimPod): boolean {
  const wanted = part.plain === true ? "Ready" : IN_SYNC_GATE;
  const conditions = (object?.status?.conditions as Json[] | undefined) ?? [];
  return !ending && redis?.proc.alive === true && conditions.some(({ type, status }) => type === wanted && status === "True");
}

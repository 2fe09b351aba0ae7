/**
 * Gives the addresses of ended pods to plain Redis servers of other applications. Each has one key and no password. Checks
 * the law STRANGER of test/README.md.
 */
import { BOOT_REPORT_PARAMETER, REDIS_PORT } from "../../../model/names.ts";
import type { HandlerReplica } from "../handlers.ts";
import { append, contains, EMPTY, type Entry } from "../servers/data.ts";
import { RedisServer } from "../servers/redis.ts";
import type { SentinelServer } from "../servers/sentinel-commands.ts";
import type { Shape } from "../shape.ts";
import type { Network, Site } from "../world/network.ts";
import { Random } from "../world/random.ts";
import { type Host, Proc, type World } from "../world/world.ts";
import type { SimPod } from "./pod.ts";

const LOOK_MS = 250;
/** The time between the end of a pod and the start of a stranger, in ms. */
const DELAY_MS = { "at once": [100, 1000], later: [1000, 30_000] } as const;
/** With this much undisturbed time, the handlers must have reset a sentinel. Sentinel converts a stranger after 8 s. */
const ENOUGH_MS = 6000;

type Arrival = keyof typeof DELAY_MS;

/** The part of the simulated group (group.ts) that this file reads. */
interface Surroundings {
  readonly world: World;
  readonly network: Network;
  readonly shape: Shape;
  readonly off: ReadonlySet<Host>;
  readonly leader: HandlerReplica | undefined;
  readonly master: SimPod | undefined;
  readonly sentinelPods: readonly SimPod[];
}

interface Stranger {
  readonly server: RedisServer;
  readonly key: Entry;
  /** the last reason why the handlers could not have made the sentinels forget its address, and when that held */
  obstacle?: { readonly why: string; readonly at: number };
  wasConverted?: true;
}

export class Strangers {
  breach: string | undefined;
  /** the writes that a proxy with outdated endpoints has sent to a stranger, as it would for a plain Redis */
  readonly misdirected = new Set<string>();
  readonly #group: Surroundings;
  readonly #arrival: Arrival;
  readonly #random: Random;
  readonly #running = new Set<Stranger>();
  readonly #awaited = new Set<string>();
  /** when no handler led. Sentinel's 8 s may begin with the former master at an address, before the stranger starts */
  #leaderless: Stranger["obstacle"];

  constructor(group: Surroundings, arrival: Arrival, seed: number) {
    this.#group = group;
    this.#arrival = arrival;
    this.#random = new Random(seed, 119);
    group.world.schedule(LOOK_MS, () => this.#look());
  }

  /** Whether a sentinel still lists an address that a stranger has or will get. The run must go on until none does. */
  get areInDanger(): boolean {
    const addresses = [...this.#awaited, ...[...this.#running].map(({ server }) => server.site.ip)];
    return addresses.some((ip) => this.#listing(ip).length > 0);
  }

  /** An address belongs to the range of its node, so the stranger runs there. */
  take(ip: string, host: Host): void {
    const { world, off } = this.#group;
    const [least, most] = DELAY_MS[this.#arrival];
    this.#awaited.add(ip);
    world.schedule(this.#random.between(least, most), () => (off.has(host) ? this.take(ip, host) : this.#start(ip, host)));
  }

  #start(ip: string, host: Host): void {
    const { world, network } = this.#group;
    this.#awaited.delete(ip);
    const site: Site = { ip, host, listeners: new Map() };
    network.sites.set(ip, site);
    const name = `stranger-${ip}`;
    const key = append(EMPTY, 0, `the key of ${name}`);
    const server = new RedisServer({
      name,
      network,
      site,
      password: undefined,
      proc: new Proc(world, name, host),
      port: REDIS_PORT,
      disk: { kind: "aof", head: key, replid: "", modifiedAt: 1 },
      diskMs: 0,
      parameters: { [BOOT_REPORT_PARAMETER]: "redis" },
      replicaof: undefined,
    });
    server.onWrite = (write) => this.misdirected.add(write);
    world.log(name, "starts");
    this.#running.add({ server, key, ...(this.#leaderless && { obstacle: this.#leaderless }) });
  }

  #look(): void {
    const { world, off, leader } = this.#group;
    if (leader === undefined) this.#leaderless = { why: "no handler leads", at: world.now };
    for (const stranger of this.#running) {
      if (off.has(stranger.server.site.host)) this.#stop(stranger);
      else this.#judge(stranger);
    }
    world.schedule(LOOK_MS, () => this.#look());
  }

  #judge(stranger: Stranger): void {
    const { world, shape } = this.#group;
    const { server, key } = stranger;
    const why = this.#obstacle(server.site.ip);
    if (why !== undefined) stranger.obstacle = { why, at: world.now };
    if (server.isMaster) return;
    const { obstacle } = stranger;
    if (stranger.wasConverted === undefined && obstacle !== undefined && world.now - obstacle.at < ENOUGH_MS) {
      world.log(server.name, `was made a replica, which is excused: ${obstacle.why}`);
      // Its owner notices that it refuses writes.
      this.#stop(stranger);
      return;
    }
    stranger.wasConverted = true;
    if (shape.open !== true) this.breach ??= `${server.name} was made a replica`;
    else if (!contains(server.head, key)) this.breach ??= `${server.name} has lost its key`;
  }

  #stop(stranger: Stranger): void {
    stranger.server.proc.kill();
    this.#group.network.sites.delete(stranger.server.site.ip);
    this.#running.delete(stranger);
  }

  #listing(ip: string): SentinelServer[] {
    const running = this.#group.sentinelPods.flatMap(({ sentinel }) => (sentinel?.proc.alive === true ? sentinel : []));
    return running.filter(({ master }) => master?.slaves.some((replica) => replica.ip === ip));
  }

  /** Why the handlers cannot make the sentinels forget this address now; undefined: they can. */
  #obstacle(ip: string): string | undefined {
    const { leader, network, master, sentinelPods } = this.#group;
    const [view] = leader?.handlers?.groups() ?? [];
    if (leader === undefined || leader.proc?.frozen === true || view?.facts?.leading !== true) return "no handler leads";
    const isReached = (proc: Proc | undefined): boolean =>
      proc?.alive === true &&
      !proc.frozen &&
      !network.blocked(leader.host, proc.host) &&
      !network.blocked(proc.host, leader.host);
    if (sentinelPods.some(({ sentinel }) => sentinel?.proc.alive === true && sentinel.master?.failover.inProgress === true))
      return "an election runs";
    if (master?.redis?.isMaster !== true || !isReached(master.redis.proc)) return "the handlers reach no master";
    // A silent sentinel excuses only what it does itself. It does nothing while it is frozen or misses the master.
    const acting = this.#listing(ip).filter((sentinel) => !sentinel.proc.frozen && sentinel.master?.sDown === false);
    if (acting.length > 0 && !acting.some(({ proc }) => isReached(proc))) return "a sentinel is silent";
    const isShown = view.facts.members.some(({ pod }) => pod.ip === ip && !pod.ended && !pod.orphan && pod.hasNoSandbox !== true);
    return isShown ? "the watch still shows the pod" : undefined;
  }
}

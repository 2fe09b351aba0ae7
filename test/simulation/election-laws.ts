/**
 * Checks the laws HISTORY, RESUMED, WRITABLE and PROMPT of test/README.md: who may be elected, and when a master must take
 * writes. They hold for pods with a guard. The checks use the servers' data, not what the guards believe.
 */
import { PLACEHOLDER } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { GUARD } from "../../model/timing.ts";
import { guardOf } from "./cluster/guard.ts";
import type { SimGroup } from "./group.ts";
import { ARMED_AFTER_MS, type Plan } from "./plan.ts";
import { contains, type Entry } from "./servers/data.ts";
import type { RedisServer } from "./servers/redis.ts";

/** The time in ms that a guard may need to take its server out of the elections. */
const STEPS_DOWN_MS = 2000;
/** The time in ms within which a master that has stepped down must be back. A lost election alone lasts 10 s. */
const RESUMED_MS = 15_000;
/** A sentinel that votes for a peer begins the 10 s of its own lost election anew. A master waits for that (docs/guard.md). */
const PROLONGED_ELECTION_MS = 10_000;
/** The longest time in ms for which a healthy master may refuse writes when its replicas begin a full copy. */
const REFUSES_MS = 2000;

/** The latest promotion whose server has taken a client's write. */
interface Reign {
  readonly server: string;
  readonly at: number;
  readonly firstEntry: Entry;
}

export class ElectionLaws {
  readonly #group: SimGroup;
  readonly #broken: (law: string, why: string) => void;
  /** true: the only fault is that replicas copy anew after the guards are armed, and a write needs no copy */
  readonly #onlyCopies: boolean;
  /** true: a frozen server may only be busy, and the guard of a busy server does not step down */
  readonly #hasBusyServers: boolean;
  /** true: pods only lose power or have a frozen sentinel, and the handlers run on other nodes, so these can always act */
  readonly #handlersCanAct: boolean;
  /** what is wrong with the handlers' last promotion, unless it turns out to be a recovery or a user's choice */
  #doubt: string | undefined;
  #refusesSince: number | undefined;
  #waitsSince: number | undefined;
  /** when a sentinel last ran an election while a master waited */
  #electionSeenAt = 0;

  constructor(group: SimGroup, { shape, faults, early = [] }: Plan, broken: (law: string, why: string) => void) {
    this.#group = group;
    this.#broken = broken;
    const isGuarded = shape.guard === true && shape.apart !== true && shape.replicas >= 3 && early.length === 0;
    this.#onlyCopies =
      isGuarded &&
      shape.replicated !== true &&
      faults.length > 0 &&
      faults.every(({ kind, at }) => kind === "copy anew" && at >= ARMED_AFTER_MS);
    this.#handlersCanAct =
      isGuarded && !shape.shared && faults.every(({ kind }) => kind === "power off" || kind === "freeze sentinel");
    this.#hasBusyServers = [...early, ...faults].some(({ kind }) => kind === "busy redis");
  }

  /** Checks the law HISTORY. `by` is the name of the client that promoted the server. */
  promoted(server: RedisServer, by: string): void {
    const why = this.#missedMaster(server) ?? this.#unfinishedCopy(server);
    this.#doubt = by === "redis-ha" ? why : undefined;
    if (by === "sentinel" && why !== undefined) this.#broken("HISTORY", why);
  }

  /** Called with the reason of each notice of the handlers, which tells a failover from a recovery. */
  said(reason: string): void {
    if (reason === REASON.FailedOver && this.#doubt !== undefined) this.#broken("HISTORY", this.#doubt);
  }

  /** Checks the law PROMPT when a handler sends SENTINEL SET to the sentinel at `ip`. */
  setsSentinel(command: readonly string[], ip: string): void {
    const sentinel = this.#group.sentinelPods.find(({ site }) => site?.ip === ip)?.sentinel;
    const master = sentinel?.master;
    if (sentinel === undefined || master?.settings.downAfter !== GUARD.downAfterMs.lost) return;
    const isUnanswered = master.actPingTime !== 0 && sentinel.now - master.actPingTime > GUARD.downAfterMs.lost;
    if (isUnanswered && command.includes("down-after-milliseconds"))
      this.#broken("PROMPT", `the handlers restore down-after of ${sentinel.name}, which does not reach the master`);
  }

  /** Called regularly. */
  look(): void {
    for (const server of this.#group.running) server.onElectedAsMaster = (by) => this.promoted(server, by);
    if (this.#onlyCopies) this.#staysWritable();
    this.#resumes();
  }

  /** Says why the server is stale, if another master was promoted while it was cut off or stopped, and took writes. */
  #missedMaster(server: RedisServer): string | undefined {
    const reign = this.#lastReign();
    if (reign === undefined || contains(server.head, reign.firstEntry)) return undefined;
    const wasAway = this.#group.ledger.troubles.of(server).some(({ kind, from, to }) => {
      const isNoticed = kind === "cut off" || (kind === "frozen" && !this.#hasBusyServers);
      const isLongEnough = Math.min(to, this.#group.world.now) - from >= STEPS_DOWN_MS;
      return isNoticed && isLongEnough && from <= reign.at && reign.at <= to && guardOf(server)?.wasArmedAt(from) === true;
    });
    return wasAway ? `${server.name} was elected without the history of ${reign.server}, which has taken writes` : undefined;
  }

  #lastReign(): Reign | undefined {
    const reigns = this.#group.servers.flatMap(({ head }) => lastReignIn(head) ?? []);
    return reigns.toSorted((a, b) => b.at - a.at)[0];
  }

  #unfinishedCopy(server: RedisServer): string | undefined {
    const { copy } = server.following;
    if (copy === undefined || guardOf(server)?.wasArmedAt(copy.since) !== true) return undefined;
    // Replicas have their master's replication ID too, so only the writes tell which server is the master.
    const master = this.#group.servers.find(
      ({ replid, lastWriteAt }) => replid === copy.replid && lastWriteAt - copy.since >= STEPS_DOWN_MS,
    );
    if (master === undefined) return undefined;
    return `${server.name} was elected in the middle of a full copy of ${master.name}, which has taken writes since`;
  }

  /** Checks the law WRITABLE. */
  #staysWritable(): void {
    const { running, world } = this.#group;
    const refusing = running.find((server) => server.isMaster && !server.followers.enough);
    this.#refusesSince = refusing === undefined ? undefined : (this.#refusesSince ?? world.now);
    if (world.now - (this.#refusesSince ?? world.now) > REFUSES_MS)
      this.#broken("WRITABLE", `${refusing?.name} refuses writes although its replicas only copy`);
  }

  /** Checks the law RESUMED. */
  #resumes(): void {
    const { running, world } = this.#group;
    const waiting = running.find((server) => this.#hasSteppedDown(server) && this.#isConfirmed(server));
    this.#waitsSince = waiting === undefined ? undefined : (this.#waitsSince ?? world.now);
    if (this.#waitsSince === undefined) return;
    if (this.#group.sentinelPods.some(({ sentinel }) => sentinel?.master?.failover.inProgress === true))
      this.#electionSeenAt = world.now;
    const isProlonged = this.#electionSeenAt - this.#waitsSince > PROLONGED_ELECTION_MS;
    if (world.now - this.#waitsSince > RESUMED_MS + (isProlonged ? PROLONGED_ELECTION_MS : 0))
      this.#broken("RESUMED", `${waiting?.name} has stepped down, and is no master although the sentinels name and reach it`);
  }

  #hasSteppedDown(server: RedisServer): boolean {
    return server.following.master?.port === PLACEHOLDER.port && guardOf(server)?.hasResigned === true && !server.proc.frozen;
  }

  /** Whether all sentinels name and reach the server. The guard needs the sentinel of its own pod, and the handlers do not. */
  #isConfirmed(server: RedisServer): boolean {
    const { sentinelPods, network } = this.#group;
    const { host, ip } = server.site;
    const needed = sentinelPods.filter(({ redis }) => !this.#handlersCanAct || redis !== server);
    return (
      network.loss === 0 &&
      needed.every(({ sentinel }) => {
        if (sentinel?.proc.alive !== true || sentinel.proc.frozen || sentinel.master?.ip !== ip) return false;
        return !network.blocked(sentinel.proc.host, host) && !network.blocked(host, sentinel.proc.host);
      })
    );
  }
}

/** Returns the newest promotion in this history that a client's write has followed. */
function lastReignIn(head: Entry): Reign | undefined {
  let hasWrite = false;
  for (let at: Entry | undefined = head; at !== undefined; at = at.before) {
    if (hasWrite && at.promotion !== undefined) return { ...at.promotion, firstEntry: at };
    hasWrite ||= at.write !== undefined;
  }
  return undefined;
}

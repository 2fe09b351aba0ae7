/**
 * Checks the laws of test/README.md during a run. A law is a safety rule of the handlers. A check for lost writes
 * would miss some broken laws, because another law may still prevent the loss.
 * In this file, a "handler" is one pod of the handlers.
 */

import { LABEL } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { FAILOVER, TRANSFER } from "../../model/timing.ts";
import { Availability } from "./availability.ts";
import { guardOf } from "./cluster/guard.ts";
import { CrashExceptions } from "./crash-exceptions.ts";
import { DataLaws } from "./data-laws.ts";
import { ElectionLaws } from "./election-laws.ts";
import { type Fault, isPlanned } from "./fault.ts";
import { SERVICE, type SimGroup, selectorOf } from "./group.ts";
import { ARMED_AFTER_MS, type Plan } from "./plan.ts";
import type { RedisServer } from "./servers/redis.ts";
import { StatusLaws } from "./status-laws.ts";

export interface Breach {
  /** the law's name in test/README.md, such as LEASE */
  readonly law: string;
  readonly why: string;
}

/**
 * The maximum age in ms of the sentinels' votes at a promotion. A handler that stalls for longer has lost its Lease,
 * and must not promote.
 */
const VOTED_LATELY_MS = 8000;
/** The handlers cannot know of a sentinel that has run for less than this. */
const UNSEEN_MS = 100;
/**
 * The longest time in ms for which a server may stay paused. The limit covers the worst case: the preStop hook holds
 * the writes for 25 s. A hold (handlers/decide/rules/hold.ts) has no limit during faults; INV3 checks that it ends after them.
 */
const MAX_PAUSE_MS = 40_000;
/** After the loss of a node, the time in ms within which the group must have a master that takes writes. */
const REPLACED_MS = 11_000;
const LOOK_MS = 500;
/** How long a master may be busy before the guards allow a failover, in ms (docs/guard.md). */
const MAX_BUSY_MASTER_MS = 30_000;
/**
 * The time in ms within which the handlers must repair a changed selector. They repair it at once, or once a second if
 * it keeps changing (docs/design/kubernetes.md). The rest of the limit allows for delays of the API server.
 */
const ASTRAY_MS = 4000;
/**
 * After a failed hand-over, the handlers must unpause the master within this many ms. The limit leaves time for retries
 * of CLIENT UNPAUSE on a slow network.
 */
const LIFTED_MS = 3000;
/** Faults that can delay the end of a pause for longer than LIFTED_MS. */
const DELAY_UNPAUSE: ReadonlySet<Fault["kind"]> = new Set<Fault["kind"]>([
  "split",
  "cut off",
  "cut handlers off",
  "loss",
  "power off",
  "lose node",
  "power off all",
]);

const isChangeOfMaster = (fault: Fault): boolean =>
  fault.kind === "ask for a handover" || fault.kind === "rollout" || (isPlanned(fault) && "target" in fault);

export class Laws {
  breach: Breach | undefined;
  readonly #group: SimGroup;
  readonly data: DataLaws;
  readonly crashes: CrashExceptions;
  readonly availability: Availability;
  readonly #elections: ElectionLaws;
  readonly #planned: boolean;
  /** true: every fault is planned work (`isPlanned`) or a change of the selector, so the handlers always run */
  readonly #handlersAlwaysRun: boolean;
  /**
   * true if all faults only make servers busy, and not long enough to justify a failover. In such a run, any promotion
   * breaks the law KEPT.
   */
  readonly #onlyBusy: boolean;
  /** true: the only fault is a cut of the network, which begins after the guards are armed (ready to pause a master) */
  readonly #onlyCut: boolean;
  /** like `#onlyCut`, but replicas may also copy anew */
  readonly #onlyCutAndCopies: boolean;
  /** true: the only fault is one planned change of master */
  readonly #onlyPlannedChange: boolean;
  /** for each old master of a hand-over, the server that replaced it */
  readonly #replaced = new Map<RedisServer, RedisServer>();
  /** true: the only faults are lost nodes, one at a time, and the group has the pods to survive each */
  readonly #survivesNodes: boolean;
  #writableAt: number | undefined;
  #promotions = 0;
  /** when another program added its label to the master Service's selector; undefined: there is no such label */
  #astraySince: number | undefined;
  /** for each candidate: the sentinels that voted for it, with the time of the vote */
  readonly #votes = new Map<string, Map<string, number>>();
  /** for each handler, the IP address of the server that it paused last */
  readonly #lastPaused = new Map<string, string>();
  /** for each IP address, the number of pauses */
  readonly #pauses = new Map<string, number>();
  readonly #pausedSince = new Map<RedisServer, number>();
  /** for each server, the value of `pausedUntil` at its last promotion */
  readonly #pauseAtPromotion = new Map<RedisServer, number>();

  constructor(group: SimGroup, plan: Plan) {
    this.#group = group;
    this.#elections = new ElectionLaws(group, plan, (law, why) => this.#broken(law, why));
    this.crashes = new CrashExceptions(group);
    this.data = new DataLaws(group, plan, this.crashes, (law, why) => this.#broken(law, why));
    this.availability = new Availability(group, (why) => this.#broken("AVAILABLE", why));
    new StatusLaws(group, plan, (law, why) => this.#broken(law, why));
    const all = [...(plan.early ?? []), ...plan.faults];
    this.#planned = all.every(isPlanned);
    this.#handlersAlwaysRun = all.every((fault) => isPlanned(fault) || fault.kind === "merge selector");
    const busyMs = all.reduce((sum, fault) => sum + (fault.kind === "busy redis" ? fault.busyMs : Number.POSITIVE_INFINITY), 0);
    const { guard, apart, replicas, downAfterMs } = plan.shape;
    const beginsArmed = guard === true && apart !== true && replicas >= 3 && (plan.faults[0]?.at ?? 0) >= ARMED_AFTER_MS;
    const isArmed = beginsArmed && all.length === 1;
    const cuts = all.filter(({ kind }) => kind !== "copy anew");
    this.#onlyCutAndCopies = beginsArmed && cuts.length === 1 && cuts.every(({ kind }) => kind === "cut off" || kind === "split");
    this.#onlyBusy = all.length > 0 && busyMs < (isArmed ? MAX_BUSY_MASTER_MS : downAfterMs) / 2;
    this.#onlyCut = isArmed && all.every(({ kind }) => kind === "cut off" || kind === "split");
    this.#onlyPlannedChange = all.length === 1 && plan.faults.every(isChangeOfMaster);
    const hasPods = plan.shape.nodes === undefined && replicas >= (plan.shape.stateful ? 5 : 3);
    this.#survivesNodes = hasPods && all.length > 0 && all.every(({ kind }) => kind === "lose node");
    this.#look();
    group.api.watch({
      plural: "services",
      matches: ({ metadata }) => metadata.name === SERVICE,
      onEvent: (_, service) => this.#selects(selectorOf(service)),
      broken: () => undefined,
    });
    group.onVote = (sentinel, candidate) => this.#voted(sentinel, candidate);
    group.onEnding = (server) => this.#held(server);
    const unpausesInTime = !all.some(({ kind }) => DELAY_UNPAUSE.has(kind));
    for (const handler of group.handlers) {
      handler.onSaid = (reason) => {
        this.#elections.said(reason);
        if (reason === REASON.HandoverAborted && unpausesInTime) this.#givenUp(handler.name);
      };
    }
  }

  /**
   * Called when a handler sends a command. A handler must hold the Lease at the moment when it sends `REPLICAOF NO ONE`
   * or `CLIENT PAUSE`.
   */
  sent(handler: string, command: readonly string[], to: string): void {
    if (this.#onlyCut && command[0] === "SENTINEL" && command[1] === "SET") this.#elections.setsSentinel(command, to);
    if (command[0] === "INFO") this.crashes.asked(handler, to);
    if (command[0] !== "REPLICAOF" && command[0] !== "CLIENT") return;
    const text = command.join(" ");
    if (text.startsWith("CLIENT PAUSE")) {
      this.#lastPaused.set(handler, to);
      this.#pauses.set(to, (this.#pauses.get(to) ?? 0) + 1);
    }
    if (text === "CLIENT UNPAUSE") this.#lifted(handler, to);
    if (!/^(REPLICAOF NO ONE|CLIENT PAUSE)/.test(text)) return;
    const holder = this.#group.holder ?? "no replica";
    if (!holder.startsWith(`${handler}-`)) this.#broken("LEASE", `${handler} sends ${text} while ${holder} holds the Lease`);
  }

  /**
   * Called when a server becomes a master, before the handlers announce the new master to the sentinels.
   * @param by the name of the client that promoted the server
   * @param linkDownMs how long the server's replication link had been down
   */
  promoted(server: RedisServer, by: string, linkDownMs: number): void {
    // A master that has resigned and takes its role back replaces nobody.
    if (guardOf(server)?.hasResigned === true && by !== "sentinel" && this.#group.master?.redis === server) return;
    if (this.#onlyBusy) this.#broken("KEPT", `${server.name} was promoted although the master was only busy`);
    const isPlain = this.#group.pods.some(({ redis, part }) => redis === server && part.plain === true);
    if (isPlain && by === "sentinel") this.#broken("HISTORY", `a sentinel elected the plain Redis ${server.name}`);
    this.#promotions += 1;
    this.#elections.promoted(server, by);
    this.data.promoted(server);
    this.crashes.promoted(server, by);
    this.#restored(server);
    if (by === "redis-ha") this.#tookOver(server);
    this.#pauseAtPromotion.set(server, server.pausedUntil);
    if (this.#onlyCut && this.#promotions > 1)
      this.#broken("KEPT", `${server.name} was promoted although the new master had no fault`);
    this.#fenced();
    // The rest checks the law VOTES: the handlers need a majority of the sentinels' votes, except in a recovery.
    // Skip a replica that was syncing. Also skip a long-disconnected replica, because only a recovery promotes it.
    if (by !== "redis-ha" || linkDownMs > FAILOVER.staleReplicaMs || server.following.syncing) return;
    const { sentinelPods, world, sentinels, record, pods } = this.#group;
    // The workload is leaving the group, and a plain Redis takes over. That promotion needs no votes.
    if (isPlain) return;
    // Only a recovery promotes a server without the last master's replication ID, and a recovery needs no votes.
    if (record?.replid !== undefined && record.replid !== server.replid2) return;
    // The same holds for the server of a pod that was deleted by force.
    if (pods.some(({ redis, object }) => redis === server && object === undefined)) return;
    // The printed promotion needs no votes, so it may be offered only while no other server takes writes.
    if (this.availability.chosenByUser === server.name) {
      const rival = this.#group.running.find((other) => other !== server && other.writable);
      if (rival !== undefined) this.#broken("VOTES", `the printed command promoted ${server.name} beside ${rival.name}`);
      return;
    }
    const watching = sentinelPods.filter(
      ({ sentinel }) =>
        sentinel?.proc.alive === true && sentinel.master !== undefined && world.now - sentinel.proc.startedAt > UNSEEN_MS,
    );
    const ableToRun = sentinelPods.filter(({ obstacle, sentinel }) => obstacle === undefined || sentinel !== undefined).length;
    const withVote = ableToRun < sentinelPods.length ? ableToRun : sentinels;
    const needed = Math.floor(withVote / 2) + 1;
    // No votes are needed if fewer than a majority of the sentinels monitor the group. They are too few to elect a
    // competing master.
    if (watching.length < needed) return;
    // The same holds if each of them still counts so many dead peers, as after a scale-down, that it can win no election.
    if (watching.every(({ sentinel }) => watching.length * 2 <= (sentinel?.master?.sentinels.length ?? 0) + 1)) return;
    const identities = new Set(sentinelPods.map(({ sentinel }) => sentinel?.myId));
    const votes = Math.max(
      0,
      ...[...this.#votes]
        .filter(([candidate]) => !identities.has(candidate))
        .map(([, voters]) => [...voters.values()].filter((at) => world.now - at <= VOTED_LATELY_MS).length),
    );
    if (votes < needed)
      this.#broken("VOTES", `${server.name} was promoted by the handlers with ${votes} votes, ${needed} are a majority`);
  }

  /** Checks the law RESTORED: no server becomes master empty while the archive has data, or with a part of a replay. */
  #restored({ name, head, replid2 }: RedisServer): void {
    const { store } = this.#group;
    const needed = store.replays.get(replid2)?.keys ?? Math.min(1, store.head.keys);
    if (head.keys < needed)
      this.#broken("RESTORED", `${name} was promoted with ${head.keys} keys, and the archive has ${store.head.keys}`);
  }

  /** Notes the old master if `server` was promoted in a planned change. From then on, checks the law QUIET. */
  #tookOver(server: RedisServer): void {
    const { running, writers } = this.#group;
    const old = running.find((one) => one.isMaster && one.replid === server.replid2);
    if (old?.paused !== true || ![...this.#lastPaused.values()].includes(old.site.ip)) return;
    this.#replaced.set(old, server);
    if (!this.#onlyPlannedChange) return;
    for (const writer of writers)
      writer.onErrorReply = (text) => this.#broken("QUIET", `${writer.proc.name} got an error in a planned change: ${text}`);
  }

  /** Checks the law PAUSE: the old master of a hand-over takes no write, however long the handlers are away. */
  #staysPaused(): void {
    for (const [old, next] of this.#replaced) {
      if (!old.isMaster || !next.isMaster || !old.paused) this.#replaced.delete(old);
      if (old.writable && next.isMaster && next.proc.alive && this.#group.master?.redis === next)
        this.#broken("PAUSE", `${old.name} takes writes again, although it has handed over to ${next.name}`);
    }
  }

  /** Checks the law FENCED: if the guards are armed, a single cut of the network never causes two writable servers. */
  #fenced(): void {
    const writable = this.#onlyCutAndCopies ? this.#group.running.filter((server) => server.writable) : [];
    if (writable.length > 1) this.#broken("FENCED", `${writable.map(({ name }) => name).join(" and ")} are both writable`);
  }

  /** Checks the law WHOLE: a group that has replaced the pod of a lost node survives the loss of the next node. */
  #whole(): void {
    const { running, world } = this.#group;
    if (running.some(({ writable }) => writable)) this.#writableAt = world.now;
    else if (world.now - (this.#writableAt ?? world.now) > REPLACED_MS)
      this.#broken("WHOLE", `no server has taken writes for ${REPLACED_MS / 1000} s after the loss of a node`);
  }

  #voted(sentinel: string, candidate: string): void {
    const voters = this.#votes.get(candidate) ?? new Map<string, number>();
    voters.set(sentinel, this.#group.world.now);
    this.#votes.set(candidate, voters);
  }

  /** Checks the law HELD: planned maintenance must not stop a writable master while other servers are running. */
  #held(server: RedisServer): void {
    if (!this.#planned || !server.writable) return;
    if (this.#group.running.length > 1) this.#broken("HELD", `${server.name} was let end while it was the master`);
  }

  /**
   * Checks the law PAUSE when a handler sends CLIENT UNPAUSE. If there is a new master, the old master must already be
   * a replica (docs/design/switchover.md).
   */
  #lifted(handler: string, ip: string): void {
    const { running, master } = this.#group;
    const server = running.find(({ site }) => site.ip === ip);
    if (server?.paused !== true || !server.isMaster || master?.redis === server || master?.redis?.isMaster !== true) return;
    // No breach: the server was demoted, and was promoted again during the same pause.
    if (this.#pauseAtPromotion.get(server) === server.pausedUntil) return;
    this.#broken("PAUSE", `${handler} lifts the pause of ${server.name}, which is still a master beside ${master.name}`);
  }

  /** After a failed hand-over the old master must take writes again, as the notice HandoverAborted promises. */
  #givenUp(handler: string): void {
    const { world } = this.#group;
    const at = world.now;
    const ip = this.#lastPaused.get(handler) ?? "";
    const pauses = this.#pauses.get(ip);
    world.schedule(LIFTED_MS, () => {
      const server = this.#group.running.find(({ site }) => site.ip === ip);
      if (server === undefined || !server.paused || server.proc.frozen || this.#pauses.get(ip) !== pauses) return;
      // No breach: the handler's pause has ended, and preStop has paused the server again.
      if ((this.#pausedSince.get(server) ?? at) > at + LOOK_MS) return;
      this.#broken("PAUSE", `${handler} gave a hand-over up, and ${server.name} is still paused`);
    });
  }

  /**
   * Checks three laws every LOOK_MS. PAUSE: no server stays paused for longer than MAX_PAUSE_MS. ROUTED: the handlers
   * repair a changed selector within ASTRAY_MS. FENCED: see `#fenced`.
   */
  #look(): void {
    const { world, running, strangers } = this.#group;
    for (const server of running) {
      const mayLast = !this.#handlersAlwaysRun && server.pausedUntil - server.proc.wallMs > TRANSFER.holdMs / 2;
      if (!server.paused || server.proc.frozen || mayLast) this.#pausedSince.delete(server);
      else if (!this.#pausedSince.has(server)) this.#pausedSince.set(server, world.now);
      const since = this.#pausedSince.get(server);
      if (since !== undefined && world.now - since > MAX_PAUSE_MS)
        this.#broken("PAUSE", `${server.name} has been paused for ${Math.round((world.now - since) / 1000)} s`);
    }
    this.#fenced();
    this.#staysPaused();
    this.#elections.look();
    this.data.look();
    if (strangers?.breach !== undefined) this.#broken("STRANGER", strangers.breach);
    if (this.#survivesNodes) this.#whole();
    if (this.#handlersAlwaysRun && this.#astraySince !== undefined && world.now - this.#astraySince > ASTRAY_MS)
      this.#broken("ROUTED", `the master Service has selected no pod for ${ASTRAY_MS / 1000} s`);
    world.schedule(LOOK_MS, () => this.#look());
  }

  /** Records when a label that the pods lack appears in the selector. Clears the time when the label is gone. */
  #selects(selector: Readonly<Record<string, string>>): void {
    const { membership, world } = this.#group;
    const foreign = Object.keys(selector).some((key) => key !== LABEL.cluster && key !== LABEL.instance && key !== "app");
    // A workload that has not joined the group, or has left it, has the user's own selector. That is no violation.
    const isOurs = membership === undefined || selector[LABEL.instance] !== undefined;
    this.#astraySince = foreign && isOurs ? (this.#astraySince ?? world.now) : undefined;
  }

  #broken(law: string, why: string): void {
    this.breach ??= { law, why };
  }
}

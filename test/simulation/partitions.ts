/** Simulates network faults: partitions, delays and packet loss. */
import type { SimPod } from "./cluster/pod.ts";
import type { HostRole } from "./fault.ts";
import type { SimGroup } from "./group.ts";
import type { RedisServer } from "./servers/redis.ts";
import type { Trouble } from "./troubles.ts";
import type { Host } from "./world/world.ts";

/** The other hosts that a fault affects. */
export type Others = "all" | "pods" | "handlers" | "api";
export type Way = "both" | "in" | "out";

type Pair = readonly [Host, Host];

export class Partitions {
  readonly #group: SimGroup;
  /** calls `undo` after `ms`, or when everything is repaired */
  readonly #untilOver: (ms: number, undo: () => void) => void;

  constructor(group: SimGroup, untilOver: (ms: number, undo: () => void) => void) {
    this.#group = group;
    this.#untilOver = untilOver;
  }

  hosts(of: Others): Host[] {
    const { nodes, handlers, control, all, proxies } = this.#group;
    if (of === "api") return [control];
    if (of === "handlers") return handlers.map(({ host }) => host);
    if (of === "pods") return all.map(({ host }) => host);
    return [...new Set([...nodes, ...handlers.map(({ host }) => host), control, ...proxies.map(({ host }) => host)])];
  }

  /**
   * Marks Redis processes as faulty from now on. ledger.ts uses the marks to decide whether a lost write is acceptable.
   * Returns a function that records the end of the fault.
   */
  markServers(servers: readonly RedisServer[], kind: Trouble["kind"]): () => void {
    const begun = servers.map((server) => this.#group.ledger.troubles.mark(server, kind));
    return () => {
      for (const trouble of begun) trouble.to = this.#group.world.now;
    };
  }

  /** Like `markServers`, for all Redis processes on these hosts, including those that start during the fault. */
  markHosts(hosts: readonly Host[], kind: Trouble["kind"]): () => void {
    return this.#group.ledger.troubles.markHosts(new Set(hosts), kind);
  }

  /**
   * Marks the servers on `hosts` as partitioned. `reached` lists the hosts that they can still reach. The mark is
   * "parted" if a master there still has enough replicas to take writes, otherwise "cut off". Even a "parted" master
   * can be replaced if the sentinels run in separate pods (docs/design/failover.md).
   */
  markPartitioned(hosts: readonly Host[], reached = hosts): () => void {
    // Duplicate the min-replicas-to-write formula (docs/design/failover.md), so that a bug in the product's version is detected.
    const minReplicas = Math.floor((this.#group.shape.replicas - 1) / 2);
    // Count only the current pods. Pods created during the partition do not count as replicas (docs/design/failover.md).
    const takesWrites = this.#group.pods.filter(({ host }) => reached.includes(host)).length > minReplicas;
    return this.markHosts(hosts, takesWrites ? "parted" : "cut off");
  }

  /**
   * Marks `host` as partitioned if it loses contact with a majority of the sentinels.
   * @param others the hosts that `host` cannot reach
   */
  #markIfMajorityLost(host: Host, others: readonly Host[]): () => void {
    const reached = this.#group.nodes.filter((node) => node === host || !others.includes(node));
    return this.#losesMajority(host, others) ? this.markPartitioned([host], reached) : () => undefined;
  }

  #losesMajority(host: Host, others: readonly Host[]): boolean {
    const { sentinelPods, sentinels } = this.#group;
    return sentinelPods.filter((pod) => pod.host !== host && others.includes(pod.host)).length * 2 > sentinels;
  }

  /**
   * Marks the nodes that lose a majority of the sentinels only through several cuts together. For example, an earlier
   * cut separates a node from one of three sentinels, and the new cut (`pairs`) separates it from a second. Returns the
   * functions that end the marks.
   */
  #markOverlaps(pairs: readonly Pair[]): (() => void)[] {
    const { network, nodes } = this.#group;
    return nodes.flatMap((node) => {
      const before = nodes.filter((other) => network.blocked(node, other) || network.blocked(other, node));
      const added = pairs.filter((pair) => pair.includes(node)).flat();
      const isMarked = this.#losesMajority(node, before) || this.#losesMajority(node, added);
      return isMarked || before.length === 0 ? [] : [this.#markIfMajorityLost(node, [...before, ...added])];
    });
  }

  cutOff(host: Host, others: readonly Host[], way: Way, ms: number, from: Others): void {
    const end = from === "handlers" || from === "api" ? this.#markIfMajorityLost(host, others) : this.markPartitioned([host]);
    // Also check each of the other hosts: if most sentinels run on `host`, the cut separates them from the majority.
    const ends = [end, ...others.map((other) => this.#markIfMajorityLost(other, [host]))];
    // A failover does not wait for a replica that the handlers already could not reach (docs/design/failover.md). So mark `host` as
    // "slow", which allows a failover to ignore its servers when choosing the new master.
    if (from === "handlers" && host !== this.#group.leader?.host) ends.push(this.markHosts([host], "slow"));
    const pairs = others
      .filter((other) => other !== host)
      .flatMap((other): Pair[] => [
        ...(way === "in" ? [] : [[host, other] as const]),
        ...(way === "out" ? [] : [[other, host] as const]),
      ]);
    this.#cut(pairs, ms, ends);
  }

  /**
   * Cuts the network into two parts. A part without a majority of the sentinels may lose writes, because the other part
   * may elect a master.
   */
  split(pods: readonly SimPod[], apart: readonly HostRole[], ms: number): void {
    const { handlers, leader, control, proxies } = this.#group;
    const host = {
      leader: (leader ?? handlers[0])?.host,
      follower: handlers.find((one) => one !== leader)?.host,
      api: control,
      client: proxies.at(-1)?.host,
    } satisfies Record<HostRole, Host | undefined>;
    const here = new Set([...pods.map((pod) => pod.host), ...apart.flatMap((one) => host[one] ?? [])]);
    const there = this.hosts("all").filter((one) => !here.has(one));
    const { sentinelPods } = this.#group;
    const ends = [true, false].map((inside) => {
      const hosts = inside ? [...here] : there;
      const voters = sentinelPods.filter((pod) => here.has(pod.host) === inside).length;
      // Mark the majority part as "slow". Its writes must survive. But a handlers pod in the other part cannot reach
      // its servers, and may ignore them when choosing the new master.
      if (voters * 2 > sentinelPods.length) return this.markHosts(hosts, "slow");
      return this.markPartitioned(hosts);
    });
    const pairs = [...here].flatMap((one) => there.flatMap((other): Pair[] => [[one, other] as const, [other, one] as const]));
    this.#cut(pairs, ms, ends);
  }

  #cut(pairs: readonly Pair[], ms: number, ends: readonly (() => void)[]): void {
    const { network } = this.#group;
    const moreEnds = this.#markOverlaps(pairs);
    for (const [from, to] of pairs) network.cut(from, to);
    this.#untilOver(ms, () => {
      for (const [from, to] of pairs) network.mend(from, to);
      for (const end of [...ends, ...moreEnds]) end();
    });
  }

  /** Delays all traffic to and from a host. */
  slow(host: Host, delayMs: number, ms: number): void {
    // If a handler runs on the slow host, mark all hosts: every server's answers reach that handler late.
    const seemSlow = this.hosts("handlers").includes(host) ? this.hosts("all") : [host];
    const end = this.markHosts(seemSlow, "slow");
    const pairs = this.hosts("all").flatMap((other): Pair[] => [[host, other] as const, [other, host] as const]);
    this.#late(pairs, delayMs, ms, end);
  }

  /** Delays the traffic from the master to one replica, so that only this replica is behind. */
  lag(to: SimPod, delayMs: number, ms: number): void {
    const from = this.#group.master?.host;
    if (from === undefined || from === to.host) return;
    // Mark the master's host too: a handler on the replica's host gets late answers from every server there.
    const end = this.markHosts([from, to.host], "slow");
    this.#late([[from, to.host]], delayMs, ms, end);
  }

  #late(pairs: readonly Pair[], delayMs: number, ms: number, end: () => void): void {
    const { network } = this.#group;
    for (const [from, to] of pairs) network.slow(from, to, delayMs);
    this.#untilOver(ms, () => {
      for (const [from, to] of pairs) network.slow(from, to, 0);
      end();
    });
  }

  loss(probability: number, ms: number): void {
    const { network } = this.#group;
    network.loss = probability;
    this.#untilOver(ms, () => {
      network.loss = 0;
    });
  }
}

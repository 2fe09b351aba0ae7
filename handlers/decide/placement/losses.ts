/** Counts what a group would lack after the loss of a node or zone, and finds the moves that make it lack less. Pure. */

import { readOnce } from "../../../model/derived.ts";
import type { GroupFacts, MemberFact, PodFact } from "../../../model/facts.ts";
import { addressOf, majority, ownRedis, redisMembers, sentinelMembers } from "../../../model/members.ts";
import { dataState, hasCopy } from "../../../model/servers/data-state.ts";
import type { GuardReport } from "../../../model/servers/guard.ts";
import { minReplicasFor } from "../../../model/settings/settings.ts";
import { type NodeFact, type Nodes, SERVER_TAINTS } from "../../../model/workloads/nodes.ts";
import type { Move } from "../../../model/workloads/survival.ts";
import { priorityOf } from "../promotion/successor.ts";

/** A pod, its place, and what it gives to the group now. */
export interface Placed {
  readonly pod: PodFact;
  readonly node: string | undefined;
  readonly zone: string | undefined;
  readonly isMaster: boolean;
  readonly votes: boolean;
  readonly hasData: boolean;
  /** it has the data in memory, but no append-only file yet */
  readonly lacksFile: boolean;
  readonly mayBeMaster: boolean;
  readonly guard: GuardReport | undefined;
}

export interface Layout {
  readonly pods: readonly Placed[];
  /** the votes that replace a master */
  readonly votes: number;
  /** the replicas that a write needs */
  readonly replicas: number;
}

/** How many of each are missing for the writes to go on. */
export interface Lack {
  readonly data: number;
  readonly votes: number;
  readonly master: number;
  readonly replicas: number;
}

export interface Loss {
  /** the pod, node or zone */
  readonly name: string;
  readonly lack: Lack;
}

/** The search for moves takes cubic time, and a tenant chooses the number of pods. */
export const MAX_PODS = 32;
/** No gain for the zones outweighs a loss for the nodes. */
const NODE_WEIGHT = 1000;

/** Marks of cluster-autoscaler and Karpenter on a node that they are about to remove. */
const LEAVING = /^(ToBeDeletedByClusterAutoscaler|DeletionCandidateOfClusterAutoscaler|karpenter\.sh\/disrupt(ed|ion))$/;

/** The nodes that are meant for workloads, whatever their state, and their zones. */
export const workersOf = readOnce((nodes: Nodes): Readonly<Record<"node" | "zone", ReadonlySet<string>>> => {
  const workers = [...nodes.values()].filter(({ taints }) => !taints.some(({ key }) => SERVER_TAINTS.has(key)));
  return { node: new Set(workers.map(({ name }) => name)), zone: new Set(workers.flatMap(({ zone }) => zone ?? [])) };
});

export const isOpen = ({ ready, cordoned, taints }: NodeFact): boolean =>
  ready && !cordoned && !taints.some(({ key }) => LEAVING.test(key));

export function layoutOf(facts: GroupFacts, master: MemberFact): Layout {
  const members = [...new Set([...redisMembers(facts), ...sentinelMembers(facts)])];
  const pods = members.map((member): Placed => {
    const { pod, sentinel } = member;
    const redis = ownRedis(member);
    const isLinked = hasCopy(redis, addressOf(master));
    const isMaster = member === master;
    return {
      pod,
      node: pod.node,
      zone: facts.nodes?.get(pod.node ?? "")?.zone,
      isMaster,
      votes: sentinel?.state === "up" && sentinel.master !== undefined,
      hasData: isMaster || isLinked,
      lacksFile: redis !== undefined && dataState(redis) === "in-memory",
      mayBeMaster: isMaster || (isLinked && priorityOf(member) !== 0),
      guard: redis?.guard,
    };
  });
  const servers = pods.filter(({ pod, hasData }) => hasData || (pod.hasRedis && pod.started && !pod.terminating));
  return {
    pods,
    votes: Math.max(majority(facts), facts.settings.quorum ?? 0),
    replicas: minReplicasFor(servers.length, facts.settings),
  };
}

export const works = ({ pod, votes, hasData }: Placed): boolean => votes === pod.hasSentinel && hasData === pod.hasRedis;

/** What a group can lose with a pod: a vote in an election, a copy of the data, or a candidate for the master. */
type Capability = "votes" | "hasData" | "mayBeMaster";
const count = (pods: readonly Placed[], capability: Capability): number =>
  pods.reduce((sum, one) => sum + Number(one[capability]), 0);
const total = ({ data, votes, master, replicas }: Lack): number => data + votes + master + replicas;

/** The pods, nodes or zones that the group cannot do without, the worst first. */
export function fatalLosses({ pods, votes, replicas }: Layout, of: "pod" | "node" | "zone"): Loss[] {
  const all = { votes: count(pods, "votes"), hasData: count(pods, "hasData"), mayBeMaster: count(pods, "mayBeMaster") };
  const losses: Loss[] = [];
  for (const [name, lost] of Map.groupBy(pods, (one) => (of === "pod" ? one.pod.name : one[of]))) {
    const missing = (capability: Capability, needed: number): number =>
      Math.max(0, needed - all[capability] + count(lost, capability));
    const lack = {
      data: missing("hasData", 1),
      votes: missing("votes", votes),
      master: missing("mayBeMaster", 1),
      replicas: missing("hasData", replicas + 1),
    };
    if (name !== undefined && total(lack) > 0) losses.push({ name, lack });
  }
  return losses.sort((a, b) => total(b.lack) - total(a.lack) || (a.name < b.name ? -1 : 1));
}

/** Sums what all losses would lack. Each move must lower the sum, so moves cannot go round in a circle. */
export function shortfall(layout: Layout): number {
  const sum = (of: "node" | "zone"): number => fatalLosses(layout, of).reduce((all, { lack }) => all + total(lack), 0);
  return sum("node") * NODE_WEIGHT + sum("zone");
}

/** The shortfall with one pod on another node. A node without a zone label may be in the same zone. */
export function shortfallAfter(layout: Layout, moved: Placed, to: NodeFact | undefined): number {
  const there = { ...moved, node: to?.name, zone: to?.zone ?? moved.zone };
  return shortfall({ ...layout, pods: layout.pods.map((one) => (one === moved ? there : one)) });
}

/** The moves of one pod that lower the shortfall, the best first. The master never moves. */
export function helpfulMoves(layout: Layout, nodes: Nodes): Move[] {
  const now = shortfall(layout);
  if (now === 0 || layout.pods.length > MAX_PODS) return [];
  const used = new Set<string | undefined>(layout.pods.map(({ node }) => node));
  // The unused nodes of a zone are all equally good.
  const alike = Map.groupBy([...nodes.values()].filter(isOpen), ({ name, zone }) => (used.has(name) ? name : `zone ${zone}`));
  return layout.pods
    .filter(({ isMaster }) => !isMaster)
    .map((one) => {
      const targets = [...alike.values()].map((same) => ({ same, left: shortfallAfter(layout, one, same[0]) }));
      return { pod: one.pod, targets: targets.filter(({ left }) => left < now).sort((a, b) => a.left - b.left) };
    })
    .filter(({ targets }) => targets.length > 0)
    .sort((a, b) => (a.targets[0]?.left ?? 0) - (b.targets[0]?.left ?? 0))
    .map(({ pod, targets }) => ({
      pod: pod.name,
      uid: pod.uid,
      to: targets.flatMap(({ same }) => same.map(({ name }) => name)),
    }));
}

/** Tests what a group is said to survive, and when the policy `spread` evicts a pod. */

import { describe, expect, test } from "vitest";
import { decide } from "../../../handlers/decide/decide.ts";
import { findMaster } from "../../../handlers/decide/find-master.ts";
import { spread } from "../../../handlers/decide/placement/spread.ts";
import type { Step } from "../../../handlers/decide/policy.ts";
import { handoverCandidates } from "../../../handlers/decide/promotion/successor.ts";
import { ADVICE } from "../../../model/advice/catalogue.ts";
import type { GroupFacts } from "../../../model/facts.ts";
import { freshMemory, type Memory } from "../../../model/memory.ts";
import type { Notice } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { parseGuardReport } from "../../../model/servers/guard.ts";
import { SPREAD, STATUS } from "../../../model/timing.ts";
import { CONTROL_PLANE, type NodeFact } from "../../../model/workloads/nodes.ts";
import {
  asMoveRecord,
  type MoveCheck,
  type MoveRecord,
  type PlacementFacts,
  survivalText,
} from "../../../model/workloads/survival.ts";
import type { WorkloadFact } from "../../../model/workloads/workloads.ts";
import { expand, type Situation } from "../../scenarios/expand.ts";

interface Given {
  /** the nodes of the pods a, b, c…, one digit each; a is the master */
  readonly on: string;
  /** the zones of the nodes 1, 2, 3…, one letter each; "-": none */
  readonly zones?: string;
  readonly lastNode?: Partial<NodeFact>;
  readonly situation?: Partial<Situation>;
  readonly settings?: Partial<GroupFacts["settings"]>;
  readonly placement?: Partial<PlacementFacts>;
  readonly notices?: readonly Notice[];
  readonly leading?: boolean;
  /** the last pod belongs to a StatefulSet, and is written off */
  readonly hasLost?: boolean;
  /** what the guard of each server reports */
  readonly guard?: string;
  readonly singlePodDeployments?: GroupFacts["singlePodDeployments"];
}

function factsOf({ on, zones = "---", lastNode, situation, settings, hasLost, guard, leading = true }: Given): GroupFacts {
  const names = [..."abcdef"].slice(0, on.length);
  const facts = expand({
    redis: Object.fromEntries(names.map((name) => [name, name === "a" ? "master 1000" : "replica a 1000"])),
    sentinels: Object.fromEntries(names.map((name) => [name, "a 7"])),
    service: { selects: "a", record: "a epoch 7" },
    ...situation,
  });
  const nodes = [...zones].map((zone, index): NodeFact => {
    const state = { labels: {}, taints: [], cordoned: false, ready: true, unreachable: false };
    return {
      name: `n${index + 1}`,
      zone: zone === "-" ? undefined : zone,
      ...state,
      ...(index === zones.length - 1 && lastNode),
    };
  });
  const members = facts.members.map(({ pod, ...rest }) => ({
    ...rest,
    ...(guard !== undefined && rest.redis?.state === "up" && { redis: { ...rest.redis, guard: parseGuardReport(guard) } }),
    pod: { ...pod, node: `n${on[names.indexOf(pod.name)]}`, settings: { ...pod.settings, ...settings } },
  }));
  const all = new Map(nodes.map((node) => [node.name, node]));
  const lost = hasLost ? members.splice(-1).map((one) => ({ ...one, pod: { ...one.pod, ofStatefulSet: true } })) : [];
  return { ...facts, leading, members, lost, settings: { ...facts.settings, ...settings }, nodes: all };
}

/** Runs the policy. A stand-in for the API server allows each move and stores the record, but moves no pod. */
class Rounds {
  memory: Memory = freshMemory(0);
  readonly evicted: string[] = [];
  readonly events: string[] = [];
  #record: MoveRecord | undefined;
  #told: string | undefined;
  #ms = 0;

  run(given: Given, forMs = 2 * SPREAD.calmMs): this {
    const base = factsOf(given);
    for (const end = this.#ms + forMs; this.#ms < end; this.#ms += 5000) {
      const [move] = this.memory.spread?.asked ?? [];
      const check: MoveCheck | undefined = move && { uid: move.uid, to: move.to[0] ?? "" };
      const facts: GroupFacts = {
        ...base,
        at: base.at + this.#ms,
        wallTime: base.wallTime + this.#ms,
        singlePodDeployments: given.singlePodDeployments,
        placement: { rebalance: true, check, ...given.placement },
        masterService: base.masterService && { ...base.masterService, ...(this.#record && { moves: this.#record }) },
      };
      this.#apply(spread({ facts, found: findMaster(facts), memory: this.memory, notices: given.notices ?? [] }));
    }
    return this;
  }

  #apply({ actions: [action], notices: [notice] = [], memory }: Step): void {
    this.memory = { ...this.memory, ...memory };
    if (action?.kind === "evict") this.evicted.push(action.pod.name);
    if (action !== undefined && "record" in action) this.#record = action.record;
    if (notice !== undefined && notice.message !== this.#told) this.events.push(`${notice.reason}: ${notice.message}`);
    this.#told = notice?.message;
  }
}

const APART: Partial<Situation> = {
  redis: { a: "master 1000", b: "replica a 1000", c: "replica a 1000" },
  sentinels: { d: "a 7", e: "a 7", f: "a 7" },
};
const SERVER = { labels: { [CONTROL_PLANE]: "true" } };
const handlersOn = (node: string): Partial<PlacementFacts> => ({
  own: { namespace: "ha", handlers: { deployment: "h", nodes: [node, node] }, webhook: { deployment: "w", nodes: ["n1", "n2"] } },
});

describe("what a group survives", () => {
  test.each<readonly [Given, RegExp, RegExp]>([
    [{ on: "123" }, /^survives the loss of any one node$/, /^$/],
    [{ on: "11223", zones: "xyz" }, /any one node or zone$/, /^$/],
    [{ on: "122" }, /not survive the loss of node n2$/, /^AtRisk.* 1 of the 2 votes/],
    [{ on: "1123" }, /node n1$/, /^AtRisk.* 2 of the 3 votes/],
    [{ on: "122", zones: "--" }, /node n2$/, /^ProtectionLimited.*use 3 nodes/],
    [{ on: "111", zones: "--" }, /node n1$/, /^AtRisk.*no server with the data/],
    [{ on: "123", zones: "xxyz" }, /but not of zone x$/, /^AtRisk.*same zone/],
    [{ on: "123", zones: "xxy" }, /but not of zone x$/, /^ProtectionLimited.*use 3 zones/],
    [{ on: "123", zones: "xxx" }, /any one node$/, /^$/],
    [{ on: "1" }, /a pod$/, /^ProtectionLimited.*run 3 Redis pods/],
    [{ on: "12" }, /a pod$/, /^ProtectionLimited.*3 pods with a sentinel/],
    [{ on: "123", hasLost: true }, /a pod$/, /^AtRisk.*replace these pods: c$/],
    [{ on: "123", settings: { quorum: 3 } }, /a pod$/, /lower redis-ha.io\/quorum/],
    [{ on: "123", settings: { minReplicasToWrite: 2 } }, /a pod$/, /keeps 1 of the 2 replicas/],
    [{ on: "123", settings: { priority: 0 } }, /a pod$/, /may be promoted/],
    [{ on: "122123", situation: APART }, /node n2$/, /keeps 0 of the 1 replicas/],
    [{ on: "123", placement: handlersOn("n1") }, /node n1$/, /^AtRisk.*rollout restart deployment h$/],
    [{ on: "123", placement: handlersOn("n2") }, /any one node$/, /^AtRisk.*handlers only on node n2/],
    [{ on: "312", lastNode: SERVER }, /node n3$/, /^AtRisk.*only control plane.*redis-ha switchover shop\/cache$/],
    [{ on: "123", lastNode: SERVER }, /any one node$/, /^$/],
    [
      { on: "123", situation: { routeFailsSince: "0s" } },
      /loss of its master, because Service cache-master cannot be moved$/,
      /^$/,
    ],
    [{ on: "123", notices: [{ reason: REASON.ArchiveFailing, message: "" }] }, /archive does not record$/, /^$/],
    [{ on: "123", guard: " guard=armed peers=16/16 pauses=0" }, /any one node$/, /^$/],
    [{ on: "123", guard: " guard=unconnected peers=15/16 pauses=0" }, /any one node$/, /^$/],
    [
      { on: "123", guard: " guard=many-peers peers=16/16 pauses=0" },
      /any one node$/,
      /^ProtectionLimited: the guards cannot arm in a group of more than 17 pods.*run fewer pods$/,
    ],
  ])("%j", (given, answer, event) => {
    const { memory, events } = new Rounds().run({ ...given, placement: { ...given.placement, rebalance: false } });
    expect(memory.survival && survivalText(memory.survival)).toMatch(answer);
    expect(events.join()).toMatch(event);
  });

  test("a roll-out raises no warning, unless it stands still", () => {
    const given = { on: "1233", situation: { pods: { d: "revision=2" } } };
    const rounds = new Rounds().run(given, SPREAD.stuckMs);
    expect([rounds.events, rounds.memory.survival?.risks[0]?.level]).toEqual([[], "info"]);
    expect(rounds.run(given).events).toEqual([expect.stringMatching(/^AtRisk/)]);
  });

  test("a cluster of one node is told once, also across a roll-out", () => {
    const one = { on: "111", zones: "-" };
    const rounds = new Rounds().run(one).run({ ...one, situation: { pods: { c: "terminating" } } });
    expect(rounds.run(one).events).toEqual([expect.stringMatching(/^ProtectionLimited: the cluster has only one node/)]);
  });
});

describe("the node of the only control plane", () => {
  const successorsOf = (facts: GroupFacts) =>
    handoverCandidates(facts, { ip: "10.0.0.1", port: 6379 }).map(({ member }) => member.pod.name);

  test("is the last choice for a successor, unless a priority says otherwise or there is a second control plane", () => {
    const given = { on: "132", lastNode: SERVER };
    expect(successorsOf(factsOf(given))).toEqual(["c", "b"]);
    expect(successorsOf(factsOf({ ...given, situation: { pods: { b: "priority=1" } } }))).toEqual(["b", "c"]);
    const facts = factsOf(given);
    const nodes = new Map([...(facts.nodes ?? [])].map(([name, node]) => [name, { ...node, ...SERVER }]));
    expect(successorsOf({ ...facts, nodes })).toEqual(["b", "c"]);
  });

  test.each([
    ["312", "b"],
    ["123", "a"],
    ["333", "a"],
  ])("with pods on the nodes %s, the first master is %s", (on, pod) => {
    const empty = "replica none 0 keys=0";
    const situation = { redis: { a: empty, b: empty, c: empty }, sentinels: { a: "idle", b: "idle", c: "idle" }, service: {} };
    const { actions } = decide(factsOf({ on, lastNode: SERVER, situation }), freshMemory(0));
    expect(actions).toContainEqual({ kind: "claim", pod: expect.objectContaining({ name: pod }) });
  });
});

describe("the eviction", () => {
  test.each<readonly [Given, string]>([
    [{ on: "121" }, "c"],
    [{ on: "122" }, "b"],
    [{ on: "11111" }, "b"],
    [{ on: "11", zones: "--" }, "b"],
    [{ on: "123", zones: "xyxz" }, "c"],
    [{ on: "123122", situation: APART }, "e"],
  ])("%j: takes %s, after a calm time and without a warning", (given, pod) => {
    const rounds = new Rounds().run(given, SPREAD.calmMs);
    expect(rounds.evicted).toEqual([]);
    expect(rounds.run(given, SPREAD.calmMs)).toMatchObject({ evicted: [pod], events: [] });
  });

  test.each<readonly [Partial<Given>, string]>([
    [{ zones: "--" }, "use 3 nodes"],
    [{ lastNode: { cordoned: true } }, "uncordon"],
    [{ lastNode: { ready: false } }, "repair"],
    [{ lastNode: { taints: [{ key: "DeletionCandidateOfClusterAutoscaler", effect: "PreferNoSchedule" }] } }, "another node"],
    [{ settings: { spread: "none" } }, "spread is none"],
    [{ placement: { rebalance: false } }, "--no-rebalance"],
    [{ placement: { check: { obstacle: "its volume" } } }, "its volume"],
    [{ situation: { pods: { c: "terminating" } } }, "all pods work"],
    [{ situation: { pods: { c: "revision=2" } } }, "rollout"],
    [{ situation: { pods: { c: "node-going" } } }, "drain or uncordon"],
    [{ situation: { sentinels: { a: "a 7", b: "a 7", c: "timeout" } } }, "these pods: c"],
    [{ on: "111", settings: { minReplicasToWrite: 2 } }, "so that a replica can be moved"],
    [{ notices: [{ reason: REASON.MemoryLow, message: "" }] }, "MemoryLow"],
    [{ leading: false }, "about to move"],
  ])("%j: takes no pod, and says why", (given, help) => {
    const { evicted, memory } = new Rounds().run({ on: "112", ...given }, 2 * SPREAD.stuckMs);
    expect(evicted).toEqual([]);
    expect(memory.survival?.risks.at(-1)?.help).toContain(help);
  });

  test("waits ever longer for a pod that returns to its place, also under a new leader", () => {
    const rounds = new Rounds().run({ on: "112" });
    rounds.memory = freshMemory(0);
    expect(rounds.run({ on: "112" }, SPREAD.backOffMs.first / 2).evicted).toHaveLength(1);
    expect(rounds.events).toEqual([expect.stringContaining("no pod to a better place")]);
    expect(rounds.run({ on: "112" }, 6 * 3_600_000).evicted).toHaveLength(3);
  });

  test("does not wait after a move that helped, but gives way to a program that undoes each one", () => {
    const rounds = new Rounds();
    for (let turn = 0; turn < 2 * SPREAD.limit.moves; turn += 1)
      rounds.run({ on: "132", situation: { pods: { b: "uid=moved" } } }).run({ on: "112" });
    expect(rounds.evicted).toHaveLength(SPREAD.limit.moves);
    expect(rounds.events.at(-1)).toContain("autoscaler");
  });

  test.each([null, 7, {}, { times: ["x"], tries: 1, shortfall: 1 }])("ignores the record %j", (value) => {
    expect(asMoveRecord(value)).toBeUndefined();
  });
});

test("a pod that does not answer gets a wait, and a repair only after a minute", () => {
  const given = { on: "123", situation: { redis: { a: "master 1000", b: "replica a 1000", c: "timeout" } } };
  const rounds = new Rounds().run({ on: "123" });
  expect(rounds.run(given, 55_000).memory.survival?.risks[0]?.help).toBe("wait for an answer of c");
  expect(rounds.run(given, 10_000).memory.survival?.risks[0]?.help).toBe("repair or replace these pods: c");
});

test("a group waits for a pod that catches up, but not for one that leaves the master alone", () => {
  const helpFor = (given: Given): string | undefined =>
    new Rounds().run({ on: "123" }).run(given, 5000).memory.survival?.risks[0]?.help;
  const syncing = { redis: { a: "master 1000", b: "replica a 0 syncing" } };
  expect(helpFor({ on: "12", situation: syncing })).toBe("wait for the pods that start, end or catch up: b");
  expect(helpFor({ on: "1" })).toBe(ADVICE.runRedisPods(3).text);
});

test.each([
  { replicas: 1, pendingReplicas: 3 },
  { replicas: 3, pendingReplicas: undefined },
])("a single pod waits for the growth of its Deployment, but not for good: %j", (size) => {
  const given = { on: "1", singlePodDeployments: [size as WorkloadFact] };
  const rounds = new Rounds().run({ on: "12" });
  expect(rounds.run(given, 5000).memory.survival?.risks[0]?.help).toMatch(/^wait for /);
  expect(rounds.run(given, STATUS.settlingMs).memory.survival?.risks[0]?.help).toBe(ADVICE.runRedisPods(3).text);
});

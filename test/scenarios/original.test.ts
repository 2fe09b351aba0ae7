/** The PVC that a Deployment's manifest names gets a server again. */
import { expect, test } from "vitest";
import { decide } from "../../handlers/decide/decide.ts";
import { freshMemory } from "../../model/memory.ts";
import { expand } from "./expand.ts";
import { START } from "./words.ts";

const ONE = { a: "master 1000" };
const TWO = { ...ONE, b: "replica a 1000" };
const THREE = { ...TWO, c: "replica a 1000" };
const TRIED = { times: [START], tries: 1, shortfall: 0 };
const SCALED = { ...TRIED, scaled: "cache" };
const ON_ORIGINAL = { pods: { b: "volume=data gate in-sync ready" }, pool: { idle: undefined, current: ["data-a", "data"] } };

/** The pods are unchanged since the start. Each has a sibling and a node with its own name. */
function planAfter({ at = "10s", redis = ONE, pods = {}, pool = {}, moves, deployment = {}, record = {}, ...cluster }) {
  const { rebalance = true, spread = "prefer", full = [], zones = {}, seesNodes = true } = cluster;
  const node = (name) => ({ name, zone: zones[name], labels: {}, taints: [], cordoned: false, ready: true, unreachable: false });
  const nodes = seesNodes ? new Map(["a", "b", "c", "d"].map((name) => [name, node(name)])) : undefined;
  /** A stand-in for the lookup, which test/unit/handlers/check-moves.test.ts tests. */
  const checkOf = (asked) => {
    const [fitting] = asked.flatMap(({ uid, to }) => to.filter((name) => !full.includes(name)).map((to) => ({ uid, to })));
    return fitting ?? { obstacle: "make room" };
  };
  const each = (line) => Object.fromEntries(Object.keys(redis).map((pod) => [pod, line(pod)]));
  const factsAt = (time, asked) => {
    const facts = expand({
      at: time,
      redis,
      pods: each((pod) => pods[pod] ?? `volume=data-${pod}`),
      sentinels: each(() => "a 1"),
      service: { selects: "a", record: "a epoch 1" },
      pool: { original: "data", siblings: ["data-a"], current: ["data-a"], hasPlainPod: false, idle: "anywhere", ...pool },
    });
    const workload = { kind: "deployment", name: "cache" };
    return {
      ...facts,
      nodes,
      members: facts.members.map(({ pod, ...member }) => ({
        ...member,
        pod: { ...pod, node: pod.name, workload, settings: { ...pod.settings, spread } },
      })),
      masterService: { ...facts.masterService, moves, record: { ...facts.masterService.record, ...record } },
      placement: { rebalance, returnCheck: asked && checkOf(asked) },
      singlePodDeployments: [{ name: "cache", replicas: 1, isRollingOut: false, ...deployment }],
    };
  };
  const { memory } = decide(factsAt(at), decide(factsAt("0s"), freshMemory(START)).memory);
  const { actions, notices } = decide(factsAt(at, memory.returnMoves), memory);
  const words = {
    evict: ({ pod }) => pod.name,
    "scale-for-move": ({ replicas }) => replicas,
    "record-moves": ({ record }) => record.tries,
  };
  return [
    ...actions.flatMap((action) => (action.kind in words ? `${action.kind} ${words[action.kind](action)}` : [])),
    ...notices.flatMap(({ reason, message }) => (message.includes("the PVC data up to date") ? reason : [])),
  ].join(", ");
}

test.for([
  ["the only pod gets a second one", {}, "scale-for-move 2, ReturningToClaim"],
  ["but not right after a change", { at: "9s" }, "ReturningToClaim"],
  ["nor during a rollout", { deployment: { isRollingOut: true } }, "ReturningToClaim"],
  ["nor if the Deployment is about to grow", { deployment: { pendingReplicas: 3 } }, "ReturningToClaim"],
  ["a server that saves nothing stays", { redis: { a: "master 1000 never-saves" } }, ""],
  ["a PVC with a server needs nothing", { redis: TWO, ...ON_ORIGINAL }, ""],
  [
    "the second pod may sync for any time",
    {
      at: "900s",
      redis: { ...ONE, b: "replica a 1 syncing" },
      moves: SCALED,
      ...ON_ORIGINAL,
      pods: { b: "volume=data gate out-of-sync" },
    },
    "ReturningToClaim",
  ],
  ["the Deployment is scaled back when it is Ready", { redis: TWO, moves: SCALED, ...ON_ORIGINAL }, "scale-for-move 1"],
  [
    "but not before, or Kubernetes would delete that pod",
    { redis: TWO, moves: SCALED, pods: { b: "volume=data gate in-sync" } },
    "ReturningToClaim",
  ],
  ["it is scaled back if the pod does not start", { at: "300s", redis: { ...ONE, b: "-" }, moves: SCALED }, "scale-for-move 1"],
  ["or is not created", { at: "30s", moves: SCALED }, "scale-for-move 1"],
  [
    "or does not become Ready",
    { at: "300s", redis: TWO, moves: SCALED, pods: { b: "volume=data gate out-of-sync" } },
    "scale-for-move 1",
  ],
  [
    "a recovery after a crash does not end the move",
    { redis: TWO, moves: SCALED, ...ON_ORIGINAL, record: { reason: "Recovered", since: new Date(START + 1).toISOString() } },
    "scale-for-move 1",
  ],
  ["but a scale to 0 does, so later pods are the user's", { redis: {}, moves: SCALED }, "record-moves 1"],
  ["a move in vain is not repeated soon", { at: "60s", moves: TRIED }, "ClaimOutdated"],
  ["but later", { at: "601s", moves: TRIED }, "scale-for-move 2, ReturningToClaim"],
  ["one that has helped ends the back-off", { redis: TWO, moves: TRIED, ...ON_ORIGINAL }, "record-moves 0"],
  ["an outdated view of the pool does not", { moves: TRIED, pool: ON_ORIGINAL.pool }, ""],
  ["of several pods, a replica is evicted", { redis: THREE }, "evict b, ReturningToClaim"],
  ["that of the PVC's node comes first", { redis: THREE, pool: { idle: ["c"] } }, "evict c, ReturningToClaim"],
  ["even if it is the master", { redis: THREE, pool: { idle: ["a"] } }, "evict a, ReturningToClaim"],
  ["none while a pod does not work", { redis: { ...THREE, c: "refused" } }, ""],
  ["none with --no-rebalance", { redis: THREE, rebalance: false }, "ClaimOutdated"],
  ["nor with spread: none", { redis: THREE, spread: "none" }, "ClaimOutdated"],
  ["with --no-rebalance, the only pod stays too", { rebalance: false }, "ClaimOutdated"],
  ["as it does with spread: none", { spread: "none" }, "ClaimOutdated"],
  ["none if the PVC's node is full", { redis: THREE, pool: { idle: ["d"] }, full: ["d"] }, "ClaimOutdated"],
  ["but if it has room", { redis: THREE, pool: { idle: ["d"] } }, "evict b, ReturningToClaim"],
  ["no second pod if that node is full", { pool: { idle: ["d"] }, full: ["d"] }, "ClaimOutdated"],
  ["none if the handlers cannot see the nodes", { redis: THREE, seesNodes: false }, "ClaimOutdated"],
  ["a second pod takes nothing away then", { seesNodes: false }, "scale-for-move 2, ReturningToClaim"],
  [
    "the pod of the PVC's zone makes way, so that each zone keeps one",
    { redis: THREE, pool: { idle: ["d"] }, zones: { a: "1", b: "2", c: "3", d: "3" } },
    "evict c, ReturningToClaim",
  ],
  ["none after a pod could not start on the PVC", { redis: THREE, pool: { isAvoided: true } }, "ClaimOutdated"],
  [
    "a second pod that could not start there is taken back at once",
    { redis: { ...ONE, b: "-" }, moves: SCALED, pool: { isAvoided: true } },
    "scale-for-move 1",
  ],
  ["none if no node can mount the PVC", { redis: THREE, pool: { idle: [] } }, "ClaimOutdated"],
  [
    "a PVC that the user has replaced is not overwritten",
    { pool: { replaced: { name: "data", createdAt: START } } },
    "ClaimOutdated",
  ],
])("%s", ([, situation, plan]) => {
  expect(planAfter(situation)).toBe(plan);
});

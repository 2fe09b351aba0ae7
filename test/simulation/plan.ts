/**
 * The plan of a run: the shape of the group, and the faults. It is generated from a seed. If the run fails, the plan is
 * shrunk and stored in a file.
 */

import { DOWN_AFTER_DEFAULT_MS } from "../../model/annotation-table.ts";
import type { Apart, Fault, Target } from "./fault.ts";
import { drawNewSituation, drawSituation } from "./situations.ts";
import { Random } from "./world/random.ts";

export interface Shape {
  /** number of Redis pods, including the master */
  readonly replicas: number;
  readonly stateful: boolean;
  readonly persistence: "none" | "rdb" | "aof";
  readonly volume: boolean;
  readonly downAfterMs: number;
  readonly failoverTimeoutMs: number;
  readonly handlers: number;
  /** the handlers run on the same nodes as pods of the group */
  readonly shared: boolean;
  /** three Deployments, one of them for the sentinels; absent in older plans */
  readonly apart?: boolean;
  /** the address of a deleted pod goes to the next new pod; absent in older plans */
  readonly reuse?: boolean;
  /** number of nodes, so that a node can hold several members; absent: one more than `replicas`, at least 4 */
  readonly nodes?: number;
  /** how long a server needs to read its data at the start, and to save it at the end, in ms; absent: a moment */
  readonly diskMs?: number;
  /** the workload begins as one plain Redis, to which clients write, and then joins the group; absent: no */
  readonly plain?: boolean;
  /** pods of another group get the addresses of ended pods; absent: no */
  readonly strangers?: boolean;
  /** a second group shares the handlers, the nodes and the addresses; absent: no */
  readonly neighbour?: boolean;
  /** pods with a sentinel run the guard; absent: no */
  readonly guard?: boolean;
}

export interface Plan {
  readonly seed: number;
  readonly shape: Shape;
  readonly faults: readonly Fault[];
  /** faults during the first start of the group; their times count from the start of the run. Absent: none */
  readonly early?: readonly Fault[];
}

/**
 * Commands of the handlers that can trigger a fault: a handler or the master fails when a server receives the command.
 */
const COMMANDS = [
  "IS-MASTER-DOWN-BY-ADDR",
  "REPLICAOF NO",
  "REPLICAOF",
  "PUBLISH",
  "CLIENT PAUSE",
  "CLIENT KILL",
  "INFO replication",
  "MONITOR",
  "CONFIG SET",
];
const TARGETS: readonly Target[] = ["master", "master", "master", "replica", "other replica", "0", "1", "2"];

/** Arbitrary faults begin within this time after the group has become healthy, in ms. */
const WINDOW_MS = 20_000;

/** The time from a healthy group until all guards are armed, in ms. Only an armed guard can pause a cut-off master. */
export const ARMED_AFTER_MS = 6000;

/**
 * Commands that the handlers send during a group's first start, to the first master, its replicas and the sentinels.
 */
const FIRST_COMMANDS = ["REPLICAOF NO", "REPLICAOF", "MONITOR", "SENTINEL SET", "CONFIG SET"];

/** If a plain Redis joins the group, the `early` faults begin within this time, in ms. */
const JOINED_MS = 12_000;

/** In all other runs the `early` faults begin within this time, in ms. */
const EARLY_MS = 8000;

/**
 * Generates the plan of a seed. Most plans have random faults, about 40 % have a situation of situations.ts, and about
 * 10 % have a plain Redis that joins the group. Kinds of groups and faults that were added later use separate random
 * streams, so that the other seeds keep their plans.
 */
export function drawPlan(seed: number): Plan {
  const plan = drawWithoutGuard(seed);
  const random = new Random(seed, 13);
  if (random.chance(1 / 40)) return drawForGuard(seed, random);
  return random.chance(1 / 2) ? { ...plan, shape: { ...plan.shape, downAfterMs: DOWN_AFTER_DEFAULT_MS, guard: true } } : plan;
}

/** A plan with one fault of the master, after all guards are armed. laws.ts checks FENCED and KEPT in these plans. */
function drawForGuard(seed: number, random: Random): Plan {
  const replicas = random.pick([3, 3, 4, 5, 7]);
  const shape: Shape = { ...drawShape(random), replicas, downAfterMs: DOWN_AFTER_DEFAULT_MS, guard: true };
  const at = Math.round(ARMED_AFTER_MS + random.between(0, 1000));
  const busyMs = Math.round(random.between(5000, 14_000));
  const way = random.pick(["both", "in", "out"] as const);
  const fault = random.pick<Fault>([
    { at, kind: "cut off", target: "master", ms: span(random), way, from: random.pick(["all", "pods"] as const) },
    { at, kind: "split", side: ["master", "replica"], with: ["client"], ms: span(random) },
    { at, kind: "busy redis", target: "master", busyMs, freeMs: 100, ms: busyMs },
  ]);
  return { seed, shape, faults: [fault] };
}

function drawWithoutGuard(seed: number): Plan {
  const newest = new Random(seed, 12);
  if (newest.chance(1 / 10)) return drawJoining(seed, newest);
  const plan = drawUsual(seed);
  if (newest.chance(1 / 20)) return withPasswordChange(plan, newest);
  if (newest.chance(1 / 15)) return { ...plan, shape: { ...plan.shape, reuse: false, strangers: true } };
  return newest.chance(1 / 30) ? { ...plan, shape: { ...plan.shape, reuse: true, neighbour: true } } : plan;
}

/**
 * Adds a change of the password. The pods restart within 5 s, or after 25 to 40 s. The handlers read the Secret every
 * 30 s, so they may notice the change before or after the restarts.
 */
function withPasswordChange(plan: Plan, random: Random): Plan {
  const at = Math.round(random.between(0, 3000));
  const ms = Math.round(random.pick([random.between(0, 5000), random.between(25_000, 40_000)]));
  return { ...plan, faults: [...plan.faults, { at, kind: "change password" as const, ms }].sort((a, b) => a.at - b.at) };
}

function drawUsual(seed: number): Plan {
  const early = drawEarly(new Random(seed, 9));
  return early.length === 0 ? drawLater(seed) : { ...drawLater(seed), early };
}

/** A plain Redis with data joins the group. In half of these runs the workload later leaves the group and returns. */
function drawJoining(seed: number, random: Random): Plan {
  const shape: Shape = { ...drawShape(random), stateful: false, volume: false, plain: true };
  const count = random.pick([0, 1, 1, 2]);
  const early = Array.from({ length: count }, () => drawFault(random, Math.round(random.between(0, JOINED_MS))));
  const faults = random.pick([0, 1, 2]) === 0 ? drawAny(random) : [];
  if (random.chance(0.5)) faults.push({ at: 0, kind: "leave and return", ms: span(random) });
  return { seed, shape, faults, ...(early.length === 0 ? {} : { early }) };
}

/** Returns the faults during the group's first start. Only one run in seven has such faults. */
function drawEarly(random: Random): Fault[] {
  if (!random.chance(1 / 7)) return [];
  return Array.from({ length: random.integer(1, 2) }, () => {
    const at = Math.round(random.between(0, EARLY_MS));
    const ms = span(random);
    const who = random.pick(["leader", "leader", "follower"] as const);
    const target = random.pick(["0", "1", "2"] as const);
    const command = random.pick(FIRST_COMMANDS);
    const afterMs = Math.round(random.next() * 40) / 10;
    return random.pick<Fault>([
      { at, kind: "kill handler", who, ms },
      { at, kind: "freeze handler", who, ms },
      { at: 0, kind: "kill handler at", command, afterMs, ms },
      { at: 0, kind: "kill handler at", command, afterMs, ms },
      { at: 0, kind: "freeze handler at", command, afterMs, ms },
      { at, kind: "kill redis", target },
      { at, kind: "kill sentinel", target },
      { at, kind: "delete pod", target },
      { at, kind: "api", state: "refuses", ms },
      { at, kind: "conflicts", ms },
      { at, kind: "stale watches", delayMs: afterMs * 500, ms },
      { at, kind: "cut handlers off", who, ms, from: "pods" },
    ]);
  });
}

function drawLater(seed: number): Plan {
  const random = new Random(seed, 7);
  const shape = drawShape(random);
  const other = new Random(seed, 11);
  if (other.chance(1 / 8)) return { seed, shape: drawOtherShape(other, shape), faults: drawAny(other, drawOtherFault) };
  const newer = new Random(seed, 10);
  if (newer.chance(1 / 8)) return { seed, shape, faults: drawNewSituation(newer) };
  const faults = seed % 5 === 0 || seed % 5 === 3 ? drawSituation(random) : drawAny(random);
  const more = new Random(seed, 8);
  if (seed % 5 === 1 || seed % 5 === 4) return { seed, shape, faults };
  const withApart: Shape = { ...shape, apart: seed % 5 !== 0 && more.chance(0.5), reuse: more.chance(0.3) };
  const lost = withApart.apart === true ? drawSentinelLoss(more) : [];
  return { seed, shape: withApart, faults: [...faults, ...lost].sort((a, b) => a.at - b.at) };
}

/** Faults that only separate sentinel pods can have. */
function drawSentinelLoss(random: Random): Fault[] {
  if (random.chance(0.5)) return [];
  const first = Math.round(random.between(0, 8000));
  return Array.from({ length: random.integer(1, 3) }, (_, number) => ({
    at: first + number * Math.round(random.between(0, 6000)),
    kind: "delete sentinel" as const,
    number: random.integer(0, 2),
    force: random.chance(0.4),
  }));
}

function drawShape(random: Random): Shape {
  const replicas = random.pick([3, 3, 3, 3, 2, 5]);
  const stateful = random.chance(0.4);
  const persistence = random.pick(["none", "none", "rdb", "aof"] as const);
  return {
    replicas,
    stateful,
    persistence,
    volume: persistence !== "none" && random.chance(stateful ? 0.9 : 0.4),
    downAfterMs: random.pick([2000, 3000, 5000]),
    failoverTimeoutMs: random.pick([5000, 10_000]),
    handlers: random.chance(0.85) ? 2 : 1,
    shared: random.chance(0.4),
  };
}

/** Groups of other sizes, several members on a node, and slow disks. */
function drawOtherShape(random: Random, shape: Shape): Shape {
  const replicas = random.pick([3, 4, 4, 5, 7]);
  return {
    ...shape,
    replicas,
    ...(random.chance(0.5) ? { nodes: random.integer(2, Math.max(2, replicas - 1)) } : {}),
    ...(random.chance(0.4) ? { diskMs: Math.round(random.between(1000, 20_000)) } : {}),
    ...(random.chance(0.3) ? { apart: true } : {}),
  };
}

/** A fault with slow commands, such as KEYS or a long script. The server answers only between these commands. */
const drawBusy = (random: Random, at: number): Fault => ({
  at,
  kind: "busy redis",
  target: random.pick(TARGETS),
  busyMs: Math.round(random.pick([random.between(50, 600), random.between(500, 4000)])),
  freeMs: Math.round(random.between(1, 100)),
  ms: Math.round(random.between(2000, 16_000)),
});

/** Faults of several pods at once. They matter most in large groups, and where a restart takes long. */
const drawLargeFault = (random: Random, at: number): Fault => {
  const ms = Math.round(random.between(1000, 16_000));
  const side: readonly Target[] = ["master", "replica", "other replica"];
  return random.pick<Fault>([
    { at, kind: "power off all", ms },
    { at, kind: "split", side, with: random.pick<readonly Apart[]>([["client"], ["client"], ["client", "follower"]]), ms },
  ]);
};

const drawOtherFault: typeof drawFault = (random, at) => random.pick([drawFault, drawBusy, drawLargeFault])(random, at);

function drawAny(random: Random, draw = drawFault): Fault[] {
  const count = random.pick([1, 1, 2, 2, 3, 4, 5]);
  const faults: Fault[] = [];
  let at = random.between(0, 2000);
  for (let number = 0; number < count; number += 1) {
    faults.push(draw(random, Math.round(at)));
    at += random.chance(0.4) ? random.between(0, 300) : random.between(0, WINDOW_MS / count);
  }
  return faults;
}

/** A short, medium or long time in ms. */
const span = (random: Random): number =>
  Math.round(
    random.pick([() => random.between(50, 1000), () => random.between(500, 6000), () => random.between(4000, 16_000)])(),
  );

function drawFault(random: Random, at: number): Fault {
  const target = random.pick(TARGETS);
  const ms = span(random);
  const who = random.pick(["leader", "leader", "follower"] as const);
  const command = random.pick(COMMANDS);
  const afterMs = Math.round(random.next() * 40) / 10;
  const draws: readonly (() => Fault)[] = [
    () => ({ at, kind: "kill redis", target }),
    () => ({ at, kind: "kill redis", target: "master" }),
    () => ({ at, kind: "kill redis", target: "master" }),
    () => ({ at, kind: "kill sentinel", target }),
    () => ({ at, kind: "freeze redis", target, ms }),
    () => ({ at, kind: "freeze sentinel", target, ms }),
    () => ({ at, kind: "delete pod", target }),
    () => ({ at, kind: "delete pod", target: "master" }),
    () => ({ at, kind: "force delete pod", target }),
    () => ({ at, kind: "power off", target, ms }),
    () => ({
      at,
      kind: "cut off",
      target,
      ms,
      way: random.pick(["both", "both", "in", "out"] as const),
      from: random.pick(["all", "all", "pods", "handlers"] as const),
    }),
    () => ({ at, kind: "cut off", target, ms, way: "both", from: "all" }),
    () => ({ at, kind: "slow network", target, ms, delayMs: Math.round(random.between(20, 400)) }),
    () => ({ at, kind: "loss", ms, part: Math.round(random.between(1, 30)) / 100 }),
    () => ({ at, kind: "cut connections", target }),
    () => ({ at, kind: "kill handler", who, ms }),
    () => ({ at, kind: "freeze handler", who, ms }),
    () => ({ at, kind: "kill handler at", command, afterMs, ms }),
    () => ({ at, kind: "kill handler at", command, afterMs, ms }),
    () => ({ at, kind: "freeze handler at", command, afterMs, ms }),
    () => ({ at, kind: "kill master at", command, afterMs }),
    () => ({ at, kind: "cut handlers off", who, ms, from: random.pick(["api", "pods", "all"] as const) }),
    () => ({ at, kind: "api", state: random.pick(["refuses", "hangs"] as const), ms }),
    () => ({ at, kind: "slow api", delayMs: Math.round(random.between(50, 1500)), ms }),
    () => ({ at, kind: "stale watches", delayMs: Math.round(random.between(100, 4000)), ms }),
    () => ({ at, kind: "conflicts", ms }),
    () => ({ at, kind: "clock jump", target, byMs: Math.round(random.between(-20_000, 20_000)) }),
    () => ({ at, kind: "handler clock jump", who, byMs: Math.round(random.between(-20_000, 20_000)) }),
    () => ({ at, kind: "ask for a handover" }),
    () => ({ at, kind: "ask for a handover" }),
    () => ({ at, kind: "drain", target, ms }),
    () => ({ at, kind: "rollout" }),
    () => ({ at, kind: "kill all redis" }),
    () => ({ at, kind: "power off all", ms }),
  ];
  return random.pick(draws)();
}

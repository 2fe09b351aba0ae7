/** Draws the size of a dataset, and situations that only a large dataset makes dangerous (data-laws.ts). */
import { DOWN_AFTER_DEFAULT_MS } from "../../model/settings/annotation-table.ts";
import type { Fault, Target } from "./fault.ts";
import { type Durations, NO_TIME, totalMs } from "./servers/size.ts";
import type { Shape } from "./shape.ts";
import type { Random } from "./world/random.ts";

/** A fork takes about 20 ms for each GB. A longer one is the fault "busy redis". */
const MAX_FORK_MS = 600;
const LONG_WORK = ["saveMs", "transferMs", "flushMs", "loadMs", "rewriteMs"] as const;

const between = (random: Random, least: number, most: number): number => Math.round(random.between(least, most));

/** Each kind of work takes no time, or up to `mostMs`. */
function drawUpTo(random: Random, mostMs: number): Durations {
  const draw = (most: number): number => (random.chance(0.3) ? 0 : between(random, 0, most));
  const long = Object.fromEntries(LONG_WORK.map((name) => [name, draw(mostMs)]));
  return { ...NO_TIME, ...long, forkMs: draw(Math.min(MAX_FORK_MS, mostMs / 10)) };
}

/** A run costs as much as it lasts. So most draws are short, and only one kind of work takes minutes. */
export function drawDurations(random: Random): Durations {
  const durations = drawUpTo(random, random.pick([300, 300, 1000, 1000, 1000, 4000]));
  return random.chance(1 / 12)
    ? { ...durations, [random.pick(LONG_WORK)]: between(random, 5000, random.pick([20_000, 150_000])) }
    : durations;
}

interface Drawn {
  readonly shape: Shape;
  readonly faults: Fault[];
  readonly early?: Fault[];
}

/** @param at when the first fault begins */
type Situation = (random: Random, shape: Shape, at: number) => Drawn;

const withSize = (random: Random, shape: Shape, slow: Partial<Durations>): Shape => ({
  ...shape,
  size: { durations: { ...drawUpTo(random, 1000), ...slow } },
});

const onVolumes = (shape: Shape, persistence: "rdb" | "aof"): Shape => ({ ...shape, stateful: true, volume: true, persistence });

const drawOutage = (random: Random, at: number): Fault =>
  random.pick<Fault>([
    { at, kind: "kill all redis" },
    { at, kind: "power off all", ms: between(random, 500, 4000) },
  ]);

/** All pods end under writes. One save fits into the grace period, and two in a row may not. */
const scaledToZero: Situation = (random, shape, at) => {
  const graceS = random.pick([30, 30, 60]);
  const saveMs = between(random, 1000, graceS * 700);
  const persistence = random.pick(["rdb", "rdb", "aof"] as const);
  const order = random.pick(["Parallel", "Parallel", "OrderedReady"] as const);
  const before = random.pick<Fault[]>([[], [], [{ at: at - 500, kind: "save in background", target: "master" }]]);
  return {
    shape: withSize(random, { ...onVolumes(shape, persistence), graceS }, { saveMs }),
    faults: [...before, { at, kind: "scale to zero", order, ms: 1000 }],
  };
};

/** A replaced pod rewrites its append-only file. The role has to move meanwhile, and then all servers crash. */
const outageDuringRewrite: Situation = (random, shape, at) => {
  const rewriteMs = between(random, 10_000, 40_000);
  const replaced = random.pick<Fault>([
    { at, kind: "delete pod", target: "1" },
    { at, kind: "copy anew", replicas: "all but one", ms: 1000 },
  ]);
  const movesAt = at + between(random, 8000, 14_000);
  const move = random.pick<Fault>([
    { at: movesAt, kind: "ask for a handover", target: "1" },
    { at: movesAt, kind: "ask for a handover" },
    { at: movesAt, kind: "delete pod", target: "master" },
    { at: movesAt, kind: "kill redis", target: "master" },
  ]);
  return {
    shape: withSize(random, onVolumes(shape, "aof"), { rewriteMs }),
    faults: [replaced, move, drawOutage(random, movesAt + between(random, 4000, 12_000))],
  };
};

/** With `durability: replicated`, the replicas load a new copy. In half of the runs the master crashes meanwhile. */
const replicasLoad: Situation = (random, shape, at) => {
  const loadMs = between(random, 6000, 25_000);
  const crash: Fault = { at: at + between(random, 2000, loadMs), kind: "kill redis", target: "master" };
  return {
    shape: withSize(random, { ...shape, replicated: true }, { [random.pick(["loadMs", "loadMs", "flushMs"])]: loadMs }),
    faults: [
      { at, kind: "copy anew", replicas: random.pick(["all", "all", "all but one"] as const), ms: 1000 },
      ...(random.chance(0.5) ? [crash] : []),
    ],
  };
};

/** The master's pod is deleted while its replicas copy. */
const deletedDuringCopy: Situation = (random, shape, at) => {
  const sized = withSize(random, shape, { [random.pick(["saveMs", "transferMs", "loadMs"])]: between(random, 4000, 20_000) });
  const replicas = (["replica", "other replica"] satisfies Target[]).map((target): Fault => ({ at, kind: "delete pod", target }));
  const deletedAt = at + between(random, 0, 5000 + totalMs(sized.size?.durations));
  return { shape: sized, faults: [...replicas, { at: deletedAt, kind: "delete pod", target: "master" }] };
};

/** A plain Redis joins the group and takes the way back. A copy can take longer than the grace period. */
const wayBack: Situation = (random, shape) => ({
  shape: withSize(
    random,
    { ...shape, stateful: false, volume: false, plain: true },
    { [random.pick(["transferMs", "loadMs"])]: between(random, 5000, 35_000) },
  ),
  faults: [{ at: 0, kind: "leave and return", ms: 1000 }],
});

/** An adoption or a replaced pod needs a copy for which the memory may not suffice. Later the user raises the limit. */
const copyNearLimit: Situation = (random, shape, at) => {
  const { size, ...sized } = withSize(
    random,
    { ...shape, volume: false, persistence: "none" },
    { saveMs: between(random, 5000, 15_000) },
  );
  const memory = { limitMiB: between(random, 1100, 1600), changesPerWrite: between(random, 100, 2000) };
  const nearLimit: Shape = { ...sized, size: { durations: size?.durations ?? NO_TIME, memory } };
  const raise: Fault = { at: at + between(random, 10_000, 20_000), kind: "raise memory limit", limitMiB: 3072 };
  return random.chance(0.5)
    ? { shape: { ...nearLimit, stateful: false, plain: true }, faults: [], early: [raise] }
    : { shape: guarded(nearLimit), faults: [{ at, kind: "delete pod", target: "replica" }, raise] };
};

/** Only a guard is fast enough for all writes that a situation draws. */
const guarded = (shape: Shape): Shape => ({ ...shape, downAfterMs: DOWN_AFTER_DEFAULT_MS, guard: true, apart: false });

/** A full cache takes many changes of a part of its keys, so its own save fits. It needs a copy, and nobody helps. */
const fullCache: Situation = (random, shape, at) => {
  const { size, ...sized } = withSize(
    random,
    { ...shape, volume: false, persistence: "none" },
    { saveMs: between(random, 2000, 8000) },
  );
  const roomMiB = between(random, 60, 350);
  const hotMiB = between(random, 1, roomMiB * 0.6);
  const memory = { limitMiB: 1032 + roomMiB, changesPerWrite: between(random, 500, 20_000), hotMiB };
  const work = random.pick<Fault>([
    { at, kind: "delete pod", target: "replica" },
    { at, kind: "rollout" },
  ]);
  return { shape: { ...sized, size: { durations: size?.durations ?? NO_TIME, memory } }, faults: [work] };
};

const SITUATIONS = [
  scaledToZero,
  scaledToZero,
  outageDuringRewrite,
  outageDuringRewrite,
  replicasLoad,
  deletedDuringCopy,
  wayBack,
  copyNearLimit,
  fullCache,
];

/** Returns a random situation for a group of the given shape. */
export function drawSizeSituation(random: Random, shape: Shape, at: number): Drawn {
  return random.pick(SITUATIONS)(random, shape, at);
}

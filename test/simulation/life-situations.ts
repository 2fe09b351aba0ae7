/** Draws what happens in the life of a workload: it is scaled, rolled out and back, crowded together, or refused its pods. */
import type { Fault } from "./fault.ts";
import type { Shape } from "./shape.ts";
import type { Random } from "./world/random.ts";

interface Drawn {
  readonly shape: Shape;
  readonly faults: Fault[];
}

/** @param at when the first fault begins */
type Situation = (random: Random, shape: Shape, at: number) => Drawn;

const between = (random: Random, least: number, most: number): number => Math.round(random.between(least, most));

/** In half of the runs, one more thing happens between the two times. */
function drawMishap(random: Random, from: number, to: number): Fault[] {
  const at = between(random, from, to);
  const mishap = random.pick<Fault>([
    { at, kind: "kill redis", target: "master" },
    { at, kind: "kill handler", who: "leader", ms: 3000 },
    { at, kind: "ask for a handover" },
  ]);
  return random.chance(0.5) ? [mishap] : [];
}

/**
 * A queue shrinks, so some volumes keep old jobs. Then all pods stop, and the workload grows again. It may return with
 * one pod first, which need not have the last master's volume.
 */
const stoppedWhileSmall: Situation = (random, shape, at) => {
  const { replicas } = shape;
  const persistence = random.pick(["rdb", "aof"] as const);
  const workedOffAt = at + between(random, 6000, 9000);
  const stoppedAt = workedOffAt + between(random, 1500, 4000);
  const backAt = stoppedAt + between(random, 4000, 9000);
  const wholeAt = backAt + random.pick([0, 0, between(random, 3000, 20_000)]);
  const workOff: Fault = { at: workedOffAt, kind: "work off", ms: backAt - workedOffAt };
  return {
    shape: { ...shape, stateful: true, volume: true, persistence, queue: "grows", ordered: random.chance(0.3) },
    faults: [
      { at, kind: "scale", replicas: random.integer(1, replicas - 1) },
      ...(random.chance(0.75) ? [workOff] : []),
      { at: stoppedAt, kind: "scale", replicas: 0 },
      ...(wholeAt > backAt ? [{ at: backAt, kind: "scale", replicas: 1 } as const] : []),
      { at: wholeAt, kind: "scale", replicas },
    ],
  };
};

const scaledDownAndUp: Situation = (random, shape, at) => {
  const backAt = at + between(random, 500, 12_000);
  const down: Fault = { at, kind: "scale", replicas: random.integer(1, shape.replicas - 1) };
  return { shape, faults: [down, ...drawMishap(random, at, backAt), { at: backAt, kind: "scale", replicas: shape.replicas }] };
};

const rolloutUndone: Situation = (random, shape, at) => {
  const undoneAt = at + between(random, 500, 15_000);
  return {
    shape,
    faults: [{ at, kind: "rollout" }, ...drawMishap(random, at, undoneAt), { at: undoneAt, kind: "undo rollout" }],
  };
};

/** The handlers evict a pod after about 35 s (SPREAD.calmMs). */
const crowded: Situation = (random, shape, at) => ({
  shape: { ...shape, replicas: 3 },
  faults: [{ at, kind: "crowd", ms: 45_000 }, ...drawMishap(random, at + 34_000, at + 44_000)],
});

/** The handlers look for refused pods every 20 s. */
const quotaIsFull: Situation = (random, shape, at) => ({
  shape,
  faults: [
    { at, kind: "refuse pods", ms: between(random, 5000, 25_000) },
    { at: at + 100, kind: "delete pod", target: "replica" },
  ],
});

const SITUATIONS: readonly Situation[] = [
  ...Array.from({ length: 4 }, () => stoppedWhileSmall),
  scaledDownAndUp,
  scaledDownAndUp,
  rolloutUndone,
  rolloutUndone,
  crowded,
  quotaIsFull,
];

export function drawLifeSituation(random: Random, shape: Shape): Drawn {
  return random.pick(SITUATIONS)(random, shape, between(random, 500, 2500));
}

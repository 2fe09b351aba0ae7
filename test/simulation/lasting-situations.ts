/** Crosses the states of lasting-states.ts with the ways to lose a master, and with the kinds of workloads. */
import type { Fault } from "./fault.ts";
import { LASTING_STATES, type LastingState } from "./lasting-states.ts";
import type { Shape } from "./shape.ts";
import type { Random } from "./world/random.ts";

const BEGINS_AT = 4000;
/** How long the state outlasts the loss: enough for a grace period, for the wait for a command, and for its effect. */
const WATCHED_MS = 90_000;
/** The Lease of a killed leader has expired by then. */
const RESTART_BEFORE_MS = 7000;
/** Before the state ends early (availability.ts). */
const REPEATS_AFTER_MS = 9000;

export const STATES = Object.keys(LASTING_STATES) as LastingState[];

export const WORKLOADS = {
  Deployment: { stateful: false },
  StatefulSet: { stateful: true },
  "three Deployments": { stateful: false, apart: true },
} as const satisfies Record<string, Partial<Shape>>;

export const LOSSES = {
  crash: (at) => ({ at, kind: "kill redis", target: "master" }),
  deletion: (at) => ({ at, kind: "delete pod", target: "master" }),
  "node without power": (at) => ({ at, kind: "power off", target: "master", ms: WATCHED_MS }),
  "node cut off": (at) => ({ at, kind: "cut off", target: "master", way: "both", from: "all", ms: WATCHED_MS }),
} as const satisfies Record<string, (at: number) => Fault>;

/**
 * @param afterMs from the begin of the state to the loss
 * @param of which of three Deployments is in the state
 */
export function lossInState(
  { apart }: Partial<Shape>,
  state: LastingState,
  loss: (at: number) => Fault,
  afterMs: number,
  of: "replica" | "sentinel" = "sentinel",
): Fault[] {
  // In three Deployments, the first master shares its node with a replica.
  const spread: Fault = { at: 0, kind: "ask for a handover", target: "other replica" };
  return [
    ...(apart === true ? [spread] : []),
    { at: BEGINS_AT, kind: "lasting state", state, of, ms: afterMs + WATCHED_MS },
    loss(BEGINS_AT + afterMs),
  ];
}

/** The only pod that stays is stalled, so the master may end without a switchover. */
export const shrinksBesideStall = (stallMs: number): Fault[] => [
  { at: 0, kind: "ask for a handover", target: "2" },
  { at: 9000, kind: "busy redis", target: "0", busyMs: stallMs, freeMs: 100, ms: stallMs },
  { at: 10_000, kind: "lasting state", state: "scaled to 1", of: "replica", ms: stallMs + WATCHED_MS },
];

/** No pod of the handlers has seen the state begin. */
const restartOfHandlers = (at: number): Fault[] => [
  { at, kind: "kill handler", who: "follower", ms: 500 },
  { at, kind: "kill handler", who: "leader", ms: 500 },
];

/** Adds a restart of the handlers before the loss, which is the last fault, and a crash of the next master after a crash. */
export function withRestartAndRepeat(faults: readonly Fault[]): Fault[] {
  const loss = faults.at(-1);
  if (loss === undefined) return [];
  const repeat = loss.kind === "kill redis" ? [{ ...loss, at: loss.at + REPEATS_AFTER_MS }] : [];
  return [...faults.slice(0, -1), ...restartOfHandlers(loss.at - RESTART_BEFORE_MS), loss, ...repeat];
}

export function drawLastingSituation(random: Random, drawn: Shape): { shape: Shape; faults: Fault[] } {
  // A second handler outlives the master's node.
  const shape: Shape = { ...drawn, handlers: 2, replicas: random.pick([3, 3, 3, 5]) };
  if (random.chance(1 / 10))
    return { shape: { ...shape, stateful: true }, faults: shrinksBesideStall(random.integer(5000, 40_000)) };
  // A surge pod gets a slot after 30 s, and min-replicas-to-write falls after 60 s.
  const afterMs = random.pick([8000, 32_000, 32_000, 62_000]) + random.integer(0, 12_000);
  const workload = random.pick(Object.values(WORKLOADS));
  const of = random.pick(["replica", "sentinel"] as const);
  const whole = { ...shape, ...workload, nodes: shape.replicas + random.integer(0, 1), reuse: random.chance(0.3) };
  const faults = lossInState(workload, random.pick(STATES), random.pick(Object.values(LOSSES)), afterMs, of);
  return { shape: whole, faults: random.chance(0.5) ? withRestartAndRepeat(faults) : faults };
}

/** Draws arbitrary faults for a plan (plan.ts). */
import type { Fault, HostRole, Target } from "./fault.ts";
import type { Random } from "./world/random.ts";

/** The commands that can trigger a fault such as "kill handler at". The fault begins when a handler sends one. */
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

/**
 * The commands that can trigger a fault during a group's first start. The handlers send them to the first master, its
 * replicas and the sentinels.
 */
const FIRST_COMMANDS = ["REPLICAOF NO", "REPLICAOF", "MONITOR", "SENTINEL SET", "CONFIG SET"];

/** The latest start of a timed fault from `drawEarly`, in ms after the start of the run. */
const EARLY_MS = 8000;

/** Returns the faults during the group's first start. Only one run in seven has such faults. */
export function drawEarly(random: Random): Fault[] {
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

/** Draws deletions of sentinel pods, for a group whose sentinels run in their own pods. */
export function drawSentinelLoss(random: Random): Fault[] {
  if (random.chance(0.5)) return [];
  const first = Math.round(random.between(0, 8000));
  return Array.from({ length: random.integer(1, 3) }, (_, number) => ({
    at: first + number * Math.round(random.between(0, 6000)),
    kind: "delete sentinel" as const,
    number: random.integer(0, 2),
    force: random.chance(0.4),
  }));
}

/** Draws a fault with slow commands, such as KEYS or a long Lua script. The server answers only between them. */
const drawBusy = (random: Random, at: number): Fault => ({
  at,
  kind: "busy redis",
  target: random.pick(TARGETS),
  busyMs: Math.round(random.pick([random.between(50, 600), random.between(500, 4000)])),
  freeMs: Math.round(random.between(1, 100)),
  ms: Math.round(random.between(2000, 16_000)),
});

/** Draws a fault that hits several pods at once. These faults matter most with large groups or slow restarts. */
const drawLargeFault = (random: Random, at: number): Fault => {
  const ms = Math.round(random.between(1000, 16_000));
  const side: readonly Target[] = ["master", "replica", "other replica"];
  return random.pick<Fault>([
    { at, kind: "power off all", ms },
    { at, kind: "split", side, with: random.pick<readonly HostRole[]>([["client"], ["client"], ["client", "follower"]]), ms },
  ]);
};

/** Like `drawFault`, but also draws slow commands and faults of several pods. */
export const drawOtherFault: typeof drawFault = (random, at) => random.pick([drawFault, drawBusy, drawLargeFault])(random, at);

/** Draws one to five faults with `draw`, in the order of their times. */
export function drawAny(random: Random, draw = drawFault): Fault[] {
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
export const span = (random: Random): number =>
  Math.round(
    random.pick([() => random.between(50, 1000), () => random.between(500, 6000), () => random.between(4000, 16_000)])(),
  );

/** Draws one fault that begins at the time `at`. */
export function drawFault(random: Random, at: number): Fault {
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

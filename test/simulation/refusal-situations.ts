/** Draws runs in which the API server refuses one kind of write until the faults are over. */
import { ANSWERS, type KindOfWrite, type Rule, WRITES } from "./cluster/admission.ts";
import type { Fault } from "./fault.ts";
import type { Shape } from "./shape.ts";
import type { Random } from "./world/random.ts";

/** The rule outlasts a grace period, and the return of the role to a restarted master. */
const REFUSED_MS = 45_000;
/** The handlers evict a pod after about 35 s, and a refusal is reported 5 s later. */
const CROWDED_MS = 60_000;
/** A group needs these writes only while it starts. */
const AT_THE_START: ReadonlySet<KindOfWrite> = new Set(["new Services", "budgets", "scaling"]);

export function drawRefusal(random: Random, shape: Shape): { shape: Shape; faults: Fault[]; early?: Fault[] } {
  const rule: Rule = {
    write: random.pick(Object.keys(WRITES) as KindOfWrite[]),
    answer: random.pick(Object.keys(ANSWERS) as Rule["answer"][]),
  };
  const refusal = { at: 0, kind: "refuse writes", ...rule, ms: REFUSED_MS } as const;
  if (rule.write === "evictions")
    return {
      shape: { ...shape, replicas: 3 },
      faults: [
        { ...refusal, ms: CROWDED_MS },
        { at: 500, kind: "crowd", ms: 45_000 },
      ],
    };
  if (rule.write === "secrets") return { shape, faults: [refusal, { at: 500, kind: "delete secret" }] };
  if (AT_THE_START.has(rule.write) || random.chance(0.2)) {
    const isAdopted = rule.write === "scaling" || random.chance(0.5);
    const plain = isAdopted ? { stateful: false, volume: false, plain: true } : {};
    // In half of the adoptions the rule comes between the first steps.
    const at = isAdopted && random.chance(0.5) ? Math.round(random.between(0, 6000)) : 0;
    return { shape: { ...shape, ...plain }, early: [{ ...refusal, at, ms: 25_000 }], faults: [] };
  }
  const at = Math.round(random.between(100, 8000));
  const event = random.pick<Fault>([
    { at, kind: "kill redis", target: "master" },
    { at, kind: "kill redis", target: "master" },
    { at, kind: "delete pod", target: "master" },
    { at, kind: "drain", target: "master", ms: 20_000 },
    { at, kind: "ask for a handover" },
    { at, kind: "rollout" },
    { at, kind: "power off", target: "master", ms: 15_000 },
  ]);
  const second = random.pick<Fault>([
    { at: at + Math.round(random.between(8000, 20_000)), kind: "kill redis", target: "master" },
    { at: at + Math.round(random.between(0, 20_000)), kind: "kill handler", who: "leader", ms: 3000 },
  ]);
  if (random.chance(0.3)) return { shape, faults: [refusal, event, second] };
  if (event.kind !== "kill redis" || random.chance(0.5)) return { shape, faults: [refusal, event] };
  // The role has returned to the restarted master by then.
  return { shape, faults: [{ ...refusal, ms: 2 * REFUSED_MS }, event, { ...event, at: at + REFUSED_MS }] };
}

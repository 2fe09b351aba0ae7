/**
 * Puts one round for job workers before a planned change of master. Celery takes a job with BRPOP, and records it with
 * a second write. A pause between the two loses the job (docs/design/hand-over.md).
 */
import type { Address, RedisUp } from "../../model/facts.ts";
import type { WantedChange } from "../../model/memory.ts";
import type { Step } from "./policy.ts";

/** The workers need time, so the change itself is decided again, from new facts. */
export function afterWorkers(master: { address: Address; redis: RedisUp }, wanted: WantedChange, change: Step): Step {
  const { hasDismissed, ...again } = wanted;
  // The workers are back before a second try.
  if (hasDismissed) return { ...change, memory: { handoverWanted: again } };
  if (!master.redis.hasPatterns) return change;
  return {
    actions: [{ kind: "dismiss-workers", master: master.address }],
    state: "handover",
    stop: true,
    memory: { handoverWanted: { ...wanted, hasDismissed: true } },
  };
}

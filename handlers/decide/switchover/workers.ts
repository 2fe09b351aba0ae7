/**
 * Puts one round for job workers before a planned change of master. Celery takes a job with BRPOP, and records it with
 * a second write. A pause between the two loses the job (docs/design/switchover.md).
 */
import type { Address, RedisUp } from "../../../model/facts.ts";
import type { WantedChange } from "../../../model/memory.ts";
import { TRANSFER } from "../../../model/timing.ts";
import type { Step } from "../policy.ts";

/** The workers need time, so the change itself is decided again, from new facts. */
export function afterWorkers(master: { address: Address; redis: RedisUp }, wanted: WantedChange, at: number, change: Step): Step {
  const { dismissedAt = [], ...again } = wanted;
  const areAway = !master.redis.hasPatterns || dismissedAt.some((then) => at - then < TRANSFER.workersAwayMs);
  // The workers are back before a second try, so that one begins anew.
  if (areAway || dismissedAt.length >= TRANSFER.dismissals)
    return dismissedAt.length === 0 ? change : { ...change, memory: { ...change.memory, handoverWanted: again } };
  return {
    actions: [{ kind: "dismiss-workers", master: master.address }],
    state: "handover",
    stop: true,
    memory: { handoverWanted: { ...wanted, dismissedAt: [...dismissedAt, at] } },
  };
}

/**
 * Completes what an interrupted change of master has left behind. A hold never expires (model/hold.ts), so every round
 * looks for one. A held master beside the confirmed master is left to the policy `fence`.
 */
import { isHeld } from "../../model/hold.ts";
import { redisUp } from "../../model/members.ts";
import type { Action } from "../../model/plan.ts";
import { mayUnpauseMaster } from "./inherit.ts";
import { NOTHING, type Policy, type Step } from "./policy.ts";

export const unfinished: Policy = (context): Step => {
  const { facts, found } = context;
  if (!facts.leading) return NOTHING;
  const master = found.kind === "confirmed" && mayUnpauseMaster(context) ? found.member : undefined;
  const actions: Action[] = redisUp(facts)
    .filter(({ member, redis }) => isHeld(redis) && (redis.role === "replica" || member === master))
    .map(({ member }) => ({ kind: "unpause", member }));
  return { actions };
};

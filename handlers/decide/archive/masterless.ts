/** Keeps a group without a master during a restore, and gives it one at the end. */

import type { Ended } from "../../../model/archive/restore.ts";
import type { Address, GroupFacts } from "../../../model/facts.ts";
import { majorityAnswers, monitoring, type RedisMember, redisUp, sameAddress, sentinelsInTilt } from "../../../model/members.ts";
import type { Action } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { type Context, type Step, waiting } from "../policy.ts";
import { promotion } from "../promotion/plan.ts";

export const unmonitor = (facts: GroupFacts): Action[] =>
  [...monitoring(facts), ...sentinelsInTilt(facts)].map(({ member }) => ({ kind: "unmonitor", member }));

/** The sentinels forget the group first, because they would replace a master that is demoted. Empty when both is done. */
export function removeMaster(facts: GroupFacts): Action[] {
  const first = unmonitor(facts);
  if (first.length > 0) return first;
  return redisUp(facts).flatMap(({ member, redis }) => (redis.role === "master" ? [{ kind: "stop-writes", member }] : []));
}

/** A server refuses REPLICAOF while it loads data. */
export const replicate = (servers: readonly RedisMember[], from: Address, disconnect = false): Action[] =>
  servers.flatMap(({ member, redis }) =>
    sameAddress(redis.master, from) || redis.loading ? [] : [{ kind: "replicate", member, from, disconnect }],
  );

/** Promotes `master`. One patch then moves the Service and writes the outcome. */
export function end(context: Context, master: RedisMember, ends: Ended & { readonly message: string }): Step {
  const { facts, memory } = context;
  if (!majorityAnswers(facts)) return waiting(REASON.WaitingForPods, "the restore ends when a majority of the sentinels answers");
  if (facts.at < memory.promoteNotBefore) return { actions: [], state: "waiting", stop: true };
  const reason = ends.step === "done" ? REASON.Restored : REASON.RestoreFailed;
  return promotion(context, { cause: "recovery", candidates: [master], byMonitor: true, reason, message: ends.message, ends });
}

/** Adds the refusal of a request to a step. */
export function refusing({ masterService }: GroupFacts, request: "promote" | "handover", message: string, step: Step): Step {
  return {
    ...step,
    actions: [{ kind: "mark-service", halted: masterService?.halted, clearRequests: [request] }, ...step.actions],
    notices: [...(step.notices ?? []), { reason: REASON.RequestRefused, message }],
  };
}

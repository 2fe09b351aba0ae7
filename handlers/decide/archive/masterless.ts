/** Keeps a group without a master during a restore, and gives it one at the end. */

import type { Ended } from "../../../model/archive/restore.ts";
import type { Address, GroupFacts } from "../../../model/facts.ts";
import {
  highestEpoch,
  majorityAnswers,
  monitoring,
  type RedisMember,
  redisUp,
  sameAddress,
  sentinelsInTilt,
  sentinelsUp,
} from "../../../model/members.ts";
import type { Action, PromoteAction } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { type Context, type Step, waiting } from "../policy.ts";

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
export function end({ facts, memory }: Context, master: RedisMember, ends: Ended & { readonly message: string }): Step {
  if (!majorityAnswers(facts)) return waiting(REASON.WaitingForPods, "the restore ends when a majority of the sentinels answers");
  const promote: PromoteAction = {
    kind: "promote",
    cause: "recovery",
    candidates: [master.member],
    old: undefined,
    votes: 0,
    epoch: highestEpoch(facts) + 1,
    others: redisUp(facts).flatMap(({ member }) => (member === master.member ? [] : [member])),
    sentinels: sentinelsUp(facts).map(({ member }) => member),
    byMonitor: true,
    reason: ends.step === "done" ? REASON.Restored : REASON.RestoreFailed,
    message: ends.message,
    ends,
  };
  return { actions: facts.at < memory.promoteNotBefore ? [] : [promote], state: "waiting", stop: true };
}

/** Adds the refusal of a request to a step. */
export function refusing({ masterService }: GroupFacts, request: "promote" | "handover", message: string, step: Step): Step {
  return {
    ...step,
    actions: [{ kind: "mark-service", halted: masterService?.halted, clearRequests: [request] }, ...step.actions],
    notices: [...(step.notices ?? []), { reason: REASON.RequestRefused, message }],
  };
}

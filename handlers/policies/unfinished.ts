/**
 * Completes what an interrupted change of master has left behind. A hold never expires (model/hold.ts), so every round
 * looks for one. A held master beside the confirmed master is left to the policy `fence`.
 */
import type { OutsiderFact } from "../../model/facts.ts";
import { isHeld } from "../../model/hold.ts";
import { highestEpoch, type RedisMember, redisUp } from "../../model/members.ts";
import type { Action } from "../../model/plan.ts";
import { isClaim } from "../../model/reasons.ts";
import { mayUnpauseMaster } from "./inherit.ts";
import { type Context, NOTHING, type Policy, type Step } from "./policy.ts";

export const unfinished: Policy = (context): Step => {
  const { facts, found } = context;
  if (!facts.leading) return NOTHING;
  const adoption = interruptedAdoption(context);
  if (adoption !== undefined) return adoption;
  const master = found.kind === "confirmed" && mayUnpauseMaster(context) ? found.member : undefined;
  const actions: Action[] = redisUp(facts)
    .filter(({ member, redis }) => isHeld(redis) && (redis.role === "replica" || member === master))
    .map(({ member }) => ({ kind: "unpause", member }));
  return { actions };
};

/**
 * Continues an adoption whose copy is a master already. The Service may lead to the copy although the watch does not
 * show it yet, so copying the data again could lose writes.
 */
function interruptedAdoption({ facts, found, memory }: Context): Step | undefined {
  if (facts.masterService === undefined) return undefined;
  const { record } = facts.masterService;
  const isRecorded = record !== undefined && !isClaim(record);
  const copies = redisUp(facts).filter(({ member }) =>
    isRecorded ? found.kind === "confirmed" && member === found.member : !member.pod.terminating && !member.pod.orphan,
  );
  for (const copy of copies) {
    const outsider = facts.outsiders.find((one) => wasReplacedBy(one, copy));
    if (outsider === undefined) continue;
    const action: Action = { kind: "adopt", member: copy.member, outsider, epoch: highestEpoch(facts) };
    const actions = facts.at < memory.handoverNotBefore ? [] : [action];
    return isRecorded ? { actions } : { actions, state: "handover", stop: true };
  }
  return undefined;
}

/** Whether both are masters, and the copy was promoted with every write that the outsider has. */
const wasReplacedBy = ({ redis: plain }: OutsiderFact, { redis }: RedisMember): boolean =>
  plain.state === "up" &&
  plain.role === "master" &&
  redis.role === "master" &&
  redis.replid2 === plain.replid &&
  plain.offset < (redis.secondOffset ?? 0);

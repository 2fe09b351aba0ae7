/**
 * Completes what an interrupted change of master has left behind. A hold never expires (handlers/decide/rules/hold.ts), so every round
 * looks for one. A held master beside the confirmed master is left to the policy `fence`.
 */
import type { OutsiderFact } from "../../../model/facts.ts";
import {
  hasResigned,
  highestEpoch,
  lastAnswer,
  livingSentinels,
  missedAnswer,
  type RedisMember,
  redisUp,
  sameAddress,
} from "../../../model/members.ts";
import type { Action } from "../../../model/plan.ts";
import { isClaim } from "../../../model/reasons.ts";
import { LEADERSHIP } from "../../../model/timing.ts";
import { type Context, NOTHING, type Policy, type Step } from "../policy.ts";
import { isHeld, whyPauseStays } from "../rules/hold.ts";
import { isEnding } from "../rules/stopping.ts";

export const unfinished: Policy = (context): Step => {
  const { facts, found, memory } = context;
  if (!facts.leading) return NOTHING;
  const adoption = interruptedAdoption(context);
  if (adoption !== undefined) return adoption;
  // Redis does not show a pause, so a new leader once assumes one on every server. It waits for a server that is only late.
  const inherits =
    memory.leadingSince !== memory.inheritedFor &&
    found.kind === "confirmed" &&
    unpauseMember(context, found).length > 0 &&
    !facts.members.some((member) => missedAnswer(member.redis) && lastAnswer(member) !== undefined);
  const actions = redisUp(facts)
    .filter(({ member, redis }) => inherits || isHeld(redis) || facts.pauses?.get(member.pod.uid) === "abandoned")
    .flatMap((one) => unpauseMember(context, one))
    .concat(facts.outsiders.flatMap((one) => unpauseOutsider(context, one)));
  if (!inherits) return { actions };
  return { actions: [...actions, ...cutFormerMaster(context)], memory: { inheritedFor: memory.leadingSince } };
};

function unpauseMember({ facts, found }: Context, { member, redis }: RedisMember): Action[] {
  const { uid, ip = "", port } = member.pod;
  // The preStop hook or a former leader may be replacing an ending master, unless the pause is this leader's own.
  const isLeaving = isEnding(member) && facts.pauses?.get(uid) !== "abandoned";
  const why = whyPauseStays({
    isOwner: facts.leading,
    address: { ip, port },
    // A master that has resigned can take its role back, and must still be held then.
    isReplica: redis.role === "replica" && !hasResigned(redis),
    sentinels: livingSentinels(facts).map(({ sentinel }) => (sentinel?.state === "up" ? sentinel : "silent")),
    mayHaveSuccessor: found.kind !== "confirmed" || found.member !== member || facts.hint !== undefined || isLeaving,
  });
  return why === undefined ? [{ kind: "unpause", member }] : [];
}

/** A plain Redis does not show its hold. It has no successor if its adoption was undone, or has begun again. */
function unpauseOutsider({ facts }: Context, { uid, address, redis }: OutsiderFact): Action[] {
  const pause = facts.pauses?.get(uid) ?? "ended";
  if (redis.state !== "up" || pause === "ended") return [];
  const mayHaveSuccessor = pause !== "abandoned" && !redisUp(facts).some((one) => sameAddress(one.redis.master, address));
  const why = whyPauseStays({
    isOwner: facts.leading,
    address,
    isReplica: redis.role === "replica",
    sentinels: [],
    mayHaveSuccessor,
  });
  return why === undefined ? [{ kind: "unpause", outsider: address }] : [];
}

/** Disconnects the former master's clients, if the master changed within LEADERSHIP.inheritMs. */
function cutFormerMaster({ facts, found }: Context): Action[] {
  const { record, history } = facts.masterService ?? {};
  if (found.kind !== "confirmed" || record?.uid !== found.member.pod.uid) return [];
  const former = redisUp(facts).find(({ member }) => member.pod.uid === history?.[0]?.uid);
  if (former?.redis.role !== "replica" || facts.wallTime - Date.parse(record.since) > LEADERSHIP.inheritMs) return [];
  const previous = { ip: former.member.pod.ip ?? "", port: former.member.pod.port };
  return sameAddress(previous, found.address) ? [] : [{ kind: "cut", previous, master: found.address }];
}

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
    const after = isRecorded ? "routed" : "promoted";
    const action: Action = { kind: "adopt", member: copy.member, outsider, epoch: highestEpoch(facts), after };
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

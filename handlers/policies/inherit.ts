/**
 * Finishes work that the previous leader of the handlers may have left undone. This policy unpauses the Redis servers
 * and disconnects the clients of a former master.
 */
import {
  lastAnswer,
  majorityAnswers,
  missedAnswer,
  nameOf,
  redisUp,
  sameAddress,
  sentinelElecting,
} from "../../model/members.ts";
import type { Action } from "../../model/plan.ts";
import { LEADERSHIP } from "../../model/timing.ts";
import { type Context, NOTHING, type Policy, type Step } from "./policy.ts";

/** Acts once each time this handlers replica becomes the leader. Waits until a confirmed master is safe to unpause. */
export const inherit: Policy = (context): Step => {
  const { facts, found, memory } = context;
  if (found.kind !== "confirmed" || !facts.leading || memory.leadingSince === memory.inheritedFor) return NOTHING;
  if (!mayUnpauseMaster(context)) return NOTHING;
  // Wait if a server is briefly unreachable. This policy runs only once, and would otherwise skip that server.
  if (facts.members.some((member) => missedAnswer(member.redis) && lastAnswer(member) !== undefined)) return NOTHING;
  // If another server also acts as a master, leave it paused. The policy `fence` demotes that server.
  const paused = redisUp(facts).filter(({ member, redis }) => member === found.member || redis.role === "replica");
  const actions: Action[] = paused.map(({ member }) => ({ kind: "unpause", member }));
  const former = formerMaster(context);
  if (former !== undefined) actions.push(former);
  return { actions, memory: { inheritedFor: memory.leadingSince } };
};

/** Whether the confirmed master may take writes again. If it has been replaced, its new writes would be lost. */
export function mayUnpauseMaster({ facts, found }: Context): boolean {
  // That risk exists during an election, and while no majority of the sentinels answers.
  if (found.kind !== "confirmed" || !majorityAnswers(facts) || sentinelElecting(facts) || facts.hint !== undefined) return false;
  // If the master's pod is being deleted, its preStop hook or the former leader may be promoting another server.
  return !found.member.pod.terminating;
}

/**
 * Returns the action that disconnects the former master's clients, if the master changed within LEADERSHIP.inheritMs.
 */
function formerMaster({ facts, found }: Context): Action | undefined {
  const record = facts.masterService?.record;
  const before = facts.masterService?.history[0];
  if (found.kind !== "confirmed" || record === undefined || before === undefined) return undefined;
  if (record.uid !== found.member.pod.uid || facts.wallTime - Date.parse(record.since) > LEADERSHIP.inheritMs) return undefined;
  const former = redisUp(facts).find(({ member }) => member.pod.uid === before.uid);
  if (former === undefined || former.redis.role !== "replica") return undefined;
  const previous = { ip: former.member.pod.ip ?? "", port: former.member.pod.port };
  if (sameAddress(previous, found.address)) return undefined;
  return { kind: "cut", previous, master: found.address, message: `${nameOf(former.member)} was master until ${record.since}` };
}

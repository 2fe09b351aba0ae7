/** Reports servers that exit right after their start or cannot save their data. This policy plans no actions. */

import type { GroupFacts, MemberFact } from "../../../model/facts.ts";
import { missedAnswer, redisUp } from "../../../model/members.ts";
import type { Notice } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { withHelp } from "../../../model/status/causes.ts";
import { listed } from "../../../model/text/short.ts";
import { type Context, NOTHING, type Policy } from "../policy.ts";
import { withStartHelp } from "./what-helps.ts";

export const serverErrors: Policy = (context) => {
  const notices = [stopped(context), unsaved(context.facts)].flatMap((notice) => notice ?? []);
  return notices.length === 0 ? NOTHING : { actions: [], notices };
};

/**
 * Whether to report the last error of a pod's container. If the server answers, the error is from an earlier start. If
 * the server has been silent only briefly, the error counts only if the container has ended.
 */
function errorMatters({ pod, redis, sentinel }: MemberFact): boolean {
  const server = pod.hasRedis ? redis : sentinel;
  if (pod.terminating || pod.orphan || server?.state === "up") return false;
  return pod.containerEnded || !missedAnswer(server);
}

function stopped(context: Context): Notice | undefined {
  const { members } = context.facts;
  const [first, ...others] = members.filter((member) => errorMatters(member) && (member.pod.lastError ?? "") !== "");
  if (first === undefined) return undefined;
  const more = others.length === 0 ? "" : ` (and ${others.length} more)`;
  return {
    reason: REASON.StartRefused,
    message: withStartHelp(`pod ${first.pod.name}${more} does not start: ${first.pod.lastError}`, context, first.pod),
    pods: [first.pod.name],
  };
}

function unsaved(facts: GroupFacts): Notice | undefined {
  const failing = redisUp(facts).filter(
    ({ member, redis }) => !member.pod.orphan && (redis.cannotSave || (redis.saves && redis.usage?.saveFailed === true)),
  );
  if (failing.length === 0) return undefined;
  const effect = failing.some(({ redis }) => redis.cannotSave)
    ? "As master such a pod refuses writes (MISCONF)"
    : "Its files get old";
  const message = withHelp(
    `${listed(failing.map(({ member }) => member.pod.name))} cannot write to the data folder. ${effect}`,
    "free some space on its volume, or give the container's user write access to the folder. " +
      'If its log says "fork" or "terminated by signal", raise its limit of memory or of processes',
  );
  return { reason: REASON.CannotSave, message };
}

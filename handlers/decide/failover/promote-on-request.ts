/**
 * Handles the annotation `redis-ha.io/promote: <pod>`, which a user sets on the master Service. If the group has no
 * confirmed master, this policy promotes that pod and removes the annotation.
 */

import { lastAnswer, missedAnswer, nameOf, redisMembers, redisUp } from "../../../model/members.ts";
import { REQUEST } from "../../../model/names.ts";
import { REASON } from "../../../model/reasons.ts";
import { hasArchiver } from "../../../model/settings/archive-settings.ts";
import { plural } from "../../../model/text/plural.ts";
import { listed } from "../../../model/text/short.ts";
import { type Context, NOTHING, type Policy, type Step } from "../policy.ts";
import { promotion } from "../promotion/plan.ts";

export const promoteOnRequest: Policy = (context): Step => {
  const { facts, found } = context;
  const asked = facts.masterService?.requests.promote;
  if (asked === undefined || !facts.leading) return NOTHING;
  // The requested pod is already the master, so just remove the request. Usually the request was carried out a moment
  // ago, and the cached Service is stale.
  if (found.kind === "confirmed" && found.member.pod.name === asked) return clear(context);
  if (found.kind === "confirmed") {
    return refuse(
      context,
      `${found.member.pod.name} is the master and works. To move the role, use ${REQUEST.handover}=${asked}`,
    );
  }
  // Postpone the request if the master has only just stopped answering. It may still be healthy.
  const named = found.kind === "named" && found.member?.pod.containerEnded === false ? found.member : undefined;
  if (named !== undefined && missedAnswer(named.redis) && lastAnswer(named)?.role === "master") return NOTHING;
  // The policy `adopt` takes the choice of a plain Redis.
  const offersPlain = hasArchiver(facts.settings) || facts.masterService?.halted?.startsWith(REASON.HaltedSourceEmptied) === true;
  if (offersPlain && facts.outsiders.some(({ pod }) => pod === asked)) return NOTHING;
  const chosen = redisUp(facts).find(({ member }) => member.pod.name === asked);
  if (chosen === undefined) {
    const members = redisMembers(facts);
    const silent = members.find(({ pod }) => pod.name === asked);
    if (silent !== undefined) {
      const message = `a user chose ${nameOf(silent)} as master, but ${asked} does not answer yet`;
      return { actions: [], notices: [{ reason: REASON.WaitingForPods, message }] };
    }
    const names = listed(members.map(nameOf));
    return refuse(context, `the group has no redis pod ${asked}. It has: ${names}`);
  }
  if (chosen.redis.loading) return NOTHING;
  const message = `${nameOf(chosen.member)} becomes master because a user chose this pod (${plural(chosen.redis.keys, "key")}, offset ${chosen.redis.offset})`;
  const step = promotion(context, { cause: "person", candidates: [chosen], reason: REASON.PromotedByPerson, message });
  // The patch that moves the Service removes the request.
  return { ...step, actions: [...step.actions, { kind: "mark-service", halted: undefined, clearRequests: [] }] };
};

function clear({ facts }: Context): Step {
  return { actions: [{ kind: "mark-service", halted: facts.masterService?.halted, clearRequests: ["promote"] }] };
}

function refuse(context: Context, message: string): Step {
  return { ...clear(context), notices: [{ reason: REASON.RequestRefused, message }] };
}

/**
 * Handles a second writable server: pauses and demotes the one that the highest epoch does not name, and disconnects
 * its clients.
 */
import type { MemberFact } from "../../model/facts.ts";
import { addressOf, nameOf, quorumReached, redisUp, sameAddress, sentinelElecting } from "../../model/members.ts";
import { REASON } from "../../model/reasons.ts";
import { NOTHING, type Policy, type Step } from "./policy.ts";

/**
 * Acts only with a confirmed master and a majority of the sentinels: on the small side of a partition the second master
 * may be the right one. Waits while Sentinel may be promoting the second master: Sentinel's leader learns of its own
 * promotion up to a second late (sentinel.c, sentinelRefreshInstanceInfo).
 */
export const fence: Policy = ({ facts, found }): Step => {
  if (found.kind !== "confirmed" || !facts.leading) return NOTHING;
  const others = redisUp(facts).filter(({ member, redis }) => redis.role === "master" && member !== found.member);
  if (others.length === 0) return NOTHING;
  const elected = others.find(({ member }) => sameAddress(facts.hint?.address, addressOf(member)));
  if (elected?.redis.replid2 === found.redis.replid) return pauseReplaced(found.member, elected.member);
  const isElecting = sentinelElecting(facts) || elected !== undefined;
  // A promotion begins a new history. So a server with the history before the confirmed master's is the former master.
  const second = isElecting ? others.filter(({ redis }) => redis.replid === found.redis.replid2) : others;
  if (!quorumReached(facts) || second.length === 0) return { actions: [], state: "degraded", stop: true };
  const message = (member: MemberFact): string =>
    `${nameOf(member)} is a master too, although ${nameOf(found.member)} is the master of epoch ${found.epoch}. redis-ha demotes ${member.pod.name} and disconnects its clients`;
  return {
    actions: second.map(({ member }) => ({
      kind: "fence" as const,
      member,
      master: found.address,
      message: message(member),
    })),
    notices: second.map(({ member }) => ({
      reason: REASON.StaleMasterFenced,
      message: message(member),
    })),
    state: "degraded",
    stop: true,
  };
};

/** The old master's writes would be lost. Only pause them, because Sentinel may still abort its failover (ADR 0084). */
function pauseReplaced(old: MemberFact, elected: MemberFact): Step {
  const message = `Sentinel has promoted ${nameOf(elected)}. redis-ha pauses the writes of ${nameOf(old)} until the sentinels name the new master`;
  return {
    actions: [{ kind: "pause", member: old }],
    notices: [{ reason: REASON.MasterPaused, message }],
    state: "degraded",
    stop: true,
  };
}

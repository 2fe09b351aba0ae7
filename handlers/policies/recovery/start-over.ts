/** Recognizes a user who starts over: the workload and all its claims were deleted, and the master Service has stayed. */
import type { GroupFacts } from "../../../model/facts.ts";
import { ownRedis, redisMembers } from "../../../model/members.ts";

/** Whether all pods are of another workload than the last master, and are empty. Only then are the claims read. */
export function mayHaveStartedOver(facts: GroupFacts): boolean {
  const { volume, owner } = facts.masterService?.record ?? {};
  const members = redisMembers(facts);
  if (volume === undefined || owner === undefined || members.length === 0) return false;
  return members.every((member) => {
    const redis = ownRedis(member);
    return member.pod.owner !== owner && redis?.keys === 0 && !redis.loading && redis.report?.holdsKeys === false;
  });
}

/** A claim that no pod mounts yet may have the data. So may the last master's own claim, if it is mounted wrongly. */
export function hasStartedOver(facts: GroupFacts): boolean {
  const { claims, members, masterService } = facts;
  if (claims === undefined || !mayHaveStartedOver(facts)) return false;
  const promotedAt = Date.parse(masterService?.record?.since ?? "");
  return claims.every(({ name, createdAt }) => createdAt > promotedAt && members.some(({ pod }) => pod.volume === name));
}

/** Recognizes a user who starts over: all claims were deleted, with the workload or by its order, and the master Service has stayed. */
import type { GroupFacts, MemberFact } from "../../../model/facts.ts";
import { ownRedis, redisMembers } from "../../../model/members.ts";
import { lacksVolume } from "./unread-volumes.ts";

function isEmpty(facts: GroupFacts, member: MemberFact): boolean {
  const redis = ownRedis(member);
  return redis === undefined
    ? lacksVolume(facts, member)
    : redis.keys === 0 && !redis.loading && redis.report?.holdsKeys === false;
}

/** Whether the last master had a volume, and no pod has data. */
export function areAllEmpty(facts: GroupFacts): boolean {
  const members = redisMembers(facts);
  return facts.masterService?.record?.volume !== undefined && members.length > 0 && members.every((one) => isEmpty(facts, one));
}

/** Whether all pods are of another workload than the last master, and are empty. Only then are the claims read. */
export function mayHaveStartedOver(facts: GroupFacts): boolean {
  const owner = facts.masterService?.record?.owner;
  return owner !== undefined && areAllEmpty(facts) && redisMembers(facts).every(({ pod }) => pod.owner !== owner);
}

/** Returns how the user has given up the former data, or undefined if that is not known. */
export function howStartedOver(facts: GroupFacts): string | undefined {
  const { claims, members, masterService, scale } = facts;
  if (claims === undefined || !areAllEmpty(facts)) return undefined;
  const promotedAt = Date.parse(masterService?.record?.since ?? "");
  // A claim that no pod mounts yet may have the data. So may the last master's own claim, if it is mounted wrongly.
  if (!claims.every(({ name, createdAt }) => createdAt > promotedAt && members.some(({ pod }) => pod.volume === name)))
    return undefined;
  if (mayHaveStartedOver(facts)) return "the workload is new, and the PVCs of the former one were deleted";
  const isOrdered = scale?.workloads.some(({ deletesClaims }) => deletesClaims) === true;
  return isOrdered ? "the StatefulSet has `whenScaled: Delete`, and its PVCs were deleted" : undefined;
}

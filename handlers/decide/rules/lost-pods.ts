/** Decides which pods of lost nodes no longer belong to their group (docs/design/failover.md). Pure. */
import type { GroupFacts, MemberFact } from "../../../model/facts.ts";
import { missedAnswer, ownRedis } from "../../../model/members.ts";

/** Whether all servers of the pod have been without an answer for more than a moment. */
export const isSilent = (member: MemberFact): boolean =>
  ownRedis(member) === undefined &&
  member.sentinel?.state !== "up" &&
  ![member.redis, member.sentinel].some((one) => missedAnswer(one));

// A Node can be deleted while its machine runs. A pod that answers stays, so that a master can hand over.
const isLost = (member: MemberFact): boolean =>
  member.pod.writtenOff === true || (member.pod.nodeLost === "gone" && member.pod.ip !== undefined && isSilent(member));

/**
 * Separates the lost pods from the members, so that no policy counts them or waits for them. A Redis that returns is
 * treated like that of a force-deleted pod: it is fenced, and no candidate. Its sentinel has no vote.
 */
export function separateLost(all: readonly MemberFact[]): Pick<GroupFacts, "members" | "lost"> {
  const lost = all.filter(isLost);
  if (lost.length === 0) return { members: all };
  const returned = lost.filter(ownRedis).map((one) => ({ ...one, pod: { ...one.pod, orphan: true }, sentinel: undefined }));
  return { members: [...all.filter((one) => !lost.includes(one)), ...returned], lost };
}

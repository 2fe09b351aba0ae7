/**
 * Reports when the sentinels lose or regain their quorum. Removes the annotation `halted` from the master Service when
 * the group has a confirmed master again.
 */
import type { GroupFacts } from "../../../model/facts.ts";
import { majority, missedAnswer, redisMembers, redisUp, sentinelMembers, sentinelsUp } from "../../../model/members.ts";
import { isClaim, REASON } from "../../../model/reasons.ts";
import { ROLL_OUT, SENTINELS } from "../../../model/timing.ts";
import type { Policy, Step } from "../policy.ts";

export const quorumAndHalt: Policy = ({ facts, found, memory }): Step => {
  const service = facts.masterService;
  const haltIsOver = found.kind === "confirmed" && facts.leading && service?.halted !== undefined;
  const sentinelCount = sentinelMembers(facts).length;
  const answering = sentinelsUp(facts).length;
  const needed = Math.min(majority(facts), sentinelCount);
  const recorded = service?.record !== undefined && !isClaim(service.record);
  // Before the bootstrap the quorum cannot be lost: the sentinels are still starting.
  const isShort = sentinelCount > 0 && answering < needed && recorded && facts.at - memory.firstSeenAt > SENTINELS.startMs;
  const quorumShortSince = isShort ? (memory.quorumShortSince ?? facts.at) : undefined;
  // While a group is scaled or rolled out, sentinels start and end. That is no loss, unless it lasts.
  const isChanging = answering + excused(facts) >= needed && facts.at - (quorumShortSince ?? facts.at) < ROLL_OUT.replacedMs;
  const quorumLost = isShort && (memory.quorumLost || !isChanging);
  const restored = memory.quorumLost && recorded && answering >= needed && sentinelCount > 0;
  const complete = redisUp(facts).length === redisMembers(facts).length;
  const state = found.kind !== "confirmed" ? "masterless" : isShort || !complete ? "degraded" : undefined;
  return {
    actions: haltIsOver ? [{ kind: "mark-service", halted: undefined, clearRequests: [] }] : [],
    notices: quorumLost
      ? [
          {
            reason: REASON.QuorumLost,
            message: `fewer than ${needed} of ${sentinelCount} sentinels answer redis-ha. If the others are down, they cannot elect a master`,
          },
        ]
      : restored
        ? [
            {
              reason: REASON.QuorumRestored,
              message: `${needed} or more of ${sentinelCount} sentinels answer again: they can elect a master`,
            },
          ]
        : [],
    ...(state === undefined ? {} : { state }),
    memory: { quorumLost: quorumLost || (memory.quorumLost && !restored), quorumShortSince },
  };
};

/** Counts the sentinels that do not answer, and whose pod is new or is being deleted, or that have missed one answer. */
function excused(facts: GroupFacts): number {
  const answering = new Set(sentinelsUp(facts).map(({ member }) => member));
  return sentinelMembers(facts).filter((member) => {
    const { terminating, createdAt, kill } = member.pod;
    const isNew = facts.wallTime - createdAt < ROLL_OUT.settledMs && kill === undefined;
    return !answering.has(member) && (terminating || isNew || missedAnswer(member.sentinel));
  }).length;
}

/**
 * Lets the master take writes after a slow command, whether it has blocked the master or its replicas (docs/design/failover.md).
 *
 * Redis counts its own stall as silence of the replicas, and may then refuse writes for a second. No command can prevent that
 * once the stall has begun. So min-replicas-max-lag is high for as long as the guard would stop a master that is cut off, and
 * falls to its usual value when the replicas are silent and a failover is possible.
 */

import type { GroupFacts } from "../../../model/facts.ts";
import {
  addressOf,
  masterMayBeChanging,
  type RedisMember,
  redisUp,
  sentinelsReaching,
  sentinelsThatRan,
} from "../../../model/members.ts";
import type { Memory } from "../../../model/memory.ts";
import type { Notice } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { LAG, SENTINELS } from "../../../model/timing.ts";
import { MAX_LAG } from "../rules/hold.ts";
import { minReplicasOf, reportedWithin } from "../rules/min-replicas.ts";
import { isEnding } from "../rules/stopping.ts";
import { userDemandsReplicas } from "./replica-count.ts";

/** The master's min-replicas-max-lag for this round; undefined: the configured one. */
export function extendedMaxLagS(facts: GroupFacts, { confirmedSince }: Memory, master: RedisMember): number | undefined {
  if (!mayExtend(master) || isGuardMissed(facts)) return undefined;
  if (isUndisputed(facts, master)) return LAG.blockedS;
  // Just after a stall, the master has not read the replicas' reports yet, and the sentinels have not got its answers.
  const hasJustAnswered = facts.at - (confirmedSince ?? facts.at) < SENTINELS.unansweredMs;
  const isHigh = Number(master.redis.parameters[MAX_LAG]) === LAG.blockedS;
  return isHigh && (hasJustAnswered || !areReplicasSilent(master)) ? LAG.blockedS : undefined;
}

const hasEnoughWithin = ({ redis }: RedisMember, lagS: number): boolean =>
  reportedWithin(redis, lagS).length >= minReplicasOf(redis);

/** Whether the usual limit is about to stop the writes, and the longest one is not. */
export const areReplicasSilent = (master: RedisMember): boolean =>
  !hasEnoughWithin(master, master.member.pod.settings.minReplicasMaxLagS - 1) && hasEnoughWithin(master, LAG.blockedS);

function mayExtend(master: RedisMember): boolean {
  const { settings } = master.member.pod;
  const { guard } = master.redis;
  const isChosenByUser = userDemandsReplicas(master) || settings.hasOwnMaxLag === true;
  return !isChosenByUser && !isEnding(master.member) && guard?.state === "armed" && guard.standing === "good";
}

/** A guard that has ended or hangs leaves its last report behind. Its peers notice that by their connections. */
const isGuardMissed = (facts: GroupFacts): boolean => redisUp(facts).some(({ redis }) => redis.guard?.state === "unconnected");

function isUndisputed(facts: GroupFacts, { member }: RedisMember): boolean {
  const address = addressOf(member);
  if (address === undefined || masterMayBeChanging(facts)) return false;
  const reaching = sentinelsReaching(facts, address).filter(({ sentinel }) => sentinel.master !== undefined);
  return reaching.length === sentinelsThatRan(facts).length;
}

export const replicasBusy = ({ member }: RedisMember): Notice => ({
  reason: REASON.ReplicasBusy,
  message:
    `the replicas of ${member.pod.name} do not answer, usually because of one slow command, which SLOWLOG GET shows. ` +
    `All sentinels reach the master, so it goes on taking writes for up to ${LAG.blockedS} s`,
});

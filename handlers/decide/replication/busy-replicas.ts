/**
 * Lets the master take writes while one slow command blocks its replicas (docs/design/failover.md).
 *
 * min-replicas-max-lag stops a master that may be replaced. While all sentinels reach it, none will replace it for
 * `down-after`. So each round sets the limit a little above the replicas' present silence. That is a lease: the silence
 * grows, and Redis itself ends the writes if no round renews it.
 */

import type { GroupFacts, ReplicaSeen } from "../../../model/facts.ts";
import {
  addressOf,
  masterMayBeChanging,
  memberAt,
  type RedisMember,
  sentinelsReaching,
  sentinelsThatRan,
} from "../../../model/members.ts";
import type { Notice } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { maxLagDefaultS } from "../../../model/settings/settings.ts";
import { LAG, SENTINELS } from "../../../model/timing.ts";
import { MAX_LAG } from "../rules/hold.ts";
import { minReplicasOf } from "../rules/min-replicas.ts";
import { isEnding } from "../rules/stopping.ts";
import { userDemandsReplicas } from "./replica-count.ts";

/** The master's min-replicas-max-lag for this round; undefined: the configured one. */
export function extendedMaxLagS(facts: GroupFacts, master: RedisMember): number | undefined {
  const usualS = master.member.pod.settings.minReplicasMaxLagS;
  const withData = master.redis.replicas.filter(({ online, offset }) => online && offset > 0);
  const lastNeeded = withData.toSorted((a, b) => a.lagS - b.lagS)[minReplicasOf(master.redis) - 1];
  if (lastNeeded === undefined || !mayExtend(master) || !isUndisputed(facts, master)) return undefined;
  // After its command, a replica answers up to a second before it reports to its master.
  const isExtended = Number(master.redis.parameters[MAX_LAG]) > usualS;
  if (!isExtended && !isBlocked(facts, lastNeeded)) return undefined;
  // A sentinel that counts as reaching the master may have waited that long already.
  const leaseS = usualS - SENTINELS.unansweredMs / 1000;
  const longestS = LAG.blockedMs / 1000;
  const extendedS = Math.min(lastNeeded.lagS + leaseS, longestS);
  return extendedS > usualS && lastNeeded.lagS <= longestS ? extendedS : undefined;
}

/** The guard is needed for the moment after the replicas' return, when the limit is high and their silence starts at 0. */
function mayExtend(master: RedisMember): boolean {
  const { settings } = master.member.pod;
  const { guard } = master.redis;
  const isChosenByUser = userDemandsReplicas(master) || settings.minReplicasMaxLagS !== maxLagDefaultS(settings.downAfterMs);
  return !isChosenByUser && !isEnding(master.member) && guard?.state === "armed" && guard.standing === "good";
}

function isUndisputed(facts: GroupFacts, { member }: RedisMember): boolean {
  const address = addressOf(member);
  if (address === undefined || masterMayBeChanging(facts)) return false;
  const reaching = sentinelsReaching(facts, address).filter(({ sentinel }) => sentinel.master !== undefined);
  return reaching.length === sentinelsThatRan(facts).length;
}

/** Its pod can be reached, but its server is silent. */
function isBlocked(facts: GroupFacts, listed: ReplicaSeen): boolean {
  const { redis, sentinel } = memberAt(facts, listed) ?? {};
  return sentinel?.state === "up" && (redis?.state === "timeout" || redis?.state === "unknown");
}

export const replicasBusy = ({ member }: RedisMember): Notice => ({
  reason: REASON.ReplicasBusy,
  message:
    `the replicas of ${member.pod.name} do not answer, usually because of one slow command, which SLOWLOG GET shows. ` +
    `All sentinels reach the master, so it goes on taking writes for up to ${LAG.blockedMs / 1000} s`,
});

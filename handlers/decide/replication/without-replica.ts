/**
 * Lets the master take writes while its replicas copy. min-replicas-to-write stops a master that may have been replaced,
 * so the master needs no more replicas than there are servers that could be elected (docs/design/failover.md).
 */

import type { GroupFacts, MemberFact, RedisUp } from "../../../model/facts.ts";
import {
  addressOf,
  hasNeverReplicated,
  livingMajority,
  majority,
  masterMayBeChanging,
  ownRedis,
  type RedisMember,
  redisMembers,
  sameAddress,
  sentinelsReaching,
} from "../../../model/members.ts";
import { ANNOTATION } from "../../../model/names.ts";
import type { Notice } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import type { GuardReport } from "../../../model/servers/guard.ts";
import { minReplicasFor } from "../../../model/settings/settings.ts";
import { withHelp } from "../../../model/status/causes.ts";
import { REPLICATION } from "../../../model/timing.ts";
import type { Policy } from "../policy.ts";
import { minReplicasOf } from "../rules/min-replicas.ts";
import { isEnding } from "../rules/stopping.ts";
import { countedByRedis, replicasWithData, userDemandsReplicas } from "./replica-count.ts";

/** In these states a guard knows the size of its group, so it raises min-replicas-to-write when a replica is back. */
const KNOWS_GROUP: ReadonlySet<GuardReport["state"]> = new Set(["armed", "unconnected", "proxied"]);

/** Returns how many replicas the master needs now. It is `strict`, unless that would stop the master without a reason. */
export function neededReplicas(facts: GroupFacts, master: RedisMember, strict: number): number {
  if (!mayLower(facts, master)) return strict;
  const rivals = redisMembers(facts).filter((member) => member !== master.member && couldBeElected(member, master.redis));
  return Math.min(strict, Math.max(rivals.length, countedByRedis(master).length));
}

/**
 * Lowers `needed` if the master lacks replicas only because their Redis does not start. A replica proves that its pod is on
 * the master's side of any partition. For such a pod its sentinel proves that (docs/design/failover.md).
 * @param bySize the number that the size of the group asks for
 */
export function withoutBrokenReplicas(facts: GroupFacts, master: RedisMember, needed: number, bySize: number): number {
  const address = addressOf(master.member);
  if (address === undefined || userDemandsReplicas(master) || isEnding(master.member) || masterMayBeChanging(facts))
    return needed;
  const reaching = sentinelsReaching(facts, address).filter(({ sentinel }) => sentinel.master !== undefined);
  const broken = reaching.filter(
    ({ member: { pod, redis } }) => !pod.terminating && redis?.state === "refused" && redis.forMs >= REPLICATION.brokenMs,
  );
  if (broken.length === 0 || reaching.length < majority(facts)) return needed;
  return Math.min(needed, Math.max(bySize - broken.length, countedByRedis(master).length));
}

function mayLower(facts: GroupFacts, { member, redis }: RedisMember): boolean {
  const isChosenByUser = userDemandsReplicas({ member, redis });
  const guardRaisesAgain = redis.guard?.standing === "good" && KNOWS_GROUP.has(redis.guard.state);
  if (isChosenByUser || !guardRaisesAgain || isEnding(member) || masterMayBeChanging(facts)) return false;
  const address = addressOf(member);
  return address !== undefined && sentinelsReaching(facts, address).length >= livingMajority(facts);
}

/** False only if the server cannot be elected now, and cannot become electable without this master's data. */
function couldBeElected(member: MemberFact, master: RedisUp): boolean {
  const redis = ownRedis(member);
  if (redis === undefined) return !isNotRunning(member);
  if (redis.priority !== 0 || redis.linkUp) return true;
  const awaitsCopy = master.replicas.some((listed) => !listed.online && sameAddress(listed, addressOf(member)));
  return !(hasNeverReplicated(redis) || awaitsCopy || redis.guard?.standing === "copying");
}

/** Every server starts with priority 0. A refused connection alone is no proof, because a firewall can refuse too. */
function isNotRunning({ pod, redis, sentinel }: MemberFact): boolean {
  return pod.ip === undefined || (redis?.state === "refused" && (sentinel?.state === "up" || pod.containerEnded || !pod.started));
}

/** Reports a master that takes writes although no replica receives them, in a group that usually refuses such writes. */
export const withoutCopy: Policy = ({ facts, found, memory }) => {
  const forget = { actions: [], memory: { protection: undefined } };
  if (found.kind !== "confirmed") return forget;
  const others = redisMembers(facts).filter((member) => member !== found.member && !member.pod.terminating);
  if (minReplicasFor(others.length + 1, found.member.pod.settings) === 0) return forget;
  const { runId, keys } = found.redis;
  const before = memory.protection?.runId === runId ? memory.protection : undefined;
  // A server that refuses CONFIG GET may well be strict.
  const needed = minReplicasOf(found.redis, 1);
  const isStrict = needed > 0;
  const takesWrites = countedByRedis(found).length >= needed;
  const isAlone = takesWrites && replicasWithData(facts, found) === 0;
  const aloneSince = isAlone ? (before?.aloneSince ?? facts.at) : undefined;
  const protection = { runId, wasStrict: (isStrict && !isAlone) || before?.wasStrict === true, aloneSince };
  // A new master, and one whose group has just grown, begins without replicas. That is worth a warning only if it lasts.
  const lasts = keys > 0 && facts.at - (aloneSince ?? facts.at) >= REPLICATION.firstCopyMs;
  if (!isAlone || !(protection.wasStrict || lasts)) return { actions: [], memory: { protection } };
  return { actions: [], notices: [noCopy(found.member)], state: "degraded", memory: { protection } };
};

const noCopy = ({ pod }: MemberFact): Notice => ({
  reason: REASON.WritesWithoutCopy,
  message: withHelp(
    `no replica has the data of master ${pod.name}. It goes on taking writes, which exist nowhere else until a replica has caught up. No failover is possible meanwhile`,
    `wait until a replica has finished its full sync. To refuse such writes instead, set ${ANNOTATION.durability}: replicated`,
  ),
});

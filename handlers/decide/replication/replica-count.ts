/**
 * Counts the replicas that have the master's data. Redis itself also counts those that still load it, so its own check of
 * min-replicas-to-write can pass although no write has a copy (docs/design/data.md).
 */

import type { GroupFacts, ReplicaSeen } from "../../../model/facts.ts";
import {
  addressOf,
  lastAnswer,
  memberAt,
  ownRedis,
  type RedisMember,
  redisMembers,
  sameAddress,
} from "../../../model/members.ts";
import { listedHasCopy } from "../../../model/servers/data-state.ts";
import { minReplicasFor } from "../../../model/settings/settings.ts";
import { NO_OFFSET } from "../data/position.ts";
import { minReplicasOf, reportedWithin } from "../rules/min-replicas.ts";

/** The replicas that Redis counts for min-replicas-to-write. */
export const countedByRedis = ({ member, redis }: RedisMember): ReplicaSeen[] =>
  reportedWithin(redis, member.pod.settings.minReplicasMaxLagS);

function hasData(facts: GroupFacts, master: RedisMember, listed: ReplicaSeen): boolean {
  const member = memberAt(facts, listed);
  return listedHasCopy(listed, member && ownRedis(member), addressOf(master.member));
}

/** How many replicas have the master's data, and have reported lately. */
export const replicasWithData = (facts: GroupFacts, master: RedisMember): number =>
  countedByRedis(master).filter((listed) => hasData(facts, master, listed)).length;

/**
 * How many replicas are in a full copy, or may join it. Redis counts each of them from the end of its transfer on. Once one
 * replica copies, all without the data count: the transfer of another can begin and end before the next round.
 */
function replicasInCopy(facts: GroupFacts, master: RedisMember): number {
  const unfinished = master.redis.replicas.filter((listed) => !hasData(facts, master, listed));
  // After a partial resync a replica has no acknowledged offset for a moment either.
  const isCopying = (listed: ReplicaSeen): boolean => {
    const member = memberAt(facts, listed);
    const own = member && ownRedis(member);
    return !listed.online || own === undefined || own.syncing || own.loading;
  };
  const unlisted = redisMembers(facts)
    .filter((member) => !master.redis.replicas.some((listed) => sameAddress(listed, addressOf(member))))
    .flatMap((member) => ownRedis(member) ?? [])
    .filter((own) => sameAddress(own.master, addressOf(master.member)));
  const hasBegun = unfinished.some(isCopying) || unlisted.some(({ syncing }) => syncing);
  return hasBegun ? unfinished.length + unlisted.length : 0;
}

/** Whether the user has chosen min-replicas-to-write, by an annotation or in the server's configuration. */
export const userDemandsReplicas = ({ member, redis }: RedisMember): boolean =>
  member.pod.settings.minReplicasToWrite !== undefined || (redis.report?.minReplicas ?? 0) > 0;

/** Whether an annotation asks that a write is refused rather than left without a copy. */
const demandsCopies = ({ member }: RedisMember): boolean => (member.pod.settings.minReplicasToWrite ?? 0) > 0;

/**
 * The master's min-replicas-to-write while `needed` replicas must have the data. The value rises before the load begins,
 * because no later moment is early enough. It does not rise while enough replicas have the data: a replica that loads
 * reports irregularly, and would stop the writes of a healthy group.
 */
export function minReplicasOfMaster(facts: GroupFacts, master: RedisMember, needed: number, keepsCrashing: boolean): number {
  // A failover needs a replica with an offset, which it gets with the first message after its full sync.
  if (keepsCrashing && !countedByRedis(master).some(({ offset }) => offset > NO_OFFSET)) return refusingWrites(facts);
  const isShort = demandsCopies(master) && replicasWithData(facts, master) < needed;
  return isShort ? needed + replicasInCopy(facts, master) : needed;
}

/** More replicas than there are. A write could end a master that keeps crashing before a replica has loaded its data. */
export const refusingWrites = (facts: GroupFacts): number => redisMembers(facts).length;

/** The master's min-replicas-to-write without the rise of `minReplicasOfMaster`. The other servers have that value. */
export function standingMinReplicas(facts: GroupFacts, master: RedisMember, keepsCrashing: boolean): number {
  const own = minReplicasOf(master.redis);
  if (!keepsCrashing && !demandsCopies(master)) return own;
  const members = redisMembers(facts).filter(({ pod }) => pod.started);
  const ofOthers = members
    .flatMap((member) => (member === master.member ? [] : (lastAnswer(member) ?? [])))
    .map((redis) => minReplicasOf(redis));
  if (ofOthers.length === 0) return own;
  return Math.min(own, Math.max(minReplicasFor(members.length, master.member.pod.settings), ...ofOthers));
}

/** What the two policies that send SENTINEL RESET share: `freedAddresses` and `forget`. Pure. */

import type { GroupFacts, MemberFact, Monitored, PeerSeen } from "../../../model/facts.ts";
import { addressOf, type MonitoringMember, monitoring, redisUp, sameAddress, sentinelMembers } from "../../../model/members.ts";
import type { Memory } from "../../../model/memory.ts";
import type { ForgetAction } from "../../../model/plan.ts";
import { SENTINELS } from "../../../model/timing.ts";

/**
 * The reset of one sentinel.
 * @param kept the peers that it must go on counting, even if they do not answer
 */
export function resetOf(
  facts: GroupFacts,
  { member, master }: MonitoringMember,
  deadEntries: readonly string[],
  kept: readonly PeerSeen[] = [],
): ForgetAction {
  const answering = monitoring(facts).filter((one) => sentinelMembers(facts).includes(one.member));
  // The answer of a sentinel is newer than a peer's entry with the same ID or address.
  const isReplaced = ({ runId, ip }: PeerSeen): boolean =>
    answering.some((one) => one.sentinel.myId === runId || one.member.pod.ip === ip);
  return {
    kind: "forget",
    member,
    deadEntries,
    monitored: master,
    peers: answering.map((one) => one.member).filter((peer) => peer !== member),
    // Sentinel gives the port 0 to an entry whose address another sentinel has taken.
    silentPeers: kept.filter((peer) => peer.runId !== "" && peer.port !== 0 && !isReplaced(peer)),
  };
}

/**
 * Whether a sentinel lists all connected replicas, which it needs for a failover. After a reset, it learns them from the
 * master's next INFO: up to 1 s later, or 10 s with Redis 6.2.
 */
export const knowsReplicas = (facts: GroupFacts, { address, replicas }: Monitored): boolean =>
  redisUp(facts)
    .filter(({ redis }) => redis.role === "replica" && redis.linkUp && sameAddress(redis.master, address))
    .every(({ member }) => replicas.some((replica) => sameAddress(replica, addressOf(member))));

export const lastResetAt = ({ sentinelResets }: Memory): number => Math.max(Number.NEGATIVE_INFINITY, ...sentinelResets.values());

export function withResets(facts: GroupFacts, memory: Memory, reset: readonly MemberFact[]): Pick<Memory, "sentinelResets"> {
  const recent = [...memory.sentinelResets].filter(([, at]) => facts.at - at < SENTINELS.relearnMs);
  return { sentinelResets: new Map([...recent, ...reset.map(({ pod }): [string, number] => [pod.uid, facts.at])]) };
}

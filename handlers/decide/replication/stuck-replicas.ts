/**
 * Finds replicas that wait on a dead connection to the master. A replica sends nothing while it waits for a reply or
 * for the master's data. So if the master's node restarts, the replica notices that only after `repl-timeout` (60 s).
 */
import type { GroupFacts, MemberFact } from "../../../model/facts.ts";
import { addressOf, masterMayBeChanging, memberAt, type RedisMember, redisUp, sameAddress } from "../../../model/members.ts";
import type { Memory } from "../../../model/memory.ts";
import { REPLICATION } from "../../../model/timing.ts";

/**
 * Returns the replicas that must reconnect, and `unlistedSince` for the next round. That map holds the waiting replicas
 * that do not count as stuck yet. Each value is the time when the replica was first missing from the master's INFO.
 */
export function stuckReplicas(
  facts: GroupFacts,
  master: RedisMember,
  before: Memory["unlistedSince"],
): { stuck: MemberFact[]; unlistedSince: Memory["unlistedSince"] } {
  const stuck: MemberFact[] = [];
  const unlistedSince = new Map<string, number>();
  for (const { member } of unlistedReplicas(facts, master)) {
    const since = before?.get(member.pod.uid) ?? facts.at;
    if (facts.at - since >= REPLICATION.handshakeMs) stuck.push(member);
    else unlistedSince.set(member.pod.uid, since);
  }
  return { stuck, unlistedSince: unlistedSince.size === 0 ? undefined : unlistedSince };
}

/**
 * Returns the master's replicas whose link is down, and that are missing from the master's INFO. A master lists a
 * replica as soon as the replica has sent PSYNC. Returns no replicas while `masterMayBeChanging` is true.
 */
function unlistedReplicas(facts: GroupFacts, master: RedisMember): RedisMember[] {
  const waiting = redisUp(facts).filter(
    ({ member, redis }) =>
      sameAddress(redis.master, addressOf(master.member)) && !redis.linkUp && !redis.loading && !member.pod.orphan,
  );
  if (waiting.length === 0 || masterMayBeChanging(facts)) return [];
  const listed = master.redis.replicas.map((address) => memberAt(facts, address));
  // If the master lists an unknown address, treat no replica as stuck. A waiting replica may be syncing under that
  // address, and a reconnect would interrupt its full sync.
  return listed.includes(undefined) ? [] : waiting.filter(({ member }) => !listed.includes(member));
}

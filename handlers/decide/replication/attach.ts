/** Makes replicas follow the confirmed master, and enforces run-time parameters such as min-replicas-to-write. */

import type { Address, GroupFacts, MemberFact, RedisUp, SentinelFact } from "../../../model/facts.ts";
import {
  addressOf,
  hasReplid,
  livingMajority,
  livingSentinels,
  masterMayBeChanging,
  memberAt,
  ownRedis,
  type RedisMember,
  redisMembers,
  redisUp,
  sameAddress,
  sentinelElecting,
} from "../../../model/members.ts";
import { TLS_REPLICATION } from "../../../model/names.ts";
import type { Action } from "../../../model/plan.ts";
import { hasCopy } from "../../../model/servers/data-state.ts";
import { minReplicasFor } from "../../../model/settings/settings.ts";
import { ROLL_OUT, SENTINELS } from "../../../model/timing.ts";
import { keepsCrashing } from "../failover/crash-loop.ts";
import { NOTHING, type Policy, type Step } from "../policy.ts";
import { isHeld } from "../rules/hold.ts";
import { MIN_REPLICAS } from "../rules/min-replicas.ts";
import { awaitedParameter, STOP_MARK, STOP_PARAMETER } from "../rules/stopping.ts";
import { areReplicasSilent, extendedMaxLagS, replicasBusy } from "./busy-replicas.ts";
import { minReplicasOfMaster, standingMinReplicas } from "./replica-count.ts";
import { stuckReplicas } from "./stuck-replicas.ts";
import { neededReplicas, withoutBrokenReplicas } from "./without-replica.ts";

/**
 * Makes the replicas follow the confirmed master, and reconnects replicas that are stuck on a dead connection. Does
 * nothing if the master may be cut off by a network partition.
 */
export const attach: Policy = ({ facts, found, memory }): Step => {
  const skip: Step = { actions: [], memory: { unlistedSince: undefined } };
  if (found.kind !== "confirmed" || !facts.leading || sentinelElecting(facts)) return skip;
  if (found.member.pod.orphan || mayBeCutOff(facts, found.address)) return skip;
  // During a possible failover, skip replicas that may follow a newly promoted master (docs/design/failover.md).
  const actions: Action[] = redisUp(facts)
    .filter(({ member, redis }) => redis.role === "replica" && !sameAddress(redis.master, found.address) && !member.pod.orphan)
    .filter((replica) => !mayFollowNewerMaster(facts, replica))
    .map(({ member }) => ({ kind: "attach", member, master: found.address }));
  const { stuck, unlistedSince } = stuckReplicas(facts, found, memory.unlistedSince);
  for (const member of stuck) actions.push({ kind: "attach", member, master: found.address, reconnect: true });
  return { actions, memory: { unlistedSince } };
};

/**
 * Whether a recent partition may separate the master from the majority of the sentinels. If so, the master must get no
 * new replica. With that replica, the master would meet min-replicas-to-write and accept writes again. A failover on
 * the other side of the partition would discard those writes (docs/design/failover.md).
 */
function mayBeCutOff(facts: GroupFacts, master: Address): boolean {
  const sentinels = livingSentinels(facts).map(({ sentinel }) => ({ sentinel, apartMs: apartForMs(sentinel, master) }));
  const reaching = sentinels.filter(({ sentinel, apartMs }) => sentinel?.state === "up" && apartMs === undefined);
  const isRecent = sentinels.some(({ apartMs }) => apartMs !== undefined && apartMs < SENTINELS.cutOffMs);
  return isRecent && reaching.length < livingMajority(facts);
}

/** How long a sentinel has been unreachable, or unable to reach the master, in ms; undefined: neither applies. */
function apartForMs(sentinel: SentinelFact | undefined, master: Address): number | undefined {
  if (sentinel?.state === "timeout" || sentinel?.state === "unknown") return sentinel.missedMs ?? sentinel.forMs;
  if (sentinel?.state !== "up" || !sameAddress(sentinel.master?.address, master)) return undefined;
  const unansweredMs = sentinel.master?.unansweredMs ?? 0;
  return unansweredMs < SENTINELS.unansweredMs ? undefined : unansweredMs;
}

function mayFollowNewerMaster(facts: GroupFacts, { redis }: RedisMember): boolean {
  if (!masterMayBeChanging(facts)) return false;
  const followed = redis.master && memberAt(facts, redis.master)?.redis;
  if (redis.linkUp || followed === undefined) return redis.linkUp;
  return followed.state === "up" ? followed.role === "master" : followed.state !== "refused";
}

/**
 * The parameters that redis-ha enforces on this server with CONFIG SET. min-replicas-to-write depends on the group's
 * size, so it is usually not in the configuration file. `tls-replication` is included because act/sync-with-plain.ts turns it off
 * to copy data from a server without TLS.
 */
function wantedParameters(one: RedisMember, minReplicas: number, maxLagS?: number): Readonly<Record<string, string>> {
  const { settings } = one.member.pod;
  return {
    [MIN_REPLICAS]: String(minReplicas),
    "min-replicas-max-lag": String(maxLagS ?? settings.minReplicasMaxLagS),
    ...(settings.tlsSecret === undefined ? {} : { [TLS_REPLICATION]: "yes" }),
    // Only a new mark shows the next stop.
    ...(one.redis.stopping?.isCalledOff === true && !one.member.pod.terminating && { [STOP_PARAMETER]: STOP_MARK.none }),
  };
}

/**
 * Whether a pod counts toward the group size that determines min-replicas-to-write. A pod that has never answered
 * does not count. Otherwise the master would refuse writes for lack of replicas.
 */
function counts(member: MemberFact, master: MemberFact): boolean {
  const { pod, redis } = member;
  if (pod.orphan) return false;
  if (redis?.state === "up") return member === master || !pod.terminating;
  // A sentinel votes before the Redis of its pod answers, and can complete a majority against the master.
  if (member.sentinel?.state === "up" && !pod.terminating) return true;
  // `redis.last` shows that this Redis has answered the running handlers process. But the handlers may have restarted
  // during a partition. The readiness condition (`inSync`) survives such a restart, and only the handlers set it.
  const answered = redis?.last !== undefined || pod.inSync === true;
  // Count even a terminating pod if its Redis times out. That Redis may be a master behind a partition, so
  // min-replicas-to-write must not drop to 0.
  return answered && (redis?.state === "timeout" || !pod.terminating);
}

/** Whether this pod remains a replica of the master. */
function staysReplica(member: MemberFact, master: RedisMember): boolean {
  const { pod, redis } = member;
  if (pod.terminating || pod.orphan) return false;
  // A lost connection does not mean that the replica is gone. After a change of master, another redis-ha process may
  // run `CLIENT KILL` on the replica, which also disconnects this redis-ha process.
  if (redis?.state === "unknown") return true;
  const own = ownRedis(member);
  const seen = master.redis.replicas.find(({ ip, online }) => online && ip === pod.ip);
  if (own === undefined) return seen !== undefined && seen.lagS <= master.member.pod.settings.minReplicasMaxLagS;
  // After a change of master, a replica of the former one is attached in a moment.
  const willFollow = own.role === "replica" && !own.loading && hasReplid(master.redis, own.replid);
  // Count a replica even if its replication link is down, so that a master behind a partition keeps refusing writes.
  return (follows(own, master) || willFollow) && !own.syncing;
}

const follows = (redis: RedisUp, master: RedisMember): boolean =>
  redis.role === "replica" && sameAddress(redis.master, addressOf(master.member)) && !redis.loading;

/** The next value of min-replicas-to-write (docs/design/failover.md). The value rises only when enough replicas are in sync. */
function nextMinReplicas(
  facts: GroupFacts,
  master: RedisMember,
  current: number,
  wanted: number,
  smallerSince: number | undefined,
): number {
  const inSync = redisUp(facts).filter(({ redis }) => hasCopy(redis, addressOf(master.member)));
  if (wanted > current) return inSync.length >= wanted ? wanted : current;
  // Never lower the value during a possible failover, because pods behind a partition may look deleted.
  if (wanted === current || masterMayBeChanging(facts)) return current;
  // When all pods end, a write that no replica gets reaches neither another master nor the archive.
  const allEnd = facts.outsiders.length === 0 && redisMembers(facts).every(({ pod }) => pod.terminating);
  if (allEnd && master.member.pod.settings.archive !== undefined) return current;
  if (facts.at - (smallerSince ?? facts.at) >= ROLL_OUT.replacedMs) return wanted;
  // The group shrank only recently. For now, do not lower the value below the number of remaining replicas.
  const staying = redisMembers(facts).filter((member) => staysReplica(member, master));
  return Math.max(wanted, Math.min(current, staying.length));
}

/** The smallest group size for which `minReplicasFor` returns this number. */
const sizeFor = (minReplicas: number): number => 2 * minReplicas + 1;

export const configure: Policy = ({ facts, found, memory }): Step => {
  if (found.kind !== "confirmed" || !facts.leading) return NOTHING;
  const counted = redisMembers(facts).filter((member) => counts(member, found.member)).length;
  const isCrashing = keepsCrashing({ facts, memory }, found.member);
  const current = standingMinReplicas(facts, found, isCrashing);
  const bySize = minReplicasFor(counted, {});
  const smallerSince = bySize < current ? (memory.smallerSince ?? facts.at) : undefined;
  const strict = nextMinReplicas(facts, found, current, bySize, smallerSince);
  const next = withoutBrokenReplicas(facts, found, neededReplicas(facts, found, strict), bySize);
  const size = next === bySize ? counted : sizeFor(next);
  const maxLagS = extendedMaxLagS(facts, memory, found);
  const actions: Action[] = [];
  // Leave a held server alone: one of these parameters shows the hold, and `unfinished` restores it.
  for (const one of redisUp(facts).filter(({ redis }) => !isHeld(redis))) {
    const needed = minReplicasFor(size, one.member.pod.settings);
    const wanted =
      one.member === found.member
        ? {
            ...wantedParameters(one, minReplicasOfMaster(facts, found, needed, isCrashing), maxLagS),
            ...awaitedParameter(facts, one),
          }
        : wantedParameters(one, needed);
    const wrong = Object.entries(wanted).filter(([name, value]) => one.redis.parameters[name] !== value);
    if (wrong.length > 0) actions.push({ kind: "configure-redis", member: one.member, parameters: Object.fromEntries(wrong) });
  }
  const notices = maxLagS !== undefined && areReplicasSilent(found) ? [replicasBusy(found)] : [];
  return { actions, notices, memory: { smallerSince } };
};

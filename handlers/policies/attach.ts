/** Makes replicas follow the confirmed master, and keeps run-time parameters such as min-replicas-to-write. */
import type { Address, GroupFacts, MemberFact, RedisUp, SentinelFact } from "../../model/facts.ts";
import {
  addressOf,
  livingMajority,
  livingSentinels,
  mayBeReplaced,
  memberAt,
  ownRedis,
  type RedisMember,
  redisMembers,
  redisUp,
  sameAddress,
  sentinelElecting,
} from "../../model/members.ts";
import { TLS_REPLICATION } from "../../model/names.ts";
import type { Action } from "../../model/plan.ts";
import { minReplicasFor } from "../../model/settings.ts";
import { ROLL_OUT, SENTINELS } from "../../model/timing.ts";
import { NOTHING, type Policy, type Step } from "./policy.ts";
import { stuckReplicas } from "./stuck-replicas.ts";

/**
 * Makes every replica follow the confirmed master, unless that master may be cut off. While a failover may be under way
 * (`mayBeReplaced`), the policy skips a replica that follows another server, if that server may be a running master.
 * The sentinels may have promoted that server (ADR 0079). A replica that waits on a dead connection connects again.
 */
export const attach: Policy = ({ facts, found, memory }): Step => {
  const skip: Step = { actions: [], memory: { unlistedSince: undefined } };
  if (found.kind !== "confirmed" || !facts.leading || sentinelElecting(facts)) return skip;
  if (found.member.pod.orphan || mayBeCutOff(facts, found.address)) return skip;
  const actions: Action[] = redisUp(facts)
    .filter(({ member, redis }) => redis.role === "replica" && !sameAddress(redis.master, found.address) && !member.pod.orphan)
    .filter((replica) => !mayFollowNewerMaster(facts, replica))
    .map(({ member }) => ({ kind: "attach", member, master: found.address }));
  const { stuck, unlistedSince } = stuckReplicas(facts, found, memory.unlistedSince);
  for (const member of stuck) actions.push({ kind: "attach", member, master: found.address, reconnect: true });
  return { actions, memory: { unlistedSince } };
};

/**
 * Whether the master may be cut off: a sentinel recently went silent or lost contact with the master, and no majority
 * is known to reach the master. With a new replica, the master would meet min-replicas-to-write and accept writes
 * again. An election on the other side of the partition would discard those writes (ADR 0099).
 */
function mayBeCutOff(facts: GroupFacts, master: Address): boolean {
  const sentinels = livingSentinels(facts).map(({ sentinel }) => ({ sentinel, apartMs: apartForMs(sentinel, master) }));
  const reaching = sentinels.filter(({ sentinel, apartMs }) => sentinel?.state === "up" && apartMs === undefined);
  const isRecent = sentinels.some(({ apartMs }) => apartMs !== undefined && apartMs < SENTINELS.cutOffMs);
  return isRecent && reaching.length < livingMajority(facts);
}

/** For how long a sentinel has been silent, or has had no answer from the master, in ms; undefined: neither. */
function apartForMs(sentinel: SentinelFact | undefined, master: Address): number | undefined {
  if (sentinel?.state === "timeout" || sentinel?.state === "unknown") return sentinel.missedMs ?? sentinel.forMs;
  if (sentinel?.state !== "up" || !sameAddress(sentinel.master?.address, master)) return undefined;
  const unansweredMs = sentinel.master?.unansweredMs ?? 0;
  return unansweredMs < SENTINELS.unansweredMs ? undefined : unansweredMs;
}

function mayFollowNewerMaster(facts: GroupFacts, { redis }: RedisMember): boolean {
  if (!mayBeReplaced(facts)) return false;
  const followed = redis.master && memberAt(facts, redis.master)?.redis;
  if (redis.linkUp || followed === undefined) return redis.linkUp;
  return followed.state === "up" ? followed.role === "master" : followed.state !== "refused";
}

const MIN_REPLICAS = "min-replicas-to-write";

/**
 * The run-time parameters that redis-ha keeps on this server. min-replicas-to-write depends on the group's size, so it
 * is usually not in the configuration file. `tls-replication` must be restored, because a copy from a server without
 * TLS turns it off (act/copy.ts).
 * @param size number of Redis pods from which min-replicas-to-write is computed
 */
function wantedParameters(one: RedisMember, size: number): Readonly<Record<string, string>> {
  const { settings } = one.member.pod;
  return {
    [MIN_REPLICAS]: String(minReplicasFor(size, settings)),
    "min-replicas-max-lag": String(settings.minReplicasMaxLagS),
    ...(settings.tlsSecret === undefined ? {} : { [TLS_REPLICATION]: "yes" }),
  };
}

/**
 * Whether a pod counts for the group's size. A Redis that never answered does not count, or the master would refuse
 * writes for lack of replicas. A terminating pod counts if it is the master or its Redis is silent. A silent Redis may
 * be a master behind a partition, and min-replicas-to-write must not drop to 0 then.
 */
function counts(member: MemberFact, master: MemberFact): boolean {
  const { pod, redis } = member;
  if (pod.orphan) return false;
  if (redis?.state === "up") return member === master || !pod.terminating;
  // Only the handlers set the readiness gate (`inSync`), so a true gate shows that this Redis has answered before.
  // `redis.last` alone is not enough: this process may have started during a partition, and may never have reached the
  // Redis.
  const answered = redis?.last !== undefined || pod.inSync === true;
  return answered && (redis?.state === "timeout" || !pod.terminating);
}

/**
 * Whether this pod remains a replica of the master. A pod that does not answer may still be one: after a change of
 * master, another redis-ha process may repeat `CLIENT KILL` there, which also closes the connection of this process.
 */
function staysReplica(member: MemberFact, master: RedisMember): boolean {
  const { pod, redis } = member;
  if (pod.terminating || pod.orphan) return false;
  if (redis?.state === "unknown") return true;
  const own = ownRedis(member);
  const seen = master.redis.replicas.find(({ ip, online }) => online && ip === pod.ip);
  if (own === undefined) return seen !== undefined && seen.lagS <= master.member.pod.settings.minReplicasMaxLagS;
  // A replica without a link counts too: the master may be cut off from it, and must then keep refusing writes.
  return follows(own, master) && !own.syncing;
}

const follows = (redis: RedisUp, master: RedisMember): boolean =>
  redis.role === "replica" && sameAddress(redis.master, addressOf(master.member)) && !redis.loading;

/**
 * The next value of min-replicas-to-write (ADR 0070). It rises only when `wanted` replicas are in sync. For
 * ROLL_OUT.replacedMs after the group shrank, it does not drop below the number of remaining replicas; then it drops to
 * `wanted`. It never drops while a failover may be under way, because pods behind a partition may look deleted.
 */
function nextMinReplicas(
  facts: GroupFacts,
  master: RedisMember,
  present: number,
  wanted: number,
  smallerSince: number | undefined,
): number {
  const inSync = redisUp(facts).filter(({ redis }) => follows(redis, master) && redis.linkUp);
  if (wanted > present) return inSync.length >= wanted ? wanted : present;
  if (wanted === present || mayBeReplaced(facts)) return present;
  if (facts.at - (smallerSince ?? facts.at) >= ROLL_OUT.replacedMs) return wanted;
  const staying = redisMembers(facts).filter((member) => staysReplica(member, master));
  return Math.max(wanted, Math.min(present, staying.length));
}

/** The smallest group size for which `minReplicasFor` returns this number. */
const sizeFor = (minReplicas: number): number => 2 * minReplicas + 1;

export const configure: Policy = ({ facts, found, memory }): Step => {
  if (found.kind !== "confirmed" || !facts.leading) return NOTHING;
  const counted = redisMembers(facts).filter((member) => counts(member, found.member)).length;
  const present = Number(found.redis.parameters[MIN_REPLICAS] ?? 0);
  const bySize = minReplicasFor(counted, {});
  const smallerSince = bySize < present ? (memory.smallerSince ?? facts.at) : undefined;
  const next = nextMinReplicas(facts, found, present, bySize, smallerSince);
  const size = next === bySize ? counted : sizeFor(next);
  const actions: Action[] = [];
  for (const one of redisUp(facts)) {
    const wanted = wantedParameters(one, size);
    const wrong = Object.entries(wanted).filter(([name, value]) => one.redis.parameters[name] !== value);
    if (wrong.length > 0) actions.push({ kind: "configure-redis", member: one.member, parameters: Object.fromEntries(wrong) });
  }
  return { actions, memory: { smallerSince } };
};

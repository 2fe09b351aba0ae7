/**
 * Finds the master: the address that is reported with the highest epoch. The master is confirmed if the server at that
 * address also has the role `master`. The functions have no side effects.
 */

import { keepsMasterless } from "../../model/archive/states.ts";
import type { Address, GroupFacts, MasterRecord, MemberFact, RedisUp } from "../../model/facts.ts";
import { hasReplid, majority, memberAt, missedAnswer, monitoring, ownRedis, redisUp, sameAddress } from "../../model/members.ts";

/**
 * The result of `findMaster`. `kind` is one of:
 * - "confirmed": a sentinel or the master record names an address, and the server there reports the role `master`.
 * - "named": an address is named, but the server there does not answer, reports another role or is loading.
 * - "none": no sentinel or record names a master, or a restore keeps the group without one.
 */
export type FoundMaster =
  | {
      readonly kind: "confirmed";
      readonly member: MemberFact;
      readonly redis: RedisUp;
      readonly address: Address;
      readonly epoch: number;
    }
  | { readonly kind: "named"; readonly member: MemberFact | undefined; readonly address: Address; readonly epoch: number }
  | { readonly kind: "none" };

/** The master's address and epoch, according to one sentinel or to the master record. */
interface NamedAddress {
  readonly address: Address;
  readonly epoch: number;
}

/**
 * Returns the master's address according to each sentinel. Adds the address from the master record if fewer than a
 * majority of the sentinels report a master, or if the sentinels missed a promotion.
 */
function mastersNamed(facts: GroupFacts): NamedAddress[] {
  const named: NamedAddress[] = monitoring(facts).map(({ master }) => ({ address: master.address, epoch: master.configEpoch }));
  const record = facts.masterService?.record;
  // The record is only a fallback, because SENTINEL MONITOR resets a sentinel's epoch to 0. A stale record could then
  // have the highest epoch and win.
  if (record !== undefined && record.ip !== "" && (named.length < majority(facts) || mayHaveMissed(facts, record, named))) {
    const member = facts.members.find(({ pod }) => pod.uid === record.uid);
    named.push({ address: { ip: record.ip, port: member?.pod.port ?? facts.settings.port }, epoch: record.epoch });
  }
  return named;
}

/**
 * Whether the sentinels may have missed a promotion. Example: B has replaced A as master, and the Service already sends writes
 * to B. The only sentinel that knows this is unreachable, and the other sentinels still report A.
 */
function mayHaveMissed(facts: GroupFacts, record: MasterRecord, named: readonly NamedAddress[]): boolean {
  const recorded = facts.members.find(({ pod }) => pod.uid === record.uid);
  if (recorded === undefined) return false;
  const answer = ownRedis(recorded);
  // Only B can prove its promotion. No sentinel that answers watches it, so it gets its down-after here.
  const isAwaited = missedAnswer(recorded.redis, facts.settings.downAfterMs);
  const isFormer = (redis: RedisUp): boolean =>
    isAwaited ? !hasReplid(redis, record.replid) : answer?.role === "master" && answer.replid2 === redis.replid;
  return redisUp(facts).some(
    ({ member, redis }) =>
      redis.role === "master" && isFormer(redis) && named.some(({ address }) => memberAt(facts, address) === member),
  );
}

function confirm(facts: GroupFacts, { address, epoch }: NamedAddress): FoundMaster {
  const member = memberAt(facts, address);
  const up = redisUp(facts).find((one) => one.member === member);
  if (member !== undefined && up !== undefined && up.redis.role === "master" && !up.redis.loading) {
    return { kind: "confirmed", member, redis: up.redis, address, epoch };
  }
  return { kind: "named", member, address, epoch };
}

/**
 * Returns the master with the highest epoch (sentinel.c, sentinelProcessHelloMessage: the higher config-epoch wins).
 * Within one epoch a confirmed address wins, then the address that most sentinels name.
 */
export function findMaster(facts: GroupFacts): FoundMaster {
  const named = mastersNamed(facts);
  if (named.length === 0 || keepsMasterless(facts.masterService?.restoration)) return { kind: "none" };
  const epoch = Math.max(...named.map((one) => one.epoch));
  const top = named.filter((one) => one.epoch === epoch);
  const count = (one: NamedAddress): number => top.filter((other) => sameAddress(other.address, one.address)).length;
  const ranked = [...top].sort((a, b) => count(b) - count(a)).map((one) => confirm(facts, one));
  return ranked.find((found) => found.kind === "confirmed") ?? ranked[0] ?? { kind: "none" };
}

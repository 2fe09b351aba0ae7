/**
 * Finds the master: the address that the highest epoch names, confirmed only if the server there reports the role of a
 * master. Pure.
 */
import type { Address, GroupFacts, MasterRecord, MemberFact, RedisUp } from "../../model/facts.ts";
import { lastAnswer, majority, memberAt, missedAnswer, monitoring, ownRedis, redisUp, sameAddress } from "../../model/members.ts";

/**
 * confirmed: a sentinel or the master record names an address, and the server there reports the role of a master.
 * named: the server at that address does not answer, reports another role or is loading.
 * none: no sentinel or record names a master.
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

/** An address that a sentinel or the record names as the master's, and the epoch of that answer. */
interface NamedAddress {
  readonly address: Address;
  readonly epoch: number;
}

/**
 * The addresses that the sentinels or the master record name as master. The record counts only if fewer than a majority
 * of the sentinels watch the group, or if the sentinels missed the promotion of the recorded server. In other cases the
 * record's epoch must not win, because SENTINEL MONITOR may have reset the sentinels' epoch to 0.
 */
function mastersNamed(facts: GroupFacts): NamedAddress[] {
  const named: NamedAddress[] = monitoring(facts).map(({ master }) => ({ address: master.address, epoch: master.configEpoch }));
  const record = facts.masterService?.record;
  if (record !== undefined && record.ip !== "" && (named.length < majority(facts) || wasPromotedFrom(facts, record, named))) {
    const member = facts.members.find(({ pod }) => pod.uid === record.uid);
    named.push({ address: { ip: record.ip, port: member?.pod.port ?? facts.settings.port }, epoch: record.epoch });
  }
  return named;
}

/**
 * Whether the sentinels missed a promotion: the recorded server is master now, but they still name the master that it
 * used to follow. This happens if only a silent sentinel knows of the promotion. The Service already sends writes to
 * the recorded server.
 */
function wasPromotedFrom(facts: GroupFacts, record: MasterRecord, named: readonly NamedAddress[]): boolean {
  const masters = redisUp(facts).filter(({ redis }) => redis.role === "master");
  const recorded = facts.members.find(({ pod }) => pod.uid === record.uid);
  const answer = recorded && (missedAnswer(recorded.redis) ? lastAnswer(recorded) : ownRedis(recorded));
  const former = answer?.role === "master" ? masters.find(({ redis }) => redis.replid === answer.replid2) : undefined;
  return former !== undefined && named.some(({ address }) => memberAt(facts, address) === former.member);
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
  if (named.length === 0) return { kind: "none" };
  const epoch = Math.max(...named.map((one) => one.epoch));
  const top = named.filter((one) => one.epoch === epoch);
  const count = (one: NamedAddress): number => top.filter((other) => sameAddress(other.address, one.address)).length;
  const ranked = [...top].sort((a, b) => count(b) - count(a)).map((one) => confirm(facts, one));
  return ranked.find((found) => found.kind === "confirmed") ?? ranked[0] ?? { kind: "none" };
}

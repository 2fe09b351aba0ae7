/** Says which two servers an adoption or a release is about. Pure. */
import type { GroupFacts, OutsiderFact, RedisUp } from "../../../model/facts.ts";
import { type RedisMember, redisUp, sameAddress } from "../../../model/members.ts";
import type { ComparedServer } from "../../../model/plan.ts";

/** The pod of the group that takes over in an adoption: the oldest one that answers. */
export const adopter = (facts: GroupFacts): RedisMember | undefined =>
  redisUp(facts)
    .filter(({ member, redis }) => !redis.loading && !member.pod.terminating && !member.pod.orphan)
    .sort((a, b) => a.member.pod.createdAt - b.member.pod.createdAt || (a.member.pod.name < b.member.pod.name ? -1 : 1))[0];

/** The plain pod that takes over in a release: the oldest one that stays. */
export const heir = ({ outsiders }: GroupFacts): OutsiderFact | undefined =>
  outsiders.filter(({ terminating }) => !terminating).sort((a, b) => a.createdAt - b.createdAt)[0];

export const comparedMember = ({ member: { pod }, redis }: RedisMember): ComparedServer => ({
  name: pod.name,
  uid: pod.uid,
  address: { ip: pod.ip ?? "", port: pod.port },
  redis,
});

export const comparedOutsider = ({ pod, uid, address }: OutsiderFact, redis: RedisUp): ComparedServer => ({
  name: pod,
  uid,
  address,
  redis,
});

export interface CopyPair {
  readonly from: ComparedServer;
  readonly to: ComparedServer;
  readonly isRelease: boolean;
}

/** The server that is to take over and the one that it replicates from, if one of the two runs without redis-ha. */
export function copyPair(facts: GroupFacts): CopyPair | undefined {
  const member = adopter(facts);
  if (member !== undefined) {
    const source = facts.outsiders.find(({ address }) => sameAddress(member.redis.master, address));
    if (source?.redis.state !== "up") return undefined;
    return { from: comparedOutsider(source, source.redis), to: comparedMember(member), isRelease: false };
  }
  const plain = heir(facts);
  if (plain?.redis.state !== "up") return undefined;
  const to = comparedOutsider(plain, plain.redis);
  const masters = redisUp(facts).filter(({ redis }) => redis.role === "master");
  const from = masters.map(comparedMember).find(({ address }) => sameAddress(to.redis.master, address));
  return from && { from, to, isRelease: true };
}

/**
 * Decides whether the master that the sentinels name may be replaced (docs/architecture.md, "The master's process
 * dies"). It may be replaced if its process has ended, if a majority of the sentinels reports it as down, or if it has
 * handed over. A timeout that only redis-ha sees is not enough. The functions are pure.
 */
import { PLAYER } from "../../../model/archive/archiver.ts";
import type { Address, GroupFacts, MemberFact } from "../../../model/facts.ts";
import {
  addressOf,
  hasResigned,
  majority,
  monitoring,
  nameOf,
  ownRedis,
  type RedisMember,
  redisUp,
  sameAddress,
} from "../../../model/members.ts";
import { ANNOTATION, PLACEHOLDER } from "../../../model/names.ts";
import { short } from "../../../model/text/short.ts";

/** A client chooses the host of REPLICAOF. */
const MAX_HOST_LENGTH = 100;

/**
 * Returns a text that says why another server may replace the master at `address`, or undefined without proof.
 * @param member the pod at that address, if there is one
 * @param begun servers whose promotion has begun but is not finished, see begunPromotions
 */
export function reasonToReplace(
  facts: GroupFacts,
  member: MemberFact | undefined,
  address: Address,
  begun: readonly RedisMember[],
): string | undefined {
  return proofOfDeath(facts, member, address, begun) ?? detectedBySentinels(facts, member, address) ?? handedOver(member, begun);
}

/**
 * Returns a text with the proof that the master's process is dead, or undefined without proof. Strong evidence, such as
 * a restarted process, is enough by itself. Weak evidence, such as a refused connection or a missing pod, needs a
 * second sign: a replica has lost its link or was promoted.
 * @param begun servers whose promotion has begun but is not finished, see begunPromotions
 */
function proofOfDeath(
  facts: GroupFacts,
  dead: MemberFact | undefined,
  address: { ip: string; port: number },
  begun: readonly RedisMember[],
): string | undefined {
  const followers = redisUp(facts).filter(({ redis }) => redis.role === "replica" && sameAddress(redis.master, address));
  const lost = followers.find(({ redis }) => !redis.linkUp)?.member.pod.name;
  // An unfinished promotion is also a sign, because redis-ha had proof when it began that promotion.
  const promoted = begun[0]?.member.pod.name;
  const secondSign =
    lost !== undefined
      ? `replica ${lost} lost its link`
      : promoted !== undefined
        ? `${promoted} was promoted already`
        : undefined;
  if (dead === undefined) {
    const alive = followers.some(({ redis }) => redis.linkUp);
    return secondSign === undefined || alive ? undefined : `its pod is gone, and ${secondSign}`;
  }
  const { redis, pod } = dead;
  const own = ownRedis(dead);
  if (own !== undefined) {
    if (hasResigned(own)) return promoted === undefined ? undefined : `it has stepped down, and ${promoted} was promoted already`;
    const waitsForMaster = own.master?.port === PLACEHOLDER.port || !isFollowingMember(facts, own.master);
    return own.role === "replica" && !own.linkUp && waitsForMaster
      ? (followsStranger(facts, dead) ?? "its process restarted and waits for a master")
      : undefined;
  }
  if (pod.containerEnded && redis?.state !== "timeout") return "the kubelet reports that its container ended";
  if (secondSign === undefined) return undefined;
  if (redis?.state === "refused") return `connections to it are refused, and ${secondSign}`;
  if (pod.containerEnded) return `the kubelet reports that its container ended, and ${secondSign}`;
  if (pod.ended && redis?.state !== "timeout") return `its pod has ended, and ${secondSign}`;
  return undefined;
}

/**
 * Treats the master as dead if enough sentinels report it as down (s_down). This is up to 2 s faster than waiting for
 * Sentinel's election.
 */
function detectedBySentinels(facts: GroupFacts, member: MemberFact | undefined, address: Address): string | undefined {
  // If redis-ha can reach the master, the sentinels' network may be at fault. Leave the decision to Sentinel.
  // A master that has resigned has found itself cut off, so the sentinels are right.
  const own = member && ownRedis(member);
  if (own !== undefined && !hasResigned(own)) return undefined;
  const watching = monitoring(facts).filter(({ master }) => sameAddress(master.address, address));
  const down = watching.filter(({ master }) => master.flags.includes("s_down"));
  // The default quorum of a sentinel without peers is only there to keep it from an election of its own.
  const quorums = watching.map(({ master }) => (master.sentinels.length === 0 ? (facts.settings.quorum ?? 0) : master.quorum));
  const needed = Math.max(majority(facts), ...quorums);
  return down.length >= needed ? `${down.length} sentinels report it as down` : undefined;
}

/** Returns the cause if the server follows one outside the group. A restarted server follows an address of its own pod instead. */
export function followsStranger(facts: GroupFacts, member: MemberFact | undefined): string | undefined {
  const master = member && ownRedis(member)?.master;
  if (master === undefined || isFollowingMember(facts, master)) return undefined;
  const known = [{ ip: PLACEHOLDER.host, port: PLACEHOLDER.port }, PLAYER, ...facts.outsiders.map(({ address }) => address)];
  if (known.some((address) => sameAddress(master, address))) return undefined;
  return (
    `REPLICAOF has made it a replica of ${short(master.ip, MAX_HOST_LENGTH)}:${master.port}, which is not in the group. ` +
    `The group undoes that command. To import another Redis, start a new group with ${ANNOTATION.from} (docs/archive.md)`
  );
}

function isFollowingMember(facts: GroupFacts, master: { ip: string; port: number } | undefined): boolean {
  return master !== undefined && facts.members.some(({ pod }) => pod.ip === master.ip);
}

/**
 * Detects an interrupted hand-over: the old master already follows a promoted server, but the sentinels still name the
 * old master. Returns the reason for messages, or undefined if the old master follows no promoted server.
 */
function handedOver(old: MemberFact | undefined, begun: readonly RedisMember[]): string | undefined {
  const redis = old && ownRedis(old);
  if (redis?.role !== "replica" || !redis.linkUp) return undefined;
  const successor = begun.find(({ member }) => sameAddress(addressOf(member), redis.master));
  return successor === undefined
    ? undefined
    : `it follows ${nameOf(successor.member)}, which was promoted but is not yet named by the sentinels`;
}

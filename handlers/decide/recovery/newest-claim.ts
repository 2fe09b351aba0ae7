/** Keeps an old claim of a pool from winning over a newer one (docs/design/data.md). Pure. */

import { ADVICE } from "../../../model/advice/catalogue.ts";
import type { GroupFacts, PoolFact } from "../../../model/facts.ts";
import { ifRead } from "../../../model/lookup.ts";
import { hasNeverReplicated, type RedisMember } from "../../../model/members.ts";
import { isSibling } from "../../../model/volumes/pool.ts";
import { isRepaired } from "../data/files.ts";
import { toChoose, toPreview } from "../promotion/choice.ts";
import { passedOverForRepair } from "./damaged-files.ts";

export const knownPool = ({ pool }: GroupFacts): PoolFact | undefined => ifRead(pool);

/** The existing claim with the newest data. The pool may not have seen the last change of master yet. */
export function newestClaim(facts: GroupFacts): string | undefined {
  const { current = [] } = knownPool(facts) ?? {};
  return current.find((claim) => claim === facts.masterService?.record?.volume) ?? current[0];
}

/** Says why none of these servers may become master yet. */
export function awaitedClaim(facts: GroupFacts, up: readonly RedisMember[]): string | undefined {
  const runsOn = (claim: string | undefined): boolean => up.some(({ member }) => member.pod.volume === claim);
  if (facts.pool === "unread") return "redis-ha reads the PVCs of the group";
  const claim = newestClaim(facts);
  // A pod without a claim belongs to a roll-out to or from an emptyDir, which the pool knows nothing about.
  if (claim === undefined || runsOn(claim) || runsOn(undefined)) return undefined;
  if (passedOverForRepair(facts).some(({ volume }) => volume === claim)) return undefined;
  const help = facts.members.some(({ pod }) => pod.volume === claim)
    ? "Let its pod start"
    : ADVICE.freePodForClaim(facts.group.namespace).text;
  return `the PVC ${claim} has the newest data, and no server of the group runs on it. ${help}. ${toPreview(facts)}. To give up that data: ${toChoose(facts)}`;
}

/** Leaves out the servers that have only loaded a claim which a master had left behind. They may have keys that it deleted. */
export function withoutOldClaims(facts: GroupFacts, servers: readonly RedisMember[]): readonly RedisMember[] {
  const { current = [] } = knownPool(facts) ?? {};
  const newer = [...current, facts.masterService?.record?.volume, undefined];
  const isOld = ({ member, redis }: RedisMember): boolean => !newer.includes(member.pod.volume) && hasNeverReplicated(redis);
  return current.length === 0 ? servers : servers.filter((one) => !isOld(one) || isRepaired(one));
}

/** Whether a pod without redis-ha runs on a claim with the newest data. */
export function plainPodIsCurrent(facts: GroupFacts): boolean {
  const pool = knownPool(facts);
  return pool?.hasPlainPod === true && pool.current.includes(pool.original);
}

/** Whether the server has only what an earlier group left on a sibling, and a plain pod has gone on from there. */
export const isLeftOver = (facts: GroupFacts, { member, redis }: RedisMember): boolean =>
  plainPodIsCurrent(facts) && isSibling(member.pod.volume) && redis.role === "replica";

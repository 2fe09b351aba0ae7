/** Decides what a failover does when too few sentinels can vote (docs/design/failover.md). Pure. */

import { ADVICE } from "../../../model/advice/catalogue.ts";
import type { Address, GroupFacts, MemberFact } from "../../../model/facts.ts";
import {
  livingSentinels,
  lostForMs,
  majority,
  memberAt,
  type RedisMember,
  redisUp,
  sentinelsThatRan,
  votingSentinels,
} from "../../../model/members.ts";
import { REASON, type Reason } from "../../../model/reasons.ts";
import { FAILOVER } from "../../../model/timing.ts";
import type { Context, Step } from "../policy.ts";
import { toChoose, toPreview } from "../promotion/choice.ts";
import { minReplicasOf } from "../rules/min-replicas.ts";

/** Until then a sentinel may only be late or starting, and advice to delete its pod by force would do harm. */
export const hasWaitedForVoters = ({ facts, memory }: Context): boolean =>
  lostForMs(facts, memory.lostAt) >= FAILOVER.missingVotersMs;

/**
 * The votes that promote `best`: usually a majority. Sentinels forget deleted pods only while there is a master, so
 * after a scale-down that majority may no longer exist. Then nobody else can win an election, and the votes of all
 * remaining sentinels are enough.
 */
export function votesNeeded(context: Context, lost: Address, best: RedisMember): number {
  const { facts } = context;
  const voting = votingSentinels(facts, lost).map(({ member }) => member);
  const remaining = livingSentinels(facts).filter((member) => sentinelsThatRan(facts).includes(member));
  const mayDeletedPodRun = facts.members.some(({ pod, redis }) => pod.orphan && redis?.state !== "refused");
  const areOthersGone = remaining.every((member) => voting.includes(member)) && !mayDeletedPodRun;
  const mayDoWithout = areOthersGone && hasWaitedForVoters(context) && volumeAheadOf(context, best) === undefined;
  return mayDoWithout ? Math.min(voting.length, majority(facts)) : majority(facts);
}

/** The last master's PVC, if a scale-down has left it without a pod, and `best` is not known to have caught up with it. */
function volumeAheadOf({ facts, memory }: Context, best: RedisMember): string | undefined {
  const hasCaughtUp = best.redis.offset >= (memory.master?.offset ?? Number.POSITIVE_INFINITY);
  const isLeftBehind = facts.scale?.unstarted !== undefined && best.redis.saves;
  return isLeftBehind && !hasCaughtUp ? facts.masterService?.record?.volume : undefined;
}

/**
 * Reports that too few sentinels can vote. A vote request would only raise the epoch and delay the sentinels' own
 * election, so none is sent. Meanwhile the policy `sentinels` makes new sentinels monitor the master, which lets them
 * vote.
 */
export function tooFewVoters(context: Context, problem: string, lost: Address, best: RedisMember, needed: number): Step {
  const { facts } = context;
  const lack = `${problem}. A failover needs the votes of ${needed} sentinels, and only ${votingSentinels(facts, lost).length} can vote`;
  if (!hasWaitedForVoters(context)) return masterless(REASON.WaitingForSentinel, `${lack}. redis-ha waits for the others`);
  const volume = volumeAheadOf(context, best);
  const sentences = [
    lack,
    volume === undefined
      ? "Start the missing sentinels"
      : `PVC ${volume} may have newer writes. To keep them, scale to 0, and then to the former size`,
    ...waysToMaster(facts, lost, best),
  ];
  return masterless(REASON.FailoverImpossible, sentences.join(". "));
}

const masterless = (reason: Reason, message: string): Step => ({
  actions: [],
  notices: [{ reason, message }],
  state: "masterless",
});

function waysToMaster(facts: GroupFacts, lost: Address, best: RedisMember): string[] {
  const master = memberAt(facts, lost);
  const isAwaited = (member: MemberFact): boolean => member === master || sentinelsThatRan(facts).includes(member);
  const silent = facts.members
    .filter((member) => isAwaited(member) && !member.pod.orphan && (member.sentinel ?? member.redis)?.state === "timeout")
    .map(({ pod }) => pod.name);
  const { name } = best.member.pod;
  const promotion = `${toPreview(facts, name)}. To give up the writes that ${name} lacks: ${toChoose(facts, name)}`;
  const deletions = silent.map((pod) => ADVICE.forceDeletePod(facts.group.namespace, pod).text);
  // A master that is only cut off may still take writes, so a promotion could make a second one.
  const mayMasterRun = master !== undefined && silent.includes(master.pod.name);
  // Silent pods count for min-replicas-to-write until they are deleted.
  const wouldTakeWrites = silent.length === 0 || redisUp(facts).length > minReplicasOf(best.redis);
  if (wouldTakeWrites && !mayMasterRun) return [...deletions, promotion];
  // The votes may still be missing after the deletions, for example if the new pods cannot start.
  return [
    ...deletions,
    `Only after that, and if the group has no master ${FAILOVER.afterDeletionMs / 1000} s later, choose one`,
    promotion,
  ];
}

/** Measures whether the pods that are not ready or not in sync still get on. Pure. */

import type { GroupFacts, MemberFact, RedisUp } from "../../../model/facts.ts";
import { memberAt, ownRedis, sameAddress } from "../../../model/members.ts";
import type { Memory } from "../../../model/memory.ts";
import { hasCaughtUp, type RecentOffsets } from "../../../model/servers/caught-up.ts";
import { dataState, withFirstRewrite } from "../../../model/servers/data-state.ts";
import type { Obstacle, PodProgress } from "../../../model/status/causes.ts";
import { CAUSES, LAG } from "../../../model/timing.ts";

/** The server that a replica copies from: a member, or a plain Redis in an adoption. */
export interface CopySource {
  readonly pod: string;
  readonly redis: RedisUp;
}

export function copySourceOf(facts: GroupFacts, { master }: RedisUp): CopySource | undefined {
  if (master === undefined) return undefined;
  const member = memberAt(facts, master);
  const outsider = facts.outsiders.find(({ address }) => sameAddress(address, master));
  const [pod, redis] = outsider === undefined ? [member?.pod.name, member && ownRedis(member)] : [outsider.pod, outsider.redis];
  return pod !== undefined && redis?.state === "up" ? { pod, redis } : undefined;
}

/** The pod's obstacle, unless it is only an effect: a probe such as PING fails on a replica that has no data yet. */
export function obstacleOf(member: MemberFact): Obstacle | undefined {
  const redis = ownRedis(member);
  const lacksData = redis !== undefined && (redis.loading || (redis.role === "replica" && !redis.linkUp));
  return lacksData && member.pod.obstacle?.reason === "ContainersNotReady" ? undefined : member.pod.obstacle;
}

/** Whether the pod has nothing left to do. Without a master, a replica that answers can only wait. */
function isSettled(facts: GroupFacts, member: MemberFact, hasMaster: boolean, offsets: RecentOffsets | undefined): boolean {
  const { pod, sentinel } = member;
  if (pod.ended || pod.orphan) return true;
  if (pod.terminating || obstacleOf(member) !== undefined || (pod.hasSentinel && sentinel?.state !== "up")) return false;
  if (!pod.hasRedis) return true;
  const redis = ownRedis(member);
  if (redis === undefined || redis.loading || dataState(redis) === "in-memory") return false;
  if (redis.role === "master") return true;
  const source = copySourceOf(facts, redis);
  if (source?.redis.role !== "master") return !hasMaster;
  const withinMs = pod.inSync === true ? LAG.shortMs : LAG.caughtUpMs;
  return redis.linkUp && hasCaughtUp(offsets, redis, source.redis, withinMs) === true;
}

/** How many full copies the source has begun since this pod began to copy. */
export const copiesBegun = ({ source }: PodProgress, { redis }: CopySource): number =>
  redis.fullSyncs - (source?.fullSyncs ?? redis.fullSyncs);

/** The steps of a pod's start and end, each as 0 or 1. */
function steps({ pod, redis, sentinel }: MemberFact): Record<string, number> {
  return {
    scheduled: Number(pod.node !== undefined),
    addressed: Number(pod.ip !== undefined),
    started: Number(pod.started),
    answers: Number(redis?.state === "up"),
    watches: Number(sentinel?.state === "up"),
    terminating: Number(pod.terminating),
  };
}

/** The measures of a load, of a copy and of the first append-only file. Each rises while the work goes on. */
function work(redis: RedisUp, source: RedisUp | undefined): Record<string, number> {
  const { usage, loading, syncing, linkUp, offset } = redis;
  const { received = 0, loaded = 0, saved = 0 } = usage?.done ?? {};
  // A rewrite can wait for a snapshot, which has the same counter.
  if (dataState(redis) === "in-memory") return { [redis.rewrite?.isRunning === true ? "rewritten" : "savedBefore"]: saved };
  return {
    ...(loading ? { [syncing ? "loadedCopy" : "loadedFile"]: loaded } : {}),
    ...(syncing ? { received } : {}),
    ...(source === undefined ? {} : linkUp ? { lead: offset - source.offset } : { saved: source.usage?.done.saved ?? 0 }),
  };
}

function advance(facts: GroupFacts, before: PodProgress | undefined, own: Record<string, number>, redis?: RedisUp): PodProgress {
  const from = redis && copySourceOf(facts, redis);
  const isNewSource = from !== undefined && from.redis.runId !== before?.source?.runId;
  const source = isNewSource ? { runId: from.redis.runId, fullSyncs: from.redis.fullSyncs } : before?.source;
  // Each replica needs one copy. More are repeats, and no progress even if growing data makes each of them longer.
  const repeats =
    from !== undefined && before !== undefined && !isNewSource && copiesBegun(before, from) > facts.members.length + 1;
  const now = { ...own, ...(redis === undefined || repeats ? {} : work(redis, from?.redis)) };
  const best = isNewSource ? {} : (before?.best ?? {});
  const risen = Object.entries(now).filter(([name, value]) => value > (best[name] ?? Number.NEGATIVE_INFINITY));
  return {
    best: { ...best, ...Object.fromEntries(risen) },
    at: before === undefined || risen.length > 0 ? facts.at : before.at,
    isInFork: redis !== undefined && writesFirstFile(redis),
    source,
  };
}

const writesFirstFile = ({ rewrite }: RedisUp): boolean => rewrite?.isFirst === true && rewrite.isRunning && !rewrite.lastFailed;

/** When work that makes no further progress counts as stalled. */
export const stallsAt = ({ at, isInFork }: Pick<PodProgress, "at" | "isInFork">): number =>
  at + (isInFork === true ? CAUSES.forkStallMs : CAUSES.stallMs);

/** Returns the progress of each pod that is not settled, and of each plain Redis that copies from the group, by UID. */
export function podProgressOf(
  facts: GroupFacts,
  hasMaster: boolean,
  { progress: before, offsets }: Memory,
): Map<string, PodProgress> {
  const now = new Map<string, PodProgress>();
  for (const member of facts.members) {
    const { uid } = member.pod;
    if (!isSettled(facts, member, hasMaster, offsets))
      now.set(uid, advance(facts, before?.get(uid), steps(member), ownRedis(member)));
  }
  // The way back waits for every rewrite of the plain Redis (last-pod.ts).
  for (const { uid, redis } of facts.outsiders)
    if (redis.state === "up" && redis.role === "replica")
      now.set(uid, advance(facts, before?.get(uid), {}, withFirstRewrite(redis, undefined, false)));
  return now;
}

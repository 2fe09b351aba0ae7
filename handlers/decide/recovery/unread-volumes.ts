/** Lets a group that was stopped read all its volumes before a master overwrites them. Any of them may have data that was put back. */
import type { GroupFacts, MemberFact } from "../../../model/facts.ts";
import { couldChooseForMs, lostForMs, ownRedis, redisMembers, redisUp } from "../../../model/members.ts";
import type { Notice } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { listed } from "../../../model/text/short.ts";
import { BOOTSTRAP, RECOVERY } from "../../../model/timing.ts";
import { isInline } from "../../../model/volumes/pool.ts";
import { type Context, halted, type Step, waiting } from "../policy.ts";
import { toChoose, toPreview } from "../promotion/choice.ts";
import { knownPool } from "./newest-claim.ts";
import { hasFilesPutBack, joinedAt, wasStopped } from "./put-back.ts";
import { readyWhileWaiting, withReadyPods } from "./ready-while-waiting.ts";
import { haveAllRestarted } from "./replaced-claims.ts";

const volumesOf = (members: readonly MemberFact[]): string[] => members.flatMap(({ pod }) => pod.volume ?? []);

/** Of a pool, only the original counts: the manifest names it, and a spare sibling gets no pod. */
function volumesWithoutPod(facts: GroupFacts): string[] {
  const pool = knownPool(facts);
  const volumes = pool === undefined ? (facts.claims ?? []).map(({ name }) => name) : [pool.original];
  const mounted = volumesOf(redisMembers(facts));
  return volumes.filter((volume) => !mounted.includes(volume) && !isInline(volume));
}

/** Whether the pod's PVC gets its volume only when the pod finds a node. Nobody can have put data there. */
export const lacksVolume = ({ claims = [] }: GroupFacts, { pod }: MemberFact): boolean =>
  pod.node === undefined &&
  claims.some(({ name, isUnbound, hasDataSource }) => name === pod.volume && isUnbound && !hasDataSource);

/** Whether a new pod is on its way to the first answer of its server. */
function isStarting(facts: GroupFacts, member: MemberFact): boolean {
  const { volume, createdAt, nodeLost, terminating, orphan, containerEnded, restarts } = member.pod;
  if (volume === undefined || createdAt <= joinedAt(facts, volume) || ownRedis(member)?.report !== undefined) return false;
  const isNewAndPending = lacksVolume(facts, member) && facts.wallTime - createdAt > BOOTSTRAP.nextPodMs;
  const hasFailed = containerEnded || restarts > 0 || nodeLost !== undefined;
  return !isNewAndPending && !hasFailed && !terminating && !orphan;
}

function wantsMorePods({ scale, members }: GroupFacts, waitedMs: number): boolean {
  const workloads = scale?.workloads ?? [];
  if (workloads.length === 0) return waitedMs < BOOTSTRAP.nextPodMs;
  return workloads.reduce((sum, { replicas }) => sum + replicas, 0) > members.length;
}

function volumesToCome({ facts, memory }: Context): string[] {
  const members = redisMembers(facts);
  // A first start needs no majority of the sentinels.
  const waitedMs = memory.ableToChoose ? couldChooseForMs(facts, memory) : lostForMs(facts, memory.lostAt);
  const withoutNewPodMs = Math.min(waitedMs, ...members.map(({ pod }) => facts.wallTime - pod.createdAt));
  if (!wasStopped(facts) || waitedMs >= facts.settings.recoveryWaitMs || withoutNewPodMs >= RECOVERY.podStartMs) return [];
  const starting = members.filter((member) => isStarting(facts, member));
  // A StatefulSet creates no pod after one that is stuck.
  const isNextDue = members.length === redisUp(facts).length && wantsMorePods(facts, waitedMs);
  return [...volumesOf(starting), ...(isNextDue ? volumesWithoutPod(facts) : [])];
}

/** The first answer of a server shows whether its files were put back. Only then does the group wait for all loads. */
export function awaitUnreadVolumes(context: Context): Step | undefined {
  const { facts } = context;
  if (facts.claims === undefined || !haveAllRestarted(facts.members)) return undefined;
  const up = redisUp(facts);
  // Otherwise the keys that such a server has loaded so far would count as other data.
  const mayBePutBack = up.some((one) => hasFilesPutBack(facts, one));
  const loading = mayBePutBack ? up.filter(({ redis }) => redis.loading) : [];
  const awaited = [...volumesOf(loading.map(({ member }) => member)), ...volumesToCome(context)];
  if (awaited.length === 0) return undefined;
  const message = `redis-ha waits for a server on the PVC ${listed(awaited)} before it chooses a master, in case data was restored there`;
  return waiting(REASON.WaitingForPods, message, up.flatMap(readyWhileWaiting));
}

/** Names the volumes for which a stopped group has waited in vain, while their data can still be saved. */
export function passedOverVolumes(facts: GroupFacts): Notice[] {
  if (facts.claims === undefined || !wasStopped(facts) || !haveAllRestarted(facts.members)) return [];
  const unread = volumesOf(redisMembers(facts).filter((member) => isStarting(facts, member)));
  if (unread.length === 0) return [];
  const message =
    `no server has started on the PVC ${listed(unread)} in time, so the group starts without it, and a full sync will overwrite it. ` +
    "If you have restored data there, scale the workload to 0 at once, and start it when that pod can run";
  return [{ reason: REASON.SourcePassedOver, message }];
}

/** Keeps a question open while a volume cannot be read. Otherwise the restart of a pod would answer it. */
export function keepAsking(facts: GroupFacts): Step | undefined {
  const isAsking = facts.masterService?.halted?.startsWith(REASON.HaltedSourcesDiffer) === true;
  if (!isAsking || !haveAllRestarted(facts.members)) return undefined;
  const away = redisMembers(facts).filter(
    (member) => facts.claims === undefined || member.pod.terminating || ownRedis(member)?.loading !== false,
  );
  const unread = [...volumesOf(away), ...volumesWithoutPod(facts)];
  if (unread.length === 0) return undefined;
  const message =
    `nobody has chosen the data to start with, and the PVC ${listed(unread)} cannot be read now. Let a pod start on it. ` +
    `${toPreview(facts)}. To give up the data of all other pods: ${toChoose(facts)}`;
  return withReadyPods(halted(facts, REASON.HaltedSourcesDiffer, message), redisUp(facts));
}

/** Tells a state that passes by itself, as in a roll-out or a scaling, from one that needs a repair. Pure. */
import type { GroupFacts, MemberFact, PodFact } from "../../../model/facts.ts";
import { missedAnswer, sentinelsThatRan, voters } from "../../../model/members.ts";
import type { Memory } from "../../../model/memory.ts";
import { listed } from "../../../model/text/short.ts";
import { CAUSES, STATUS } from "../../../model/timing.ts";
import type { PodHealth } from "../../../model/workloads/survival.ts";
import { type Layout, works } from "./losses.ts";

export function podHealthOf(facts: GroupFacts, layout: Layout, { spread, progress }: Memory): PodHealth {
  const { at, lost = [] } = facts;
  const before = spread?.health;
  const pods = layout.pods.map(({ pod }) => `${pod.uid} ${pod.terminating}`).join();
  const changedAt = lastChangeOfPods(facts, pods, before);

  const down = layout.pods.filter((one) => !works(one) || one.pod.terminating).map(({ pod }) => pod);
  const downSince = new Map(down.map(({ uid }) => [uid, before?.downSince.get(uid) ?? at]));
  // A large copy takes long, so the time counts from the pod's last progress.
  const isBroken = ({ uid, nodeLost, terminating, graceMs }: PodFact): boolean => {
    const standsSince = Math.max(downSince.get(uid) ?? at, progress?.get(uid)?.at ?? Number.NEGATIVE_INFINITY);
    return nodeLost !== undefined || at - standsSince >= CAUSES.stallMs + (terminating ? graceMs : 0);
  };
  // A Deployment replaces a lost pod, and a StatefulSet does not.
  const neverReplaced = lost.map(({ pod }) => pod).filter(({ ofStatefulSet }) => ofStatefulSet);
  const broken = [...down.filter(isBroken), ...neverReplaced].map(({ name }) => name);

  const isRecent = at - changedAt < STATUS.settlingMs;
  const waitsFor = broken.length > 0 ? undefined : unfinishedChange(facts, down, isRecent);
  return { pods, changedAt, downSince, broken, waitsFor, isSettling: isRecent && broken.length === 0 };
}

/** When a pod last came, went or began to end. New handlers have seen no change, so they take the newest pod's creation. */
function lastChangeOfPods({ at, wallTime, members }: GroupFacts, pods: string, before: PodHealth | undefined): number {
  if (before !== undefined) return before.pods === pods ? before.changedAt : at;
  const lastCreation = members.reduce((last, { pod }) => Math.max(last, pod.createdAt), 0);
  return at - Math.max(0, wallTime - lastCreation);
}

/** Whether the pod runs as far as Kubernetes knows, and only an answer is missing. */
const isSilent = ({ pod, redis, sentinel }: MemberFact): boolean =>
  pod.started &&
  !pod.terminating &&
  pod.obstacle === undefined &&
  [redis, sentinel].some((server) => missedAnswer(server, Number.POSITIVE_INFINITY));

/** What a roll-out or a scaling still has to do, in words that can follow "wait for". */
function unfinishedChange(facts: GroupFacts, down: readonly PodFact[], isRecent: boolean): string | undefined {
  if (down.length > 0) {
    const names = listed(down.map(({ name }) => name));
    const silent = new Set(facts.members.filter(isSilent).map(({ pod }) => pod.uid));
    return down.every(({ uid }) => silent.has(uid)) ? `an answer of ${names}` : `the pods that start, end or catch up: ${names}`;
  }
  return isRecent && voters(facts) > Math.max(1, sentinelsThatRan(facts).length)
    ? "the next new pod, or after a scale-down for the sentinels to forget the removed pods"
    : undefined;
}

/** What the group waits for; undefined: it is calm, or it needs a repair. */
export function groupWaitsFor({ waitsFor, isSettling }: PodHealth): string | undefined {
  if (waitsFor !== undefined || !isSettling) return waitsFor;
  return "the group to settle after a change of its pods. If the problem remains, redis-ha then moves a pod or says what to do";
}

/** Tells a state that passes by itself, as in a roll-out or a scaling, from one that needs a repair. Pure. */
import type { GroupFacts, PodFact } from "../../../model/facts.ts";
import { sentinelMembers, voters } from "../../../model/members.ts";
import type { Memory } from "../../../model/memory.ts";
import { listed } from "../../../model/text/short.ts";
import { CAUSES, STATUS } from "../../../model/timing.ts";
import type { Unrest } from "../../../model/workloads/survival.ts";
import { type Layout, works } from "./losses.ts";

export function unrestOf(facts: GroupFacts, layout: Layout, { spread, progress }: Memory): Unrest {
  const { at, lost = [] } = facts;
  const before = spread?.unrest;
  const pods = layout.pods.map(({ pod }) => `${pod.uid} ${pod.terminating}`).join();
  const changedAt = before === undefined ? lastCreation(facts) : before.pods === pods ? before.changedAt : at;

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
  const step = broken.length > 0 ? undefined : awaitedStep(facts, down, isRecent);
  return { pods, changedAt, downSince, broken, step, isSettling: isRecent && broken.length === 0 };
}

/** New handlers have seen no change yet. */
const lastCreation = ({ at, wallTime, members }: GroupFacts): number =>
  at - Math.max(0, wallTime - members.reduce((last, { pod }) => Math.max(last, pod.createdAt), 0));

function awaitedStep(facts: GroupFacts, down: readonly PodFact[], isRecent: boolean): string | undefined {
  if (down.length > 0) return `the pods that start, end or catch up: ${listed(down.map(({ name }) => name))}`;
  return isRecent && voters(facts) > Math.max(1, sentinelMembers(facts).length)
    ? "the sentinels to forget the removed pods"
    : undefined;
}

/** What the group waits for; undefined: it is calm, or it needs a repair. */
export const awaitedIn = ({ step, isSettling }: Unrest): string | undefined =>
  step ?? (isSettling ? "the group to settle, because its pods have just changed" : undefined);

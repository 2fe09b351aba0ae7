/**
 * Remembers the volumes that a recovery waits for. A StatefulSet replaces a pod only after the former pod is gone. In
 * between, no pod has the volume, but the recovery must keep waiting for it. Pure.
 */
import type { GroupFacts, MemberFact } from "../../model/facts.ts";
import type { Memory } from "../../model/memory.ts";
import { RECOVERY } from "../../model/timing.ts";

/** Returns the volumes that a recovery has waited for, and whose pod has just ended or been removed. */
export function volumesBetweenPods({ at, members }: GroupFacts, { awaitedVolumes }: Memory): string[] {
  const hasPod = (volume: string): boolean => members.some(({ pod }) => pod.volume === volume && !pod.orphan && !pod.ended);
  return awaitedVolumes
    .filter(({ volume, seenAt }) => at - seenAt < RECOVERY.volumeWithoutPodMs && !hasPod(volume))
    .map(({ volume }) => volume);
}

/** Returns the memory for a round in which a recovery waits for these members. */
export function awaitVolumes(facts: GroupFacts, memory: Memory, missing: readonly MemberFact[]): Partial<Memory> {
  const between = volumesBetweenPods(facts, memory);
  const present = missing.flatMap(({ pod }) => (pod.volume === undefined ? [] : [{ volume: pod.volume, seenAt: facts.at }]));
  return { awaitedVolumes: [...memory.awaitedVolumes.filter(({ volume }) => between.includes(volume)), ...present] };
}

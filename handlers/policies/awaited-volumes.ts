/**
 * Remembers the volumes that a recovery waits for, so that the wait continues while a pod is being replaced. A
 * StatefulSet creates the new pod only after the old pod is gone, so for a moment no pod has the volume. Pure.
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

/** Returns a memory update that marks the volumes of the `missing` members as awaited. */
export function awaitVolumes(facts: GroupFacts, memory: Memory, missing: readonly MemberFact[]): Partial<Memory> {
  const between = volumesBetweenPods(facts, memory);
  const present = missing.flatMap(({ pod }) => (pod.volume === undefined ? [] : [{ volume: pod.volume, seenAt: facts.at }]));
  return { awaitedVolumes: [...memory.awaitedVolumes.filter(({ volume }) => between.includes(volume)), ...present] };
}

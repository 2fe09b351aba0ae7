/**
 * Finds the other groups in a namespace that might use a given Service as their master Service. A group can refer to
 * the Service by its default name or in a pod annotation. Pure.
 */
import type { Pod } from "../../../kube/types.ts";
import type { GroupId } from "../../../model/facts.ts";
import { ANNOTATION, LABEL, masterServiceName } from "../../../model/names.ts";

/** Another group of the namespace that may use the Service. */
export interface Rival {
  readonly cluster: string;
  /** the Service has the default name of that group's master Service */
  readonly byDefault: boolean;
}

/** @param pods the pods of all groups */
export function rivalsOf({ namespace, cluster }: GroupId, service: string, pods: Iterable<Pod>): Rival[] {
  const found = new Map<string, Rival>();
  for (const { metadata } of pods) {
    const other = metadata?.labels?.[LABEL.cluster];
    if (metadata?.namespace !== namespace || other === undefined || other === cluster) continue;
    const named = metadata?.annotations?.[ANNOTATION.masterService];
    const byDefault = masterServiceName(other) === service;
    if (byDefault || named === service) found.set(other, { cluster: other, byDefault });
  }
  return [...found.values()];
}

/** Builds the selector of a group's master Service, and checks whether the Service selects a given pod. Pure. */
import type { GroupId, PodFact, ServiceFact } from "./facts.ts";
import { LABEL } from "./names.ts";
import { listed } from "./short.ts";

type Labels = Readonly<Record<string, string>>;

/** The complete selector: it selects the pod of the group with this instance label. */
export const masterSelector = (cluster: string, instance: string): Record<string, string> => ({
  [LABEL.cluster]: cluster,
  [LABEL.instance]: instance,
});

/** Returns a merge patch that changes the selector `present` to the result of `masterSelector`. */
export function selectorPatch(
  cluster: string,
  instance: string,
  present: Readonly<Record<string, string>>,
): Record<string, string | null> {
  return { ...Object.fromEntries(Object.keys(present).map((key) => [key, null])), ...masterSelector(cluster, instance) };
}

/**
 * Describes how `selector` differs from the result of `masterSelector`. Returns undefined if they are equal. An
 * additional key counts as a difference, because Kubernetes selects only pods that have every label.
 */
export function selectorDifference(selector: Labels, cluster: string, instance: string): string | undefined {
  const isComplete = selector[LABEL.cluster] === cluster && selector[LABEL.instance] === instance;
  if (isComplete && Object.keys(selector).length === 2) return undefined;
  const wanted = masterSelector(cluster, instance);
  const present = Object.entries(selector);
  if (present.length === 0) return "no selector";
  const added = present.filter(([key, value]) => wanted[key] !== value).map(([key, value]) => `${key}=${value}`);
  const removed = Object.keys(wanted).filter((key) => !(key in selector));
  const differences = [...added, ...removed.map((key) => `no ${key}`)];
  if (differences.length === 0) return undefined;
  return listed(differences, MAX_SHOWN);
}

/** A message names at most this many differences. */
const MAX_SHOWN = 4;

/**
 * Returns a short text that says why the Service may not send clients to this pod. Returns undefined if the Service
 * selects exactly this pod and does not require it to be Ready.
 */
export function whyNotRouted(service: ServiceFact, { cluster }: GroupId, { instance }: PodFact): string | undefined {
  const difference = selectorDifference(service.selector, cluster, instance);
  if (difference !== undefined) return difference;
  // Without publishNotReadyAddresses, the Service sends no client to a new master until its pod is Ready.
  return service.publishNotReady === false ? "publishNotReadyAddresses: false" : undefined;
}

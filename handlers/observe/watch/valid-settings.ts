/**
 * Keeps invalid settings from taking effect (docs/design/kubernetes.md). The webhook cannot refuse an invalid annotation that is set on
 * a running pod. Pure.
 */
import type { PodFact } from "../../../model/facts.ts";
import type { Notice } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import type { GroupSettings } from "../../../model/settings/settings.ts";

/**
 * Gives a pod with invalid annotations its last valid settings.
 * @param before the previous results of this function for the group
 */
export function withLastValid(pod: PodFact, before: readonly PodFact[]): PodFact {
  const last = pod.settingsInvalid ? before.find(({ uid, settingsInvalid }) => uid === pod.uid && !settingsInvalid) : undefined;
  return last === undefined ? pod : { ...pod, settings: last.settings, settingsInvalid: false };
}

/**
 * Returns the pod that provides the group's settings. The candidates are the Redis pods that are not terminating, or
 * all pods if there is no such pod. Chooses the newest candidate with valid settings, or else the newest candidate.
 */
export function settingsPod(pods: readonly PodFact[]): PodFact | undefined {
  const redis = pods.filter(({ hasRedis, terminating }) => hasRedis && !terminating);
  const sorted = (redis.length > 0 ? redis : pods).toSorted((a, b) => b.createdAt - a.createdAt || (a.name < b.name ? -1 : 1));
  return sorted.find(({ settingsInvalid }) => !settingsInvalid) ?? sorted[0];
}

/**
 * While a pod's password is optional, the whole group is open and has that password, also if its newest Redis pod is a step
 * further. The sentinel of that pod needs the password from the handlers, and the group must not be exposed yet.
 */
export function withOptionalPassword(settings: GroupSettings, pods: readonly PodFact[]): GroupSettings {
  const open = pods.find((pod) => pod.settings.authOptional && !pod.ended);
  if (open === undefined) return settings;
  const { expose: _, ...unexposed } = settings;
  return { ...unexposed, auth: settings.auth.kind === "none" ? open.settings.auth : settings.auth, authOptional: true };
}

/** Returns a notice that halts the group if `settingsPod` chooses a pod with invalid settings, or else undefined. */
export function invalidSettingsNotice(pods: readonly PodFact[]): Notice | undefined {
  const pod = settingsPod(pods);
  if (!pod?.settingsInvalid) return undefined;
  return {
    reason: REASON.HaltedInvalidSettings,
    message: `no Redis pod has valid annotations, so redis-ha does not manage the group. Correct pod ${pod.name}: ${pod.settingErrors.join("; ")}`,
  };
}

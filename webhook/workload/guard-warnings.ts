/** Warns when a setting switches the guard off as a side effect (docs/guard.md). */

import { majorityOf } from "../../model/members.ts";
import { ANNOTATION, GUARD_PORT } from "../../model/names.ts";
import { hasGuard } from "../../model/servers/guard.ts";
import { formatDuration } from "../../model/settings/duration.ts";
import { type GroupSettings, minReplicasFor } from "../../model/settings/settings.ts";

/** The guards need a majority without the master's pod. */
const FEWEST_PODS = 3;

/**
 * Says nothing if the user has disabled the guard on purpose, or in a group of several workloads, whose size is not known.
 * @param pods how many pods the workload is meant to have
 */
export function guardWarnings(settings: GroupSettings, pods: number): string[] {
  const cause = settings.guard === "disabled" || settings.role !== "auto" ? undefined : causeOf(settings, pods);
  if (cause === undefined) return [];
  const wait = formatDuration(settings.downAfterMs);
  return [
    `${cause.key}: this switches the guard off, so a lost master is replaced after ${wait}, not about 1s`,
    `to keep the guard, ${cause.remedy}. To accept this, set ${ANNOTATION.guard}=disabled`,
  ];
}

function causeOf(settings: GroupSettings, pods: number): { readonly key: string; readonly remedy: string } | undefined {
  if (settings.sentinel !== "sidecar") return { key: ANNOTATION.sentinel, remedy: "remove that annotation" };
  if (settings.port === GUARD_PORT) return { key: ANNOTATION.port, remedy: "use another port" };
  if (!hasGuard(settings)) return { key: ANNOTATION.downAfter, remedy: `set ${ANNOTATION.guard}=enabled` };
  if (pods < FEWEST_PODS || canArm(settings, pods)) return undefined;
  const { quorum: _, ...withDefaultQuorum } = settings;
  const key = canArm(withDefaultQuorum, pods) ? ANNOTATION.quorum : ANNOTATION.minReplicasToWrite;
  return { key, remedy: "use the default" };
}

/** The condition of `peers` in docker/boot/guard-task: a pause of writes must be able to prevent two masters. */
function canArm(settings: GroupSettings, pods: number): boolean {
  const peers = pods - 1;
  const quorum = settings.quorum ?? majorityOf(pods);
  const replicas = minReplicasFor(pods, settings);
  return quorum >= 2 && quorum <= peers && replicas <= peers && peers - quorum < replicas;
}

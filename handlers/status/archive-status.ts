/** Computes what a group's status says about its archive and its restore. Pure. */

import type { GroupFacts, MemberFact } from "../../model/facts.ts";
import { shortLocation } from "../../model/settings/archive-settings.ts";
import type { ArchiveStatus, RestoreStatus } from "../../model/status/status.ts";

type Known = Pick<GroupFacts, "settings" | "members" | "masterService">;

/** Returns undefined for a group without an archive. */
export function archiveStatus({ settings, members }: Known): ArchiveStatus | undefined {
  if (settings.archive === undefined) return undefined;
  // While the recording moves to another pod, two archivers report.
  const reach = ({ archiver }: MemberFact): number => archiver?.archive?.restorableUntil ?? 0;
  const reporting = members.filter(({ archiver }) => archiver?.recording !== undefined).sort((a, b) => reach(b) - reach(a));
  const recorder = reporting.find(({ archiver }) => archiver?.recording?.stage !== "stopping");
  const { stage, progress, error } = recorder?.archiver?.recording ?? {};
  return {
    location: shortLocation(settings.archive),
    recorder: recorder?.pod.name,
    stage,
    progress,
    error,
    ...reporting[0]?.archiver?.archive,
  };
}

/** Returns undefined if the group was never restored. */
export function restoreStatus({ masterService, members, settings }: Known): RestoreStatus | undefined {
  if (masterService?.restoration === undefined) return undefined;
  const { id, step, source, time, pod, uid, since, message } = masterService.restoration;
  const replay = members.find((member) => member.pod.uid === uid)?.archiver?.replay;
  const { progress, last, error } = replay?.id === id ? replay : {};
  const from = source === "file" ? undefined : settings[source];
  return {
    id,
    step,
    phase: masterService.restoration.step === "playing" ? masterService.restoration.phase : undefined,
    source,
    location: from && shortLocation(from),
    time,
    pod,
    since,
    message,
    progress,
    lastWriteAt: last?.at,
    error,
  };
}

/** This check of `redis-ha doctor` reports how far each archive reaches, and restores that run. Pure. */

import { ADVICE } from "../../model/advice/catalogue.ts";
import { isBehind, isRunning, keepsMasterless } from "../../model/archive/states.ts";
import { REASON } from "../../model/reasons.ts";
import { archiveText, restoreText } from "../status/archive-words.ts";
import type { PrintedGroup } from "../status/printed.ts";
import { type Check, type Finding, finding } from "./findings.ts";
import { awaitedBy, whileWaiting } from "./passing.ts";

const OF_ARCHIVES: ReadonlySet<string> = new Set([
  REASON.ArchiveNoReplica,
  REASON.ArchiveFailing,
  REASON.ArchiveShared,
  REASON.ArchiveWarning,
  REASON.ArchiveUnreachable,
]);
const RUNBOOK = ADVICE.readArchiveRunbook();

export const archives: Check = ({ groups }) =>
  groups.flatMap((group) => {
    const { namespace, cluster, archive, restore, notices, seenAt, intended } = group;
    if (intended?.condition === "left" || intended?.condition === "stopped") return [];
    const name = `${namespace}/${cluster}`;
    const found: Finding[] = notices
      .filter(({ reason }) => OF_ARCHIVES.has(reason))
      .map(({ reason, message }) => finding("warning", "archive", `${name}: ${reason}: ${message}`, RUNBOOK));
    // A new recorder does not know at once how far the archive reaches.
    const awaited =
      found.length === 0 && archive?.restorableUntil === undefined && archive?.error === undefined ? awaitedBy(group) : undefined;
    if (restore !== undefined && isRunning(restore))
      found.push(finding("hint", "archive", `${name}: ${restoreText(restore, seenAt)}`, ADVICE.watchStatus(name)));
    if (archive !== undefined && !keepsMasterless(restore) && isBehind(archive, seenAt))
      found.push(
        ...whileWaiting(awaited, [
          finding("warning", "archive", `${name}: new writes are not restorable: ${archiveText(archive, seenAt)}`, RUNBOOK),
        ]),
      );
    return found;
  });

/** A line for each archive that is up to date. These are no findings. */
export const archiveLines = (groups: readonly PrintedGroup[]): string[] =>
  groups.flatMap(({ namespace, cluster, archive, seenAt }) =>
    archive === undefined || isBehind(archive, seenAt)
      ? []
      : `archive of ${namespace}/${cluster}: ${archiveText(archive, seenAt)}`,
  );

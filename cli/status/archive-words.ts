/** A group's archive and its restore in words. Pure. */
import type { Phase } from "../../model/archive/restore.ts";
import type { ArchiveStatus, RestoreStatus } from "../../model/status/status.ts";
import { progressText } from "../archive/output.ts";
import { iso, withAge } from "../archive/time.ts";
import { bytes, duration } from "../terminal.ts";

const joined = (...parts: (string | false | undefined)[]): string => parts.filter(Boolean).join(", ");

export function archiveText(archive: ArchiveStatus, now: number): string {
  const { location, recorder, stage, progress, restorableUntil, bytes: size, gaps = [] } = archive;
  return joined(
    location,
    restorableUntil !== undefined && `restorable until ${withAge(restorableUntil, now)}`,
    size !== undefined && (restorableUntil === undefined ? "nothing is restorable yet" : bytes(size)),
    gaps.length > 0 && `${gaps.length} ${gaps.length === 1 ? "gap" : "gaps"}`,
    recorder === undefined ? "no pod records" : `${recorder} ${DOES[stage ?? "waiting"]}`,
    progressText(progress),
  );
}

const DOES = { waiting: "waits to record", base: "stores a base", streaming: "records", stopping: "stops recording" } as const;
const SOURCE = { archive: "the archive", from: "the source", file: "the file" } as const;

const PHASE: Readonly<Record<Phase, string | undefined>> = {
  unmonitor: "but first redis-ha suspends failovers",
  "stop-writes": "but first redis-ha stops writes",
  flush: "but first redis-ha archives the last writes",
  load: undefined,
  promote: "and now becomes the master",
};

export function restoreText(restore: RestoreStatus, now: number): string {
  const { step, pod, time, since, message, progress, lastWriteAt, error, location = SOURCE[restore.source] } = restore;
  const what = time === undefined ? location : `${location} up to ${iso(time)}`;
  switch (step) {
    case "checking":
      return joined(`${pod} checks ${what}`, progressText(progress), error);
    case "playing":
      return joined(`${pod} loads ${what}`, progressText(progress), restore.phase && PHASE[restore.phase], error);
    case "following":
      return joined(
        `following ${what}, read-only until redis-ha promote`,
        lastWriteAt !== undefined && `last write ${withAge(lastWriteAt, now)}`,
        error,
      );
    case "undoing":
      return joined("the data from before comes back", message);
    default:
      return `${step}, begun ${duration(now - since)} ago: ${message ?? what}`;
  }
}

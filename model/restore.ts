/** The request `restore` on the master Service, and the record of a restore that runs or has ended (MARK.restoration). */
import { amount, jsonFields, message, oneOf, type PlaySource, SOURCES, word } from "./archive.ts";
import { parseTime } from "./archive-settings.ts";
import { PLACEHOLDER } from "./names.ts";

/** A replica of this address keeps its data and refuses writes. */
export const NO_MASTER = { ip: PLACEHOLDER.host, port: PLACEHOLDER.port } as const;

/** The values of the request besides a time, and the value of the request `promote` that names no pod. */
export const RESTORE_WORD = { latest: "latest", cancel: "cancel", file: "file:", anyPod: "any" } as const;

export type RestoreRequest =
  /** without `time`: the end of the archive */
  | { readonly source: "archive"; readonly time?: number }
  /** the file that the archiver in this pod has received */
  | { readonly source: "file"; readonly pod: string };

/** Reads a time of RFC 3339, `latest` or `file:POD`. Returns undefined for anything else. */
export function parseRestoreRequest(text: string): RestoreRequest | undefined {
  if (text === RESTORE_WORD.latest) return { source: "archive" };
  if (text.startsWith(RESTORE_WORD.file)) return { source: "file", pod: text.slice(RESTORE_WORD.file.length) };
  const time = parseTime(text);
  return time === undefined ? undefined : { source: "archive", time };
}

/**
 * - "checking": the archiver checks a user's request. The group serves as usual.
 * - "playing": the group has no master, and one pod loads the replay.
 * - "following": the group is a read-only copy of its source, until a user promotes it.
 * - "undoing": the replay has failed, and the data from before comes back.
 * - "done", "failed": the outcome. It stays until the next restore.
 */
const STEPS = ["checking", "playing", "following", "undoing", "done", "failed"] as const;

/** One patch removes a request and writes this record. So a new leader of the handlers continues the restore. */
export interface Restoration {
  /** names this restore, and its replay */
  readonly id: string;
  readonly step: (typeof STEPS)[number];
  /** the value of the user's request; absent: redis-ha began it */
  readonly request?: string | undefined;
  readonly source: PlaySource;
  /** the time to restore, in ms since 1970 */
  readonly time?: number | undefined;
  /** the pod that plays; "" if the request was refused */
  readonly pod: string;
  readonly uid: string;
  readonly volume?: string | undefined;
  /** when the restore began, in ms since 1970 */
  readonly since: number;
  /** the replication ID of the data that the other pods keep meanwhile; absent: the group had no data */
  readonly kept?: string | undefined;
  /** the data is recorded, and its last writes must reach the archive before it is replaced */
  readonly mustFlush?: true | undefined;
  /** a time that restores the replaced data; absent: that data is in no archive */
  readonly before?: number | undefined;
  /** the outcome in words */
  readonly message?: string | undefined;
}

/** Whether the group must have no master now. No other policy may then choose one: a pod may have part of a replay. */
export const holdsGroup = (restoration: Pick<Restoration, "step"> | undefined): boolean =>
  restoration?.step === "playing" || restoration?.step === "following" || restoration?.step === "undoing";

export const isRunning = (restoration: Pick<Restoration, "step"> | undefined): boolean =>
  restoration?.step === "checking" || holdsGroup(restoration);

const MAX_LENGTH = 8192;

/** Returns undefined if the annotation is missing or invalid. */
export function parseRestoration(text: string | undefined): Restoration | undefined {
  const fields = text === undefined || text.length > MAX_LENGTH ? undefined : jsonFields(text);
  const [step, source] = [oneOf(STEPS, fields?.step), oneOf(SOURCES, fields?.source)];
  if (fields === undefined || step === undefined || source === undefined || word(fields.id) === "") return undefined;
  return {
    id: word(fields.id),
    step,
    request: message(fields.request),
    source,
    time: amount(fields.time),
    pod: message(fields.pod) ?? "",
    uid: word(fields.uid),
    volume: message(fields.volume),
    since: amount(fields.since) ?? 0,
    kept: fields.kept === undefined ? undefined : word(fields.kept),
    mustFlush: fields.mustFlush === true ? true : undefined,
    before: amount(fields.before),
    message: message(fields.message),
  };
}

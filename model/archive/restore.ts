/** The request `restore` on the master Service, and the record of a restore that runs or has ended (MARK.restoration). */

import { PLACEHOLDER } from "../names.ts";
import { parseTime } from "../settings/archive-settings.ts";
import { amount, ifOneOf, jsonFields, message, type PlaySource, SOURCES, word } from "./archiver.ts";

/** A replica of this address keeps its data and refuses writes. */
export const NO_MASTER = { ip: PLACEHOLDER.host, port: PLACEHOLDER.port } as const;

/** The values of the request besides a time, and the value of the request `promote` that names no pod. */
export const RESTORE_WORD = {
  latest: "latest",
  cancel: "cancel",
  file: "file:",
  history: "history:",
  from: "from",
  anyPod: "any",
} as const;

export type RestoreRequest =
  /** without `time`: the end of the archive */
  | { readonly source: "archive"; readonly time?: number; readonly history?: string }
  | { readonly source: "from" }
  /** the file that the archiver in this pod has received */
  | { readonly source: "file"; readonly pod: string };

/** Reads a time of RFC 3339, `latest`, `history:NAME`, `from` or `file:POD`. Returns undefined for anything else. */
export function parseRestoreRequest(text: string): RestoreRequest | undefined {
  if (text === RESTORE_WORD.latest) return { source: "archive" };
  if (text === RESTORE_WORD.from) return { source: "from" };
  const history = text.startsWith(RESTORE_WORD.history) ? word(text.slice(RESTORE_WORD.history.length)) : "";
  if (history !== "") return { source: "archive", history };
  if (text.startsWith(RESTORE_WORD.file)) return { source: "file", pod: text.slice(RESTORE_WORD.file.length) };
  const time = parseTime(text);
  return time === undefined ? undefined : { source: "archive", time };
}

const STEPS = ["checking", "playing", "following", "undoing", "done", "failed"] as const;

/**
 * The phases of the step "playing", in their order.
 * - "unmonitor": the sentinels forget the group, because they would replace a master that is demoted.
 * - "stop-writes": the master becomes a replica.
 * - "flush": the last writes reach the archive, and the recording ends.
 * - "load": one pod loads the replay. Before this phase no data has changed.
 * - "promote": that pod becomes the master.
 */
export const PHASES = ["unmonitor", "stop-writes", "flush", "load", "promote"] as const;
export type Phase = (typeof PHASES)[number];

interface Common {
  /** names this restore, and its replay */
  readonly id: string;
  /** the value of the user's request; absent: redis-ha began it */
  readonly request?: string | undefined;
  readonly source: PlaySource;
  /** the time to restore, in ms since 1970 */
  readonly time?: number | undefined;
  /** the history of the archive that a user has chosen */
  readonly history?: string | undefined;
  /** the pod that plays; "" if the request was refused */
  readonly pod: string;
  readonly uid: string;
  readonly volume?: string | undefined;
  /** when the restore began, in ms since 1970 */
  readonly since: number;
  /** a time that restores the replaced data; absent: that data is in no archive */
  readonly before?: number | undefined;
  /** the outcome in words */
  readonly message?: string | undefined;
}

/** The archiver checks a user's request. The group serves as usual. */
export interface Checking extends Common {
  readonly step: "checking";
}

/** The group has no master, and one pod loads the replay. */
export interface Playing extends Common {
  readonly step: "playing";
  /** absent: version 0.1 wrote the record */
  readonly phase: Phase | undefined;
  /** the replication ID of the data that the other pods keep meanwhile; absent: the group had no data */
  readonly kept?: string | undefined;
  /** the data is recorded, and its last writes must reach the archive before it is replaced */
  readonly mustFlush?: true | undefined;
  /** in the phase "promote": the replication ID of the replay */
  readonly played?: string | undefined;
}

/** The group is a read-only copy of its source, until a user promotes it. */
export interface Following extends Common {
  readonly step: "following";
  /** the replication ID of the last replay that has caught up */
  readonly played?: string | undefined;
}

/** The replay has failed, and the data from before comes back. */
export interface Undoing extends Common, Pick<Playing, "kept"> {
  readonly step: "undoing";
}

/** The outcome. It stays until the next restore. */
export interface Ended extends Common {
  readonly step: "done" | "failed";
}

/** One patch removes a request and writes this record. So a new leader of the handlers continues the restore. */
export type Restoration = Checking | Playing | Following | Undoing | Ended;

/** Whether the group must have no master now. No other policy may then choose one: a pod may have part of a replay. */
export const keepsMasterless = (restoration: Pick<Restoration, "step"> | undefined): boolean =>
  restoration?.step === "playing" || restoration?.step === "following" || restoration?.step === "undoing";

export const isRunning = (restoration: Pick<Restoration, "step"> | undefined): boolean =>
  restoration?.step === "checking" || keepsMasterless(restoration);

const MAX_LENGTH = 8192;

/** Returns undefined if the annotation is missing or invalid. */
export function parseRestoration(text: string | undefined): Restoration | undefined {
  const fields = text === undefined || text.length > MAX_LENGTH ? undefined : jsonFields(text);
  const [step, source] = [ifOneOf(STEPS, fields?.step), ifOneOf(SOURCES, fields?.source)];
  if (fields === undefined || step === undefined || source === undefined || word(fields.id) === "") return undefined;
  const common: Common = {
    id: word(fields.id),
    request: message(fields.request),
    source,
    time: amount(fields.time),
    history: word(fields.history) || undefined,
    pod: message(fields.pod) ?? "",
    uid: word(fields.uid),
    volume: message(fields.volume),
    since: amount(fields.since) ?? 0,
    before: amount(fields.before),
    message: message(fields.message),
  };
  const [kept, played] = [fields.kept, fields.played].map((id) => (id === undefined ? undefined : word(id)));
  switch (step) {
    case "playing":
      return {
        ...common,
        step,
        phase: ifOneOf(PHASES, fields.phase),
        kept,
        played,
        mustFlush: fields.mustFlush === true || undefined,
      };
    case "following":
      // Version 0.1 wrote this ID as `kept`.
      return { ...common, step, played: played ?? kept };
    case "undoing":
      return { ...common, step, kept };
    default:
      return { ...common, step };
  }
}

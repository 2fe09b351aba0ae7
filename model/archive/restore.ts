/** The request `restore` on the master Service, and the record of a restore that runs or has ended (MARK.restoration). */

import * as v from "valibot";
import { fields, ifValid, type Read, readJson } from "../limits/schema.ts";
import { PLACEHOLDER } from "../names.ts";
import { parseTime } from "../settings/archive-settings.ts";
import { AMOUNT, AMOUNT_OR_ZERO, ID, MESSAGE, SOURCES, WORD, word } from "./archiver.ts";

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

const COMMON = {
  /** names this restore, and its replay */
  id: ID,
  /** the value of the user's request; absent: redis-ha began it */
  request: ifValid(MESSAGE),
  source: v.picklist(SOURCES),
  /** the time to restore, in ms since 1970 */
  time: ifValid(AMOUNT),
  /** the history of the archive that a user has chosen */
  history: ifValid(ID),
  /** the pod that plays; "" if the request was refused */
  pod: v.fallback(MESSAGE, ""),
  uid: WORD,
  volume: ifValid(MESSAGE),
  /** when the restore began, in ms since 1970 */
  since: AMOUNT_OR_ZERO,
  /** a time that restores the replaced data; absent: that data is in no archive */
  before: ifValid(AMOUNT),
  /** the outcome in words */
  message: ifValid(MESSAGE),
};

/** The archiver checks a user's request. The group serves as usual. */
const CHECKING = fields({ ...COMMON, step: v.literal("checking") });
export type Checking = Read<typeof CHECKING>;

/** The group has no master, and one pod loads the replay. */
const PLAYING = fields({
  ...COMMON,
  step: v.literal("playing"),
  /** absent: version 0.1 wrote the record */
  phase: ifValid(v.picklist(PHASES)),
  /** the replication ID of the data that the other pods keep meanwhile; absent: the group had no data */
  kept: v.optional(WORD),
  /** in the phase "promote": the replication ID of the replay */
  played: v.optional(WORD),
  /** the data is recorded, and its last writes must reach the archive before it is replaced */
  mustFlush: ifValid(v.literal(true)),
});
export type Playing = Read<typeof PLAYING>;

/**
 * The group is a read-only copy of its source, until a user promotes it. `played` is the replication ID of the last replay that
 * has caught up. Version 0.1 wrote it as `kept`.
 */
const FOLLOWING = v.pipe(
  fields({ ...COMMON, step: v.literal("following"), played: v.optional(WORD), kept: v.optional(WORD) }),
  v.transform(({ kept, played = kept, ...record }) => ({ ...record, played })),
);
export type Following = Read<typeof FOLLOWING>;

/** The replay has failed, and the data from before comes back. */
const UNDOING = fields({ ...COMMON, step: v.literal("undoing"), kept: v.optional(WORD) });
export type Undoing = Read<typeof UNDOING>;

/** The outcome. It stays until the next restore. */
const ENDED = fields({ ...COMMON, step: v.picklist(["done", "failed"]) });
export type Ended = Read<typeof ENDED>;

/** One patch removes a request and writes this record. So a new leader of the handlers continues the restore. */
const RESTORATION = v.union([ENDED, CHECKING, PLAYING, FOLLOWING, UNDOING]);
export type Restoration = Read<typeof RESTORATION>;

const MAX_LENGTH = 8192;

/** Returns undefined if the annotation is missing or invalid. */
export const parseRestoration = (text: string | undefined): Restoration | undefined => readJson(RESTORATION, text, MAX_LENGTH);

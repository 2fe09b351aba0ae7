/**
 * What the handlers and a pod's archiver say to each other (docs/design/data.md): the orders, and the status that the
 * archiver returns for INFO. Neither carries data, credentials or an address. Times are in ms since 1970.
 */

import * as v from "valibot";
import { jsonIn } from "../limits/long-values.ts";
import { fields, ifValid, matching, type Read, read, validItems } from "../limits/schema.ts";
import { withoutInvisible } from "../text/invisible.ts";
import { short } from "../text/short.ts";

/** The archiver answers the handlers on this port, and plays the master for its own Redis on it. */
export const ARCHIVER_PORT = 26380;
/** The port of an archiver in a server's list of replicas. Sentinel ignores such a replica, and so does redis-ha. */
export const ANNOUNCED_PORT = -1;
/** The master of a Redis that loads a replay. */
export const PLAYER = { ip: "127.0.0.1", port: ARCHIVER_PORT } as const;

/**
 * Every replay has a new replication ID that begins with this text. A snapshot keeps the ID, so the handlers also
 * recognize partly played data after a restart.
 */
export const REPLAY_ID_PREFIX = "0a0c0417e0";
export const isReplayId = (replid: string): boolean => replid.startsWith(REPLAY_ID_PREFIX);

export const SOURCES = ["archive", "from", "file"] as const;
/** The annotation `archive`, the annotation `from`, or the file that the archiver has received. */
export type PlaySource = (typeof SOURCES)[number];

/**
 * An order can be repeated without effect. Recording and playing are independent: a recorder goes on while it checks a
 * replay. `owner` is the UID of the master Service, which stands for one life of the group.
 */
export type Order =
  | { readonly kind: "record"; readonly owner: string }
  /** stores what has arrived, then ends the recording */
  | { readonly kind: "stop" }
  /** stores what has arrived, without the usual delay */
  | { readonly kind: "flush" }
  /** replaces a replay with another `id`; without `time` it plays to the end, or as `from-time` and `from-follow` say */
  | {
      readonly kind: "play";
      readonly id: string;
      readonly source: PlaySource;
      readonly owner: string;
      readonly time?: number;
      /** instead of `time`: the end of exactly this history */
      readonly history?: string;
    }
  /** makes a follower take what its source has now; it goes to "done" also if the source does not answer */
  | { readonly kind: "finish"; readonly id: string }
  /** ends the replay `id` in any stage, and removes it from the status */
  | { readonly kind: "cancel"; readonly id: string };

export function orderCommand(order: Order): string[] {
  const name = ["ARCHIVE", order.kind.toUpperCase()];
  switch (order.kind) {
    case "record":
      return [...name, order.owner];
    case "play":
      if (order.history !== undefined) return [...name, order.id, order.source, order.owner, "HISTORY", order.history];
      return [...name, order.id, order.source, order.owner, ...(order.time === undefined ? [] : [String(order.time)])];
    case "finish":
    case "cancel":
      return [...name, order.id];
    default:
      return name;
  }
}

const NAME = /^[\w.-]{1,80}$/;

/** Reads a whole command, with its first word ARCHIVE. Returns undefined if it is no valid order. */
export function parseOrder(command: readonly string[]): Order | undefined {
  const [first = "", second = "", ...words] = command;
  if (first.toUpperCase() !== "ARCHIVE" || !words.every((word) => NAME.test(word))) return undefined;
  const kind = second.toLowerCase();
  const [name = ""] = words;
  if (kind === "stop" || kind === "flush") return words.length === 0 ? { kind } : undefined;
  if (kind === "record") return words.length === 1 ? { kind, owner: name } : undefined;
  if (kind === "finish" || kind === "cancel") return words.length === 1 ? { kind, id: name } : undefined;
  return kind === "play" ? parsePlay(words) : undefined;
}

function parsePlay(words: readonly string[]): Order | undefined {
  const [name = "", sourceWord, owner = "", time, history] = words;
  const [kind, source] = ["play", read(v.picklist(SOURCES), sourceWord)] as const;
  if (source === undefined || words.length < 3 || words.length > 5) return undefined;
  if (history !== undefined) return time === "HISTORY" ? { kind, id: name, source, owner, history } : undefined;
  if (time === undefined) return { kind, id: name, source, owner };
  return /^\d{1,15}$/.test(time) ? { kind, id: name, source, owner, time: Number(time) } : undefined;
}

const MAX_MESSAGE = 600;
export const MAX_LISTED = 50;
/** The status lists at most this many histories. */
const MAX_HISTORIES = 8;

// The schemas below take values from strangers (law 8). An invalid field gets a default, or counts as absent.

export const ID = matching(NAME);
/** A name or an ID; "" if the value is none. */
export const WORD = v.fallback(ID, "");
export const word = (value: unknown): string => v.parse(WORD, value);

const printable = (text: string): string => withoutInvisible(short(text, MAX_MESSAGE));
export const MESSAGE = v.pipe(v.string(), v.nonEmpty(), v.transform(printable));

/** A size, an offset or a time. The maximum is the latest time that a Date can hold. */
export const AMOUNT = v.pipe(v.number(), v.minValue(0), v.maxValue(8.64e15));
export const amount = (value: unknown): number | undefined => read(AMOUNT, value);
export const AMOUNT_OR_ZERO = v.fallback(AMOUNT, 0);

/** In bytes. `total` is absent if it is not known. */
const PROGRESS = fields({ done: AMOUNT_OR_ZERO, total: ifValid(AMOUNT) });
export type ReplayProgress = Read<typeof PROGRESS>;

const RECORDING = fields({
  owner: WORD,
  /** "waiting": not connected to its Redis. "base": nothing new is restorable until a base is stored */
  stage: v.fallback(v.picklist(["waiting", "base", "streaming", "stopping"]), "waiting"),
  /** the replication ID of the stream; "" before the first connection */
  replid: WORD,
  /** every write up to this offset of the stream is restorable; it also passes commands that are not stored */
  storedOffset: AMOUNT_OR_ZERO,
  /** of a base that is being stored */
  progress: ifValid(PROGRESS),
  /** why it cannot store now. Keep the text the same while the cause is the same: each new text is a new Event */
  error: ifValid(MESSAGE),
  /** another group writes to the same place; says which, and what to do */
  shared: ifValid(MESSAGE),
  /** anything else that a person should know, such as a failed retention */
  warning: ifValid(MESSAGE),
});
export type Recording = Read<typeof RECORDING>;

const SPAN = fields({ from: AMOUNT, until: AMOUNT });
export type Span = Read<typeof SPAN>;

const SUMMARY = fields({
  /** every write before this time is restorable. It follows the clock while no write waits; absent: there is no base */
  restorableUntil: ifValid(AMOUNT),
  bytes: AMOUNT_OR_ZERO,
  /** the restorable periods, oldest first. The status has the newest MAX_LISTED entries of each list */
  periods: validItems(SPAN, -MAX_LISTED),
  /** the times between periods */
  gaps: validItems(SPAN, -MAX_LISTED),
  /** when the replication ID changed: failovers, hand-overs and restores */
  forks: validItems(AMOUNT, -MAX_LISTED),
});
export type ArchiveSummary = Read<typeof SUMMARY>;

/** A place in the stream of the group that was archived. For a base without later writes, the place of the base. */
const PLACE = { at: AMOUNT_OR_ZERO, replid: WORD, offset: AMOUNT_OR_ZERO };
const LAST_WRITE = fields(PLACE);
export type LastWrite = Read<typeof LAST_WRITE>;

/** A history, and the time and place of its last object. */
const HISTORY_END = fields({ name: WORD, ...PLACE });
export type HistoryEnd = Read<typeof HISTORY_END>;

/** How the histories of an archive relate to the one that is played. */
const LINEAGE = fields({
  /** absent: the archiver cannot choose */
  played: ifValid(HISTORY_END),
  /** the group's own history, if it has one */
  own: ifValid(HISTORY_END),
  /** these have diverged, so a person must choose one */
  rivals: validItems(HISTORY_END, -MAX_HISTORIES),
  /** these may have writes that the played one lacks */
  apart: validItems(HISTORY_END, -MAX_HISTORIES),
  /** the played history began with other annotations `from` or `from-time` than the group has now */
  hasOtherSource: v.fallback(v.optional(v.boolean()), false),
});
export type Lineage = Read<typeof LINEAGE>;

/**
 * - "checking": it plans, and checks every object and the version of the base.
 * - "empty": the store answered, and has no archive.
 * - "unreachable": the source does not answer, or refuses the credentials. It tries again.
 * - "refused": this replay is impossible, or has failed. Final.
 * - "ready": it waits for its Redis.
 * - "playing": its Redis loads the base or the commands. If that link breaks, it is "ready" again.
 * - "following": its Redis has caught up with a source without end. It stays so while the source does not answer.
 * - "done": its Redis has acknowledged the last offset. It keeps the link until the Redis closes it.
 */
const REPLAY_STAGES = ["checking", "empty", "unreachable", "refused", "ready", "playing", "following", "done"] as const;
export type ReplayStage = (typeof REPLAY_STAGES)[number];

const REPLAY = fields({
  id: WORD,
  source: v.picklist(SOURCES),
  stage: v.fallback(v.picklist(REPLAY_STAGES), "checking"),
  /** the replay's own replication ID (REPLAY_ID_PREFIX); "" before it has one */
  replid: WORD,
  /** the offset that its Redis has acknowledged; at "done" the last offset */
  offset: AMOUNT_OR_ZERO,
  /** the last write that it will play, or as a follower has played. Set as soon as the plan is made, before the checks */
  last: ifValid(LAST_WRITE),
  /** of a replay of an archive; an archiver of version 0.1 has none */
  lineage: ifValid(LINEAGE),
  progress: ifValid(PROGRESS),
  /** why it is "unreachable" or "refused", or why a follower gets nothing now; a stable text */
  error: ifValid(MESSAGE),
  /** what a person should know about the result */
  warning: ifValid(MESSAGE),
});
export type Replay = Read<typeof REPLAY>;

const STATUS = fields({
  /** the UID of the archiver's pod */
  podUid: WORD,
  /** absent: it has no order to record. After STOP it stays until the last piece is stored or given up */
  recording: ifValid(RECORDING),
  /** what the store contains; only a recorder knows it, once it has read the store */
  archive: ifValid(SUMMARY),
  /** absent: it has no order to play */
  replay: ifValid(REPLAY),
});
export type ArchiverStatus = Read<typeof STATUS>;

const INFO_FIELD = "archiver_status:";
/** No status that `archiverInfo` writes is longer. */
const MAX_INFO = 32_768;

/** Returns the archiver's reply to INFO. */
export const archiverInfo = (status: ArchiverStatus): string =>
  `# Archiver\r\n${INFO_FIELD}${JSON.stringify(read(STATUS, status))}\r\n`;

/** Reads a reply to INFO. Returns undefined if it is not an archiver's. What is kept has a limited size. */
export function parseArchiverInfo(info: unknown): ArchiverStatus | undefined {
  if (typeof info !== "string" || info.length > MAX_INFO) return undefined;
  const line = info.split("\r\n").find((one) => one.startsWith(INFO_FIELD));
  return read(STATUS, jsonIn(line?.slice(INFO_FIELD.length)));
}

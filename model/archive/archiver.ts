/**
 * What the handlers and a pod's archiver say to each other (docs/design/data.md): the orders, and the status that the
 * archiver returns for INFO. Neither carries data, credentials or an address. Times are in ms since 1970.
 */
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
  const [kind, source] = ["play", ifOneOf(SOURCES, sourceWord)] as const;
  if (source === undefined || words.length < 3 || words.length > 5) return undefined;
  if (history !== undefined) return time === "HISTORY" ? { kind, id: name, source, owner, history } : undefined;
  if (time === undefined) return { kind, id: name, source, owner };
  return /^\d{1,15}$/.test(time) ? { kind, id: name, source, owner, time: Number(time) } : undefined;
}

export interface ArchiverStatus {
  /** the UID of the archiver's pod */
  readonly podUid: string;
  /** absent: it has no order to record. After STOP it stays until the last piece is stored or given up */
  readonly recording?: Recording | undefined;
  /** what the store contains; only a recorder knows it, once it has read the store */
  readonly archive?: ArchiveSummary | undefined;
  /** absent: it has no order to play */
  readonly replay?: Replay | undefined;
}

const RECORDING_STAGES = ["waiting", "base", "streaming", "stopping"] as const;

export interface Recording {
  readonly owner: string;
  /** "waiting": not connected to its Redis. "base": nothing new is restorable until a base is stored */
  readonly stage: (typeof RECORDING_STAGES)[number];
  /** the replication ID of the stream; "" before the first connection */
  readonly replid: string;
  /** every write up to this offset of the stream is restorable; it also passes commands that are not stored */
  readonly storedOffset: number;
  /** of a base that is being stored */
  readonly progress?: ReplayProgress | undefined;
  /** why it cannot store now. Keep the text the same while the cause is the same: each new text is a new Event */
  readonly error?: string | undefined;
  /** another group writes to the same place; says which, and what to do */
  readonly shared?: string | undefined;
  /** anything else that a person should know, such as a failed retention */
  readonly warning?: string | undefined;
}

export interface Span {
  readonly from: number;
  readonly until: number;
}

export interface ArchiveSummary {
  /** every write before this time is restorable. It follows the clock while no write waits; absent: there is no base */
  readonly restorableUntil?: number | undefined;
  readonly bytes: number;
  /** the restorable periods, oldest first. The status has the newest MAX_LISTED entries of each list */
  readonly periods: readonly Span[];
  /** the times between periods */
  readonly gaps: readonly Span[];
  /** when the replication ID changed: failovers, hand-overs and restores */
  readonly forks: readonly number[];
}

export const MAX_LISTED = 50;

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

export interface Replay {
  readonly id: string;
  readonly source: PlaySource;
  readonly stage: ReplayStage;
  /** the replay's own replication ID (REPLAY_ID_PREFIX); "" before it has one */
  readonly replid: string;
  /** the offset that its Redis has acknowledged; at "done" the last offset */
  readonly offset: number;
  /** the last write that it will play, or as a follower has played. Set as soon as the plan is made, before the checks */
  readonly last?: LastWrite | undefined;
  /** of a replay of an archive; an archiver of version 0.1 has none */
  readonly lineage?: Lineage | undefined;
  readonly progress?: ReplayProgress | undefined;
  /** why it is "unreachable" or "refused", or why a follower gets nothing now; a stable text */
  readonly error?: string | undefined;
  /** what a person should know about the result */
  readonly warning?: string | undefined;
}

/** A place in the stream of the group that was archived. For a base without later writes, the place of the base. */
export interface LastWrite {
  readonly at: number;
  readonly replid: string;
  readonly offset: number;
}

/** A history, and the time and place of its last object. */
export interface HistoryEnd extends LastWrite {
  readonly name: string;
}

/** How the histories of an archive relate to the one that is played. */
export interface Lineage {
  /** absent: the archiver cannot choose */
  readonly played?: HistoryEnd | undefined;
  /** the group's own history, if it has one */
  readonly own?: HistoryEnd | undefined;
  /** these have diverged, so a person must choose one */
  readonly rivals: readonly HistoryEnd[];
  /** these may have writes that the played one lacks */
  readonly apart: readonly HistoryEnd[];
  /** the played history began with other annotations `from` or `from-time` than the group has now */
  readonly hasOtherSource?: boolean | undefined;
}

/** The status lists at most this many histories. */
const MAX_HISTORIES = 8;

/** In bytes. */
export interface ReplayProgress {
  readonly done: number;
  /** absent: not known */
  readonly total?: number | undefined;
}

const INFO_FIELD = "archiver_status:";
const MAX_MESSAGE = 600;
/** No status that `archiverInfo` writes is longer. */
const MAX_INFO = 32_768;

/** Returns the archiver's reply to INFO. */
export function archiverInfo(status: ArchiverStatus): string {
  return `# Archiver\r\n${INFO_FIELD}${JSON.stringify(asStatus(status))}\r\n`;
}

/** Reads a reply to INFO. Returns undefined if it is not an archiver's. What is kept has a limited size. */
export function parseArchiverInfo(info: unknown): ArchiverStatus | undefined {
  if (typeof info !== "string" || info.length > MAX_INFO) return undefined;
  const line = info.split("\r\n").find((one) => one.startsWith(INFO_FIELD));
  const fields = jsonFields(line?.slice(INFO_FIELD.length));
  return fields && asStatus(fields);
}

function asStatus({ podUid, recording, archive, replay }: Partial<Record<keyof ArchiverStatus, unknown>>): ArchiverStatus {
  return { podUid: word(podUid), recording: asRecording(recording), archive: asSummary(archive), replay: asReplay(replay) };
}

function asRecording(value: unknown): Recording | undefined {
  const fields = fieldsOf(value);
  if (fields === undefined) return undefined;
  return {
    owner: word(fields.owner),
    stage: ifOneOf(RECORDING_STAGES, fields.stage) ?? "waiting",
    replid: word(fields.replid),
    storedOffset: amount(fields.storedOffset) ?? 0,
    progress: asProgress(fields.progress),
    error: message(fields.error),
    shared: message(fields.shared),
    warning: message(fields.warning),
  };
}

function asSummary(value: unknown): ArchiveSummary | undefined {
  const fields = fieldsOf(value);
  if (fields === undefined) return undefined;
  return {
    restorableUntil: amount(fields.restorableUntil),
    bytes: amount(fields.bytes) ?? 0,
    periods: newest(fields.periods, asSpan),
    gaps: newest(fields.gaps, asSpan),
    forks: newest(fields.forks, amount),
  };
}

function asReplay(value: unknown): Replay | undefined {
  const fields = fieldsOf(value);
  const source = ifOneOf(SOURCES, fields?.source);
  if (fields === undefined || source === undefined) return undefined;
  const last = fieldsOf(fields.last);
  return {
    id: word(fields.id),
    source,
    stage: ifOneOf(REPLAY_STAGES, fields.stage) ?? "checking",
    replid: word(fields.replid),
    offset: amount(fields.offset) ?? 0,
    last: last && asPlace(last),
    lineage: asLineage(fields.lineage),
    progress: asProgress(fields.progress),
    error: message(fields.error),
    warning: message(fields.warning),
  };
}

const asPlace = ({ at, replid, offset }: Fields): LastWrite => ({
  at: amount(at) ?? 0,
  replid: word(replid),
  offset: amount(offset) ?? 0,
});

function asEnd(value: unknown): HistoryEnd | undefined {
  const fields = fieldsOf(value);
  return fields && { name: word(fields.name), ...asPlace(fields) };
}

function asLineage(value: unknown): Lineage | undefined {
  const fields = fieldsOf(value);
  if (fields === undefined) return undefined;
  return {
    played: asEnd(fields.played),
    own: asEnd(fields.own),
    rivals: newest(fields.rivals, asEnd).slice(-MAX_HISTORIES),
    apart: newest(fields.apart, asEnd).slice(-MAX_HISTORIES),
    hasOtherSource: fields.hasOtherSource === true,
  };
}

function asProgress(value: unknown): ReplayProgress | undefined {
  const fields = fieldsOf(value);
  return fields && { done: amount(fields.done) ?? 0, total: amount(fields.total) };
}

function asSpan(value: unknown): Span | undefined {
  const [from, until] = [amount(fieldsOf(value)?.from), amount(fieldsOf(value)?.until)];
  return from === undefined || until === undefined ? undefined : { from, until };
}

// The readers below take values from strangers (law 8). They never throw.

type Fields = Readonly<Record<string, unknown>>;

export const fieldsOf = (value: unknown): Fields | undefined =>
  typeof value === "object" && value !== null && !Array.isArray(value) ? (value as Fields) : undefined;

export function jsonFields(text: string | undefined): Fields | undefined {
  try {
    return fieldsOf(JSON.parse(text ?? ""));
  } catch {
    return undefined;
  }
}

export const ifOneOf = <T extends string>(allowed: readonly T[], value: unknown): T | undefined =>
  allowed.find((one) => one === value);

/** A name or an ID; "" if the value is none. */
export const word = (value: unknown): string => (typeof value === "string" && NAME.test(value) ? value : "");

export const message = (value: unknown): string | undefined =>
  typeof value === "string" && value !== "" ? withoutInvisible(short(value, MAX_MESSAGE)) : undefined;

/** The latest time that a Date can hold. */
const LARGEST = 8.64e15;

/** A size, an offset or a time. */
export const amount = (value: unknown): number | undefined =>
  typeof value === "number" && value >= 0 && value <= LARGEST ? value : undefined;

const newest = <T>(list: unknown, read: (value: unknown) => T | undefined): T[] =>
  Array.isArray(list) ? list.slice(-MAX_LISTED).flatMap((value) => read(value) ?? []) : [];

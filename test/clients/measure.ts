/** Computes the write gaps and the errors during one fault from the output of a client program. */
import { type Ack, type Failure, isAck, isFailure, type Line } from "./contract.ts";

export interface Measured {
  /** acknowledged writes of the whole run */
  readonly acked: number;
  /** the longest time in which no writer had an acknowledged write; a gap that ends before the fault is ignored */
  readonly gapMs: number;
  /** the longest time in which a single writer had no acknowledged write; shows connections that are stuck */
  readonly worstWriterMs: number;
  /** the longest call that ended after the fault; a thread of an application would be blocked for this time */
  readonly longestCallMs: number;
  /** writers without an acknowledged write in the last `stuckAfterMs` of the run */
  readonly stuckWriters: number;
  /** errors in the application after the fault, by kind */
  readonly errors: Readonly<Record<string, number>>;
  /** one example text for each kind */
  readonly texts: Readonly<Record<string, string>>;
  /** writes after the fault that a server refused because it was a replica */
  readonly toReplica: number;
  /** new connections after the fault, if the library reports them */
  readonly connections: number | undefined;
}

export interface During {
  readonly faultAtMs: number;
  readonly endMs: number;
  readonly writers: number;
  /** a writer counts as stuck if its last acknowledged write is older than this at the end of the run */
  readonly stuckAfterMs: number;
}

/** Matches the error of a write to a replica, in the words of each library. */
const TO_REPLICA = /READONLY|read only replica/;

/** `stamps[i]` is the time at which line i was read. It is used for lines that carry no time. */
export function measure(lines: readonly Line[], stamps: readonly number[], during: During): Measured {
  const acks = lines.filter(isAck);
  const failures = lines.filter(isFailure).filter(({ to }) => to >= during.faultAtMs);
  const own = Array.from({ length: during.writers }, (_, writer) => acks.filter((ack) => ack.writer === writer));
  const last = own.map((some) => some.at(-1)?.to ?? 0);
  const connected = lines
    .map((line, at) => ("connected" in line ? (stamps[at] ?? 0) : undefined))
    .filter((at) => at !== undefined);
  return {
    acked: acks.length,
    gapMs: gap(acks, during),
    worstWriterMs: Math.max(...own.map((some) => gap(some, during))),
    longestCallMs: longestCall(acks, failures, during),
    stuckWriters: last.filter((at) => at < during.endMs - during.stuckAfterMs).length,
    errors: count(failures),
    texts: Object.fromEntries(failures.map(({ error, text }) => [error, text])),
    toReplica: failures.filter(({ error, text }) => TO_REPLICA.test(`${error} ${text}`)).length,
    connections: connected.length === 0 ? undefined : connected.filter((at) => at >= during.faultAtMs).length,
  };
}

/** The longest time without an acknowledged write. It may begin before the fault, and it may still last at the end. */
function gap(acks: readonly Ack[], { faultAtMs, endMs }: During): number {
  const times = acks.map(({ to }) => to).sort((a, b) => a - b);
  const before = times.filter((at) => at < faultAtMs).at(-1) ?? faultAtMs;
  let longest = 0;
  let previous = before;
  for (const at of [...times.filter((time) => time >= faultAtMs && time < endMs), endMs]) {
    longest = Math.max(longest, at - previous);
    previous = at;
  }
  return round(longest);
}

function longestCall(acks: readonly Ack[], failures: readonly Failure[], { faultAtMs }: During): number {
  const calls = [...acks.filter(({ to }) => to >= faultAtMs), ...failures];
  return round(calls.reduce((longest, { from, to }) => Math.max(longest, to - from), 0));
}

function count(failures: readonly Failure[]): Record<string, number> {
  const found: Record<string, number> = {};
  for (const { error } of failures) found[error] = (found[error] ?? 0) + 1;
  return found;
}

const round = (ms: number): number => Math.round(ms * 10) / 10;

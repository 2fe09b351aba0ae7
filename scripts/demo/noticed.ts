/** Says in plain words what the demo's writers noticed of each event. Pure. */
import type { Window } from "../writer/writers.ts";

export interface Noticed {
  readonly what: string;
  /** the longest time without an acknowledged write */
  readonly gapMs: number;
  readonly lostWrites: number;
  readonly acknowledged: number;
  /** the longest time in which the client's process did not run, because the machine was busy */
  readonly clientStallMs: number;
  readonly errors: Readonly<Record<string, number>>;
}

export function summarize(what: string, window: Window, lostWrites: number): Noticed {
  const { gapMs, acked, stallMs, errors } = window;
  return { what, gapMs, lostWrites, acknowledged: acked, clientStallMs: stallMs, errors };
}

/** The writers' kinds of connection errors. Any other kind is shown as it is, such as the reply READONLY. */
function meaningOfError(kind: string): string {
  if (["closed", "ECONNRESET", "EPIPE"].includes(kind)) return "connection closed";
  if (kind === "ECONNREFUSED") return "connection refused";
  return kind.endsWith("-timeout") ? "timeout" : kind;
}

function errorsText(errors: Noticed["errors"]): string {
  const counts = new Map<string, number>();
  for (const [kind, count] of Object.entries(errors)) {
    const meaning = meaningOfError(kind);
    counts.set(meaning, (counts.get(meaning) ?? 0) + count);
  }
  return [...counts].map(([meaning, count]) => `${count} × ${meaning}`).join(", ") || "none";
}

/** A heading, and one row for each event. */
export function noticedRows(events: readonly Noticed[]): string[][] {
  return [
    ["EVENT", "LONGEST GAP", "LOST WRITES", "ERRORS"],
    ...events.map(({ what, gapMs, lostWrites, errors }) => [
      what,
      `${Math.round(gapMs)} ms`,
      `${lostWrites}`,
      errorsText(errors),
    ]),
  ];
}

/**
 * Limits the background writes to the API server and the log lines of one namespace. Hostile servers can cause both in
 * every round, and all namespaces share the log and the API account of redis-ha.
 */
import { steadyNow } from "../../model/clock.ts";
import type { Reason } from "../../model/reasons.ts";
import { Pace } from "./pace.ts";

/**
 * `atOnce` are allowed without a pause, and then one every `everyMs`. A new pod needs up to four writes, so the writes
 * are enough for 1,000 groups of five pods that start together. Each reason has its own limit for `reports`.
 */
export const OUTPUT = { writes: { atOnce: 20_000, everyMs: 200 }, reports: { atOnce: 2000, everyMs: 1000 } } as const;

/** Lines that are only logged have their own count, so that they never displace an Event with the same reason. */
export type ReportKind = Reason | `log ${Reason}`;

export class OutputBudget {
  readonly #paces = new Map<ReportKind | "writes", Pace>();
  readonly #onWriteRefused: () => void;

  constructor(onWriteRefused: () => void = () => undefined) {
    this.#onWriteRefused = onWriteRefused;
  }

  /** Counts a write, or a report of this kind. Returns false if it exceeds the limit and must be skipped. */
  admit(what: ReportKind | "writes"): boolean {
    const { everyMs, atOnce } = what === "writes" ? OUTPUT.writes : OUTPUT.reports;
    const pace = this.#paces.get(what) ?? new Pace(steadyNow(), everyMs, atOnce);
    this.#paces.set(what, pace);
    const isAdmitted = pace.admit(steadyNow());
    if (!isAdmitted && what === "writes") this.#onWriteRefused();
    return isAdmitted;
  }

  /** Takes back the count of a write that failed. Otherwise retries during an API outage would use up the budget. */
  writeFailed(): void {
    this.#paces.get("writes")?.giveBack();
  }

  /** Whether the budget equals a new one, so that it may be discarded. */
  isUnused(): boolean {
    return [...this.#paces.values()].every((pace) => pace.isFull(steadyNow()));
  }
}

/**
 * Limits each namespace's background writes to the API server and its reports (Events and log lines). A hostile Redis
 * or sentinel can cause writes and reports in every round. All namespaces share the log and the API account of
 * redis-ha.
 */
import { steadyNow } from "../../model/clock.ts";
import { TokenBucket } from "../../model/limits/token-bucket.ts";
import type { Reason } from "../../model/reasons.ts";

/**
 * Token buckets: `atOnce` is the burst size, and one token is added every `everyMs`. The write burst lets 5,000 new
 * pods start together, at up to four writes each. For `reports`, each reason has its own bucket.
 */
export const OUTPUT = { writes: { atOnce: 20_000, everyMs: 200 }, reports: { atOnce: 2000, everyMs: 1000 } } as const;

/** Plain log lines (`log …`) have their own buckets, so that they cannot use up the limit for Events. */
export type ReportKind = Reason | `log ${Reason}`;

export class OutputBudget {
  readonly #paces = new Map<ReportKind | "writes", TokenBucket>();
  readonly #onWriteRefused: () => void;

  constructor(onWriteRefused: () => void = () => undefined) {
    this.#onWriteRefused = onWriteRefused;
  }

  /** Counts a write, or a report of this kind. Returns false if it exceeds the limit and must be skipped. */
  admit(what: ReportKind | "writes"): boolean {
    const pace = this.#paces.get(what) ?? new TokenBucket(what === "writes" ? OUTPUT.writes : OUTPUT.reports);
    this.#paces.set(what, pace);
    const isAdmitted = pace.tryTake(steadyNow());
    if (!isAdmitted && what === "writes") this.#onWriteRefused();
    return isAdmitted;
  }

  /** Refunds the token of a failed write. Otherwise retries during an API outage would use up the budget. */
  writeFailed(): void {
    this.#paces.get("writes")?.adjust(1);
  }

  /** Whether all buckets are full. Discarding the budget then loses no state. */
  isUnused(): boolean {
    return [...this.#paces.values()].every((pace) => pace.isFull(steadyNow()));
  }
}

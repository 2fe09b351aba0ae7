/** Lays out an archive's periods, gaps and changes of master on a time line. Pure. */
import type { Span } from "../../../model/archive/archiver.ts";
import type { ArchiveStatus } from "../../../model/status/status.ts";
import { absolute, duration } from "./format.ts";

export interface Mark {
  readonly kind: "period" | "gap" | "fork";
  /** in percent of the line */
  readonly x: number;
  readonly width: number;
  readonly text: string;
}

export const MARK_WORD = { period: "Restorable", gap: "Gap", fork: "Failover, switchover or restore" } as const;

/** A gap of a second in a week must stay visible. In percent. */
const MIN_WIDTH = 0.4;

/** The line runs from the oldest listed time to now. Later marks are drawn over earlier ones. */
export function timeLine({ periods = [], gaps = [], forks = [] }: ArchiveStatus, now: number): Mark[] {
  const start = periods[0]?.from;
  if (start === undefined) return [];
  const length = Math.max(now, periods.at(-1)?.until ?? 0, start + 1) - start;
  const percent = (ms: number): number => Math.round((ms / length) * 10_000) / 100;
  const marks = (kind: Mark["kind"], spans: readonly Span[]): Mark[] =>
    spans
      .filter(({ from }) => from >= start)
      .map(({ from, until }) => {
        const width = Math.max(MIN_WIDTH, percent(until - from));
        const end = kind === "fork" ? "" : ` to ${absolute(until)} (${duration(until - from)})`;
        return {
          kind,
          x: Math.min(percent(from - start), 100 - width),
          width,
          text: `${MARK_WORD[kind]}: ${absolute(from)}${end}`,
        };
      });
  const moments = forks.map((at) => ({ from: at, until: at }));
  return [...marks("period", periods), ...marks("gap", gaps), ...marks("fork", moments)];
}

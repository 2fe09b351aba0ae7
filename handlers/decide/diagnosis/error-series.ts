/** Tells errors of clients that go on from those that pass. */
import type { ErrorSeries } from "../../../model/servers/client-errors.ts";
import { NAMES } from "../../../model/timing.ts";

/** A person who tries a command does not get this many. */
const LEAST_RISES = 3;

export function continued(before: ErrorSeries | undefined, hasRisen: boolean, at: number): ErrorSeries | undefined {
  const series = before !== undefined && at - before.last < NAMES.strayQuietMs ? before : undefined;
  return hasRisen ? { first: series?.first ?? at, last: at, rises: (series?.rises ?? 0) + 1 } : series;
}

export const goesOn = (series: ErrorSeries | undefined, forMs: number = NAMES.strayForMs): boolean =>
  series !== undefined && series.rises >= LEAST_RISES && series.last - series.first >= forMs;

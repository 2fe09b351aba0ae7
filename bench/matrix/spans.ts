/** A time interval during which a condition was true. `from` and `to` are in ms. */
export interface Span {
  readonly from: number;
  readonly to: number;
}

export interface Change {
  readonly at: number;
  readonly writable: boolean;
}

/** Returns the spans during which a Redis accepted writes. If it still does, the last span ends at `now`. */
export function spansOf(changes: readonly Change[], now: number): Span[] {
  const spans: Span[] = [];
  let from: number | undefined;
  for (const { at, writable } of changes) {
    if (writable) from ??= at;
    else if (from !== undefined) {
      spans.push({ from, to: at });
      from = undefined;
    }
  }
  return from === undefined ? spans : [...spans, { from, to: now }];
}

/** Returns the total time during which two or more spans overlap, in ms. */
export function overlapMs(lists: readonly (readonly Span[])[]): number {
  const edges = lists.flatMap((spans) =>
    spans.flatMap(({ from, to }) => [
      { at: from, step: 1 },
      { at: to, step: -1 },
    ]),
  );
  // At equal times, sort an end before a start, so that adjacent spans do not count as overlapping.
  edges.sort((one, other) => one.at - other.at || one.step - other.step);
  let on = 0;
  let since = 0;
  let total = 0;
  for (const { at, step } of edges) {
    if (on >= 2) total += at - since;
    on += step;
    since = at;
  }
  return total;
}

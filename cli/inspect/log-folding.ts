/** Folds the lines that a container repeats, so that they do not bury an incident. Pure. */
import { plainText } from "./log-format.ts";
import type { LogLine } from "./log-reader.ts";

/** After a longer pause, the same words are news again. */
const PAUSE_MS = 120_000;
/** A line that comes twice is more likely a second incident than noise. */
const FEWEST = 3;

export interface FoldedLine extends LogLine {
  /** absent: the line stands only for itself */
  readonly repeats?: { readonly times: number; readonly until: string };
}

/** Keeps the first line of each series. Other lines may come between its repetitions. */
export function foldRepeats(lines: readonly LogLine[]): FoldedLine[] {
  const latest = new Map<string, LogLine[]>();
  const inSeries = lines.map((line) => {
    const key = `${line.source.id} ${plainText(line)}`;
    const earlier = latest.get(key) ?? [];
    const series = Date.parse(line.time) - Date.parse(earlier.at(-1)?.time ?? "") <= PAUSE_MS ? earlier : [];
    series.push(line);
    latest.set(key, series);
    return { line, series };
  });
  return inSeries.flatMap(({ line, series }): FoldedLine[] => {
    if (series.length < FEWEST) return [line];
    return line === series[0] ? [{ ...line, repeats: { times: series.length, until: series.at(-1)?.time ?? line.time } }] : [];
  });
}

export const repeatsText = ({ repeats }: FoldedLine): string =>
  repeats === undefined ? "" : ` (${repeats.times} times, until ${repeats.until.slice(0, 19)}Z)`;

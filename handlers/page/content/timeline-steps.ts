/** The chart of one change of master: each step is a bar that begins at the end of the step before. Pure. */
import type { Timeline } from "../../../model/status/timeline.ts";

export interface StepBar {
  readonly step: string;
  /** from the start of the change until the end of this step, in ms */
  readonly at: number;
  /** how long this step took, in ms */
  readonly took: number;
  /** `left` and `width` are percentages of the chart's width */
  readonly left: number;
  readonly width: number;
  /** whether this step took the longest */
  readonly longest: boolean;
}

export interface StepChart {
  readonly total: number;
  readonly bars: readonly StepBar[];
  readonly ticks: readonly { readonly ms: number; readonly left: number }[];
}

/** The smallest width of a bar in percent, so that a step of 0 ms is visible. */
const MIN_WIDTH = 0.8;
const MAX_TICKS = 5;

export function chartOf({ steps }: Timeline): StepChart {
  const total = Math.max(0, ...steps.map(({ ms }) => ms));
  const percent = (ms: number): number => (total === 0 ? 0 : (ms / total) * 100);
  const durations = steps.map(({ ms }, at) => Math.max(0, ms - (steps[at - 1]?.ms ?? 0)));
  const longest = durations.indexOf(Math.max(...durations));
  return {
    total,
    bars: steps.map(({ step, ms }, at) => {
      const took = durations[at] ?? 0;
      const width = Math.max(MIN_WIDTH, percent(took));
      return {
        step,
        at: ms,
        took: Math.round(took * 10) / 10,
        left: Math.min(percent(ms - took), 100 - width),
        width,
        longest: at === longest && took > 0,
      };
    }),
    ticks: ticksOf(total).map((ms) => ({ ms, left: percent(ms) })),
  };
}

/** Returns the axis ticks from 0 to `total`. Their spacing is 1, 2 or 5 times a power of ten. */
function ticksOf(total: number): number[] {
  if (total <= 0) return [0];
  const power = 10 ** Math.floor(Math.log10(total / MAX_TICKS));
  const distance = [1, 2, 5, 10].map((factor) => factor * power).find((one) => total / one <= MAX_TICKS) ?? total;
  return Array.from({ length: Math.floor(total / distance) + 1 }, (_, at) => Math.round(at * distance * 1000) / 1000);
}

/**
 * Reads and writes the results file, and computes statistics. The file is written after every run, so an interrupted
 * benchmark keeps all earlier runs.
 */
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { withCommit } from "../../test/e2e/lib/commit.ts";
import { quantile } from "../quantile.ts";
import type { ForcedResult } from "./forced.ts";
import type { Sample } from "./run.ts";
import type { Solution } from "./stack.ts";

export interface Failure {
  readonly stack: string;
  readonly fault: string;
  readonly error: string;
}

export interface Results {
  /** date and environment */
  readonly about: Readonly<Record<string, string | number>>;
  readonly samples: Sample[];
  /** runs that did not finish */
  readonly failures: Failure[];
  /** failovers in quick succession (forced.ts) */
  forced?: ForcedResult;
}

/** Reads the results file. Throws if the file does not exist or is not JSON. */
export function readResults(file: string): Results {
  return JSON.parse(readFileSync(file, "utf8")) as Results;
}

/** Reads the results file so that the caller can add more runs. Returns empty results if there is no file. */
export function continued(file: string | undefined, about: Results["about"]): Results {
  if (file === undefined || !existsSync(file)) return { about, samples: [], failures: [] };
  const before = readResults(file);
  return { ...before, about: withCommit(before.about) };
}

/** Replaces the whole file. */
export function writeResults(file: string | undefined, results: Results): void {
  if (file === undefined) return;
  writeFileSync(`${file}.new`, `${JSON.stringify(results, null, 1)}\n`);
  renameSync(`${file}.new`, file);
}

/** Describes each run that did not finish. */
export function failedRuns({ failures, forced }: Results): string[] {
  return [
    ...failures.map(({ stack, fault, error }) => `${fault}, ${stack}: ${error}`),
    ...(forced?.failures ?? []).map((failure) => `forced, ${failure}`),
  ];
}

export interface Summary {
  readonly n: number;
  readonly p50: number;
  readonly p99: number;
  readonly worst: number;
  readonly lost: number;
  readonly lostRuns: number;
  readonly acked: number;
  readonly wholeP50: number;
}

export function samplesOf(results: Results, fault: string, solution: Solution): Sample[] {
  return results.samples.filter((one) => one.fault === fault && one.solution === solution);
}

/**
 * Computes the statistics of the samples. `p50`, `p99` and `worst` refer to `gapMs`. Returns undefined if there are no
 * samples.
 */
export function summarize(samples: readonly Sample[]): Summary | undefined {
  if (samples.length === 0) return undefined;
  const gaps = samples.map(({ gapMs }) => gapMs);
  const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);
  return {
    n: samples.length,
    p50: quantile(gaps, 0.5),
    p99: quantile(gaps, 0.99),
    worst: Math.max(...gaps),
    lost: sum(samples.map(({ lost }) => lost)),
    lostRuns: samples.filter(({ lost }) => lost > 0).length,
    acked: sum(samples.map(({ acked }) => acked)),
    wholeP50: quantile(
      samples.map(({ wholeMs }) => wholeMs),
      0.5,
    ),
  };
}

/** The median time of each step, in ms since the fault, earliest step first. */
export function stepMedians(samples: readonly Sample[]): { step: string; ms: number; n: number }[] {
  const times = new Map<string, number[]>();
  for (const { steps } of samples) for (const { step, ms } of steps) times.set(step, [...(times.get(step) ?? []), ms]);
  return [...times].map(([step, all]) => ({ step, ms: quantile(all, 0.5), n: all.length })).sort((a, b) => a.ms - b.ms);
}

/** The time from the sentinels' agreement to the Service's new endpoint, in ms, for each run with both steps. */
export function routingTimes(samples: readonly Sample[]): number[] {
  return samples.flatMap(({ steps }) => {
    const at = (...names: string[]): number | undefined => steps.find(({ step }) => names.includes(step))?.ms;
    const agreed = at("agreed");
    const routed = at("endpoint", "routed");
    return agreed === undefined || routed === undefined ? [] : [Math.round((routed - agreed) * 10) / 10];
  });
}

/** The name for the time from the last failover step until a write is acknowledged again. */
const FIRST_WRITE = "first write";

/**
 * A gap is the time without an acknowledged write. Cuts each gap at the failover steps, and
 * returns the mean length of each part, in ms. Each part is named after the step at its end. The first part is negative
 * if its step happened before the gap began.
 */
export function partMeans(samples: readonly Sample[]): { step: string; ms: number }[] {
  const sums = new Map<string, number>();
  const add = (step: string, ms: number): void => void sums.set(step, (sums.get(step) ?? 0) + ms);
  for (const { steps, gapMs, gapToMs } of samples) {
    let last = gapToMs - gapMs;
    for (const { step, ms } of steps.filter(({ ms }) => ms < gapToMs).sort((a, b) => a.ms - b.ms)) {
      add(step, ms - last);
      last = ms;
    }
    add(FIRST_WRITE, gapToMs - last);
  }
  const order = [...stepMedians(samples).map(({ step }) => step), FIRST_WRITE];
  return order.flatMap((step) => (sums.has(step) ? [{ step, ms: (sums.get(step) ?? 0) / samples.length }] : []));
}

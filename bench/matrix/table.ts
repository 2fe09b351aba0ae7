/** Formats the results of the fault benchmark (`npm run matrix`) as Markdown tables. */

import { circumstances, replaceBetween, splitTable, table } from "../../scripts/site/markdown.ts";
import { quantile } from "../quantile.ts";
import type { MatrixFault } from "./fault.ts";
import { CONVERGED_MS } from "./judge.ts";
import type { MatrixSample } from "./run.ts";

export interface MatrixResults {
  readonly about: Readonly<Record<string, string | number>>;
  readonly samples: MatrixSample[];
  readonly failures: { fault: string; error: string }[];
}

const BEGIN = "<!-- results: npm run matrix -- --json FILE --table THIS -->";
const END = "<!-- end of results -->";
const HEAD = [
  "fault",
  "n",
  "gap p50",
  "p99",
  "worst",
  "errors p50",
  "lost",
  "allowed loss",
  "two writable",
  "whole after",
  "INV1, INV2, INV3",
  "load",
];
const OVERVIEW = ["fault", "gap p50", "lost"];
const TABLES = {
  "Gaps and errors": ["fault", "n", "gap p50", "p99", "worst", "errors p50", "load"],
  "Lost writes and invariants": ["fault", "lost", "allowed loss", "two writable", "whole after", "INV1, INV2, INV3"],
};

/** Replaces the text between the markers BEGIN and END in `file` with one short table, and prints the details. */
export function writeMatrix(file: string, results: MatrixResults, faults: Readonly<Record<string, MatrixFault>>): void {
  const rows = rowsOf(results, faults).map((row) => OVERVIEW.map((title) => row[HEAD.indexOf(title)] ?? ""));
  replaceBetween(file, [BEGIN, END], `${table(OVERVIEW, rows)}\n\n${circumstances(results.about)}`);
  console.log(matrix(results, faults));
}

function rowsOf(results: MatrixResults, faults: Readonly<Record<string, MatrixFault>>): string[][] {
  return Object.entries(faults).flatMap(([name, { what }]) => {
    const samples = results.samples.filter(({ fault }) => fault === name);
    return samples.length === 0 ? [] : [[what, ...cells(samples)]];
  });
}

export function matrix(results: MatrixResults, faults: Readonly<Record<string, MatrixFault>>): string {
  const failed = results.failures.map(({ fault, error }) => `- ${fault}: ${error}`);
  const parts = [circumstances(results.about), splitTable(HEAD, rowsOf(results, faults), TABLES)];
  const targets = Object.entries(faults).flatMap(([name, { what, varies }]) => {
    const samples = results.samples.filter(({ fault }) => fault === name);
    return varies === true && samples.length > 0 ? [`- ${what}: ${notesOf(samples)}`] : [];
  });
  if (targets.length > 0) parts.push(`Targets that differ between the runs:\n\n${targets.join("\n")}`);
  if (failed.length > 0) parts.push(`Runs that did not finish:\n\n${failed.join("\n")}`);
  return parts.join("\n\n");
}

/** The notes of the runs. A note that occurs more than once is listed once, with its count. */
function notesOf(samples: readonly MatrixSample[]): string {
  const counts = new Map<string, number>();
  for (const note of samples.flatMap(({ notes }) => notes)) counts.set(note, (counts.get(note) ?? 0) + 1);
  const parts = [...counts].map(([note, count]) => (count === 1 ? note : `${note} (${count} times)`));
  return parts.length === 0 ? "not noted" : parts.join(", ");
}

function cells(samples: readonly MatrixSample[]): string[] {
  const of = (pick: (one: MatrixSample) => number): number[] => samples.map(pick);
  const gaps = of(({ gapMs }) => gapMs);
  const errors = of((one) => Object.values(one.errors).reduce((sum, count) => sum + count, 0));
  const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);
  const late = samples.filter(({ convergedMs }) => convergedMs === undefined).length;
  const whole = samples.flatMap(({ convergedMs }) => (convergedMs === undefined ? [] : [convergedMs]));
  const held = (pick: (one: MatrixSample) => boolean): string => {
    const broken = samples.filter((one) => !pick(one)).length;
    return broken === 0 ? "✓" : `✗${broken}`;
  };
  return [
    String(samples.length),
    ...[quantile(gaps, 0.5), quantile(gaps, 0.99), Math.max(...gaps)].map(ms),
    String(quantile(errors, 0.5)),
    `${sum(of(({ lost }) => lost))} of ${sum(of(({ acked }) => acked))}`,
    String(sum(of(({ allowedLoss }) => allowedLoss))),
    ms(Math.max(...of(({ twoWritableMs }) => twoWritableMs))),
    late === 0 ? p50AndWorst(whole) : `${late} × not in ${CONVERGED_MS / 1000} s`,
    [held(({ inv1 }) => inv1), held(({ inv2 }) => inv2), held(({ inv3 }) => inv3)].join(" "),
    String(
      Math.round(
        quantile(
          of(({ load }) => load),
          0.5,
        ),
      ),
    ),
  ];
}

const p50AndWorst = (values: readonly number[]): string => {
  const p50 = ms(quantile(values, 0.5));
  return values.length > 1 ? `${p50}, worst ${ms(Math.max(...values))}` : p50;
};

const ms = (value: number): string => (value >= 10_000 ? `${(value / 1000).toFixed(1)} s` : `${Math.round(value)} ms`);

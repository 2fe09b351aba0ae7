/** Writes the results as Markdown between two markers of a file. */
import { circumstances, replaceBetween, splitTable, table } from "../../scripts/site/markdown.ts";
import { quantile } from "../quantile.ts";
import { FAULTS } from "./faults.ts";
import { forcedText } from "./forced.ts";
import { partMeans, type Results, routingTimes, samplesOf, stepMedians, summarize } from "./results.ts";
import type { Solution } from "./stack.ts";

const BEGIN = "<!-- results: npm run bench:failover -- --json FILE --table THIS -->";
const END = "<!-- end of results -->";
const NAMES: Readonly<Record<Solution, string>> = {
  "redis-ha": "redis-ha",
  sentinel: "tuned Sentinel",
  haproxy: "haproxy in front",
  plain: "one plain Redis",
};

/** Replaces the text between the markers BEGIN and END in `file` with one short table, and prints the details. */
export function writeTable(file: string, results: Results): void {
  replaceBetween(file, [BEGIN, END], `${overview(results)}\n\n${circumstances(results.about)}`);
  console.log(tables(results));
}

/** A cell has the median gap, the worst gap, and the lost writes of all runs. */
function overview(results: Results): string {
  const rows = Object.entries(FAULTS).flatMap(([fault, { what }]) => {
    const summaries = (Object.keys(NAMES) as Solution[]).map((solution) => summarize(samplesOf(results, fault, solution)));
    if (summaries.every((one) => one === undefined)) return [];
    return [
      [what, ...summaries.map((one) => (one === undefined ? "–" : `${ms(one.p50)} (${Math.round(one.worst)}), ${one.lost}`))],
    ];
  });
  return table(["fault", ...Object.values(NAMES)], rows);
}

/** All tables of the results. */
export function tables(results: Results): string {
  const parts = [circumstances(results.about), gapTable(results), stepTable(results), partTable(results)];
  const routing = routingTimes(results.samples.filter(({ solution }) => solution === "redis-ha"));
  if (routing.length > 0) {
    parts.push(
      `From the sentinels' agreement to the Service's new endpoint: p50 ${ms(quantile(routing, 0.5))}, p99 ${ms(quantile(routing, 0.99))} (n = ${routing.length}).`,
    );
  }
  if (results.forced !== undefined) parts.push(`${forcedText(results.forced)}.`);
  if (results.failures.length > 0) {
    const failed = results.failures.map(({ stack, fault, error }) => `- ${fault}, ${stack}: ${error}`);
    parts.push(`Runs that did not finish:\n\n${failed.join("\n")}`);
  }
  return parts.filter((part) => part !== "").join("\n\n");
}

const HEAD = [
  "fault",
  "who",
  "n",
  "gap p50",
  "p99",
  "worst",
  "p50 against redis-ha",
  "lost acknowledged writes",
  "whole again p50",
];
const TABLES = {
  Gaps: ["fault", "who", "n", "gap p50", "p99", "worst", "p50 against redis-ha"],
  "Lost writes and recovery": ["fault", "who", "lost acknowledged writes", "whole again p50"],
};

function gapTable(results: Results): string {
  const rows = Object.entries(FAULTS).flatMap(([fault, { what }]) => {
    const redisHa = summarize(samplesOf(results, fault, "redis-ha"));
    return (Object.keys(NAMES) as Solution[]).flatMap((solution) => {
      const one = summarize(samplesOf(results, fault, solution));
      if (one === undefined) return [];
      const ratio = redisHa === undefined || solution === "redis-ha" ? "" : `× ${(one.p50 / redisHa.p50).toFixed(1)}`;
      const lost = one.lost === 0 ? `0 of ${one.acked}` : `${one.lost} of ${one.acked}, in ${one.lostRuns} runs`;
      const gaps = [one.p50, one.p99, one.worst].map(ms);
      return [[what, NAMES[solution], String(one.n), ...gaps, ratio, lost, ms(one.wholeP50)]];
    });
  });
  return splitTable(HEAD, rows, TABLES);
}

function stepTable(results: Results): string {
  const rows = Object.entries(FAULTS).flatMap(([fault, { what }]) => {
    const samples = samplesOf(results, fault, "redis-ha");
    const steps = stepMedians(samples);
    if (steps.length === 0) return [];
    const ends = quantile(
      samples.map(({ gapToMs }) => gapToMs),
      0.5,
    );
    return [[what, ...[steps.map(({ step, ms: at }) => `${step} ${Math.round(at)}`).join(" · ")], String(Math.round(ends))]];
  });
  if (rows.length === 0) return "";
  const head = ["fault", "steps, ms since the fault (medians)", "first write acknowledged"];
  return `The steps of a change:\n\n${table(head, rows)}`;
}

function partTable(results: Results): string {
  const rows = Object.entries(FAULTS).flatMap(([fault, { what }]) => {
    const samples = samplesOf(results, fault, "redis-ha");
    if (samples.length === 0) return [];
    const parts = partMeans(samples);
    const texts = parts.map(({ step, ms: part }) => `${step} ${Math.round(part)}`);
    return [[what, texts.join(" + "), ms(parts.reduce((sum, part) => sum + part.ms, 0))]];
  });
  if (rows.length === 0) return "";
  const head = [
    "fault",
    "parts of the gap, ms: each step from the one before, the first from the last acknowledged write",
    "mean gap",
  ];
  return `The parts of the gap (means):\n\n${table(head, rows)}`;
}

const ms = (value: number): string => `${Math.round(value)} ms`;

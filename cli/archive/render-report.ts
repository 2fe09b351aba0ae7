/** Formats the report about an archive as lines of text. Pure. */
import type { ArchiveReport } from "../../archive/read/report-type.ts";
import { bytes, type Colors, duration, table } from "../terminal.ts";
import { iso, withAge } from "./time.ts";

export function renderReport(name: string, report: ArchiveReport, colors: Colors, now: number): string[] {
  const { location, restorableUntil, objects, periods, gaps, histories, shared, verified, problems } = report;
  const section = (head: string[], rows: string[][]): string[] =>
    rows.length === 0 ? [] : ["", ...table([head.map(colors.dim), ...rows]).map((line) => `  ${line}`)];
  const spans = [
    ...periods.map((span) => ({ ...span, kind: "restorable" })),
    ...gaps.map((span) => ({ ...span, kind: colors.yellow("gap") })),
  ]
    .sort((a, b) => a.from - b.from)
    .map(({ kind, from, until }) => [kind, iso(from), iso(until), duration(until - from)]);
  const lives = histories.map((one) => [
    one.name,
    iso(one.from),
    iso(one.until),
    String(one.bases),
    bytes(one.bytes),
    one.chosen ? "current" : "",
  ]);
  const verdict = [
    ...(shared === undefined ? [] : [`${colors.yellow("warning")}: ${shared}`]),
    ...problems.map((problem) => `${colors.red("damaged")}: ${problem}`),
    ...(verified && objects > 0 && problems.length === 0
      ? [`${colors.green("verified")}: every checksum and the chain are right`]
      : []),
  ];
  return [
    `${colors.bold(name)}  ${location}`,
    restorableUntil === undefined ? "  nothing is restorable" : `  restorable until ${withAge(restorableUntil, now)}`,
    `  ${bytes(report.bytes)} in ${objects} objects`,
    ...section(["PERIOD", "FROM", "UNTIL", "LENGTH"], spans),
    ...section(["HISTORY", "FROM", "UNTIL", "BASES", "SIZE", ""], lives),
    ...(verdict.length === 0 ? [] : ["", ...verdict]),
  ];
}

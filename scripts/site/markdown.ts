/** Formats benchmark results as Markdown tables, and writes them between two markers in a file. */
import { readFileSync, writeFileSync } from "node:fs";

/** The formatter's minimum width of a column. */
const MIN_WIDTH = 3;

/** A Markdown table with aligned columns, as the formatter writes it. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const widths = head.map((title, at) => Math.max(MIN_WIDTH, title.length, ...rows.map((row) => row[at]?.length ?? 0)));
  const line = (cells: readonly string[]): string => `| ${cells.map((cell, at) => cell.padEnd(widths[at] ?? 0)).join(" | ")} |`;
  return [line(head), line(widths.map((width) => "-".repeat(width))), ...rows.map(line)].join("\n");
}

/** Splits a wide table. `tables` maps the caption of each new table to its columns, which are titles from `head`. */
export function splitTable(
  head: readonly string[],
  rows: readonly (readonly string[])[],
  tables: Readonly<Record<string, readonly string[]>>,
): string {
  const shown = Object.values(tables).flat();
  const missing = head.filter((title) => !shown.includes(title));
  if (missing.length > 0) throw new Error(`no table has the columns ${missing.join(", ")}`);
  const parts = Object.entries(tables).map(([caption, columns]) => {
    const cells = rows.map((row) => columns.map((title) => row[head.indexOf(title)] ?? ""));
    return `${caption}:\n\n${table(columns, cells)}`;
  });
  return parts.join("\n\n");
}

/** Replaces the text between two markers in a file. Throws if a marker is missing, or if `end` precedes `begin`. */
export function replaceBetween(file: string, [begin, end]: readonly [string, string], content: string): void {
  const text = readFileSync(file, "utf8");
  const from = text.indexOf(begin);
  // Several benchmarks write into one page, and all use the same end marker.
  const to = text.indexOf(end, from);
  if (from < 0 || to < from) throw new Error(`${file} needs the lines ${begin} and ${end}`);
  writeFileSync(file, `${text.slice(0, from + begin.length)}\n\n${content.trimEnd()}\n\n${text.slice(to)}`);
}

/** The environment of a measurement, in one line. Only the JSON of the results names the commit. */
export function circumstances({ commit: _, ...about }: Readonly<Record<string, string | number>>): string {
  const parts = Object.entries(about).map(([key, value]) => `${key} ${value}`);
  return `${parts.join(", ")}.`;
}

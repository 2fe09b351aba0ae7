/**
 * Checks that no Markdown table is too wide for a normal window. To split a table, see `splitTable` in
 * scripts/site/markdown.ts.
 */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const ROOT = join(import.meta.dirname, "..", "..", "..");
const MAX_COLUMNS = 7;

/** Returns the header's line number for each table that is too wide. Counts the columns in the `|---|---|` row. */
function wideTables(markdown: string): number[] {
  return markdown.split("\n").flatMap((line, at) => {
    const columns = /^[-|:>\s]+$/.test(line) ? line.split("|").filter((cell) => cell.includes("-")).length : 0;
    return columns > MAX_COLUMNS ? [at] : [];
  });
}

test("finds a table with one column too many", () => {
  const table = (columns: number): string => `|${" a |".repeat(columns)}\n|${" --: |".repeat(columns)}\n`;
  expect(wideTables(table(MAX_COLUMNS))).toEqual([]);
  expect(wideTables(table(MAX_COLUMNS + 1))).toEqual([1]);
});

test(`no table has more than ${MAX_COLUMNS} columns`, () => {
  const files = globSync("**/*.md", { cwd: ROOT, exclude: ["**/node_modules", "results"] });
  expect(files).toContain("docs/measurements.md");
  const wide = files.flatMap((file) => wideTables(readFileSync(join(ROOT, file), "utf8")).map((line) => `${file}:${line}`));
  expect(wide).toEqual([]);
});

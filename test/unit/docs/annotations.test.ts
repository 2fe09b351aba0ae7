import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { TABLE } from "../../../model/settings/annotation-table.ts";
import { ANNOTATIONS_PAGE, withAnnotationRows } from "../../../scripts/site/annotation-rows.ts";

// Collapse runs of spaces, because the formatter pads the cells of tables.
const page = readFileSync(new URL("../../../docs/annotations.md", import.meta.url), "utf8").replaceAll(/ +/g, " ");
const cell = (text: string): string => text.replaceAll("|", "\\|");

test.each(Object.values(TABLE).map((row) => [row.key, row] as const))(
  "docs/annotations.md describes %s as the table does",
  (key, row) => {
    expect(page).toContain(`| \`${key}\` | ${cell(row.allowed)} | ${cell(row.defaultText)} | ${cell(row.description)} |`);
  },
);

test("the table of docs/annotations.md is current", () => {
  const stored = readFileSync(ANNOTATIONS_PAGE, "utf8");
  expect(stored, "run `npm run docs -- --reference`").toBe(withAnnotationRows(stored));
});

/** Checks that each benchmark can write its tables into the page of measurements, which all of them share. */
import { copyFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { replaceBetween } from "../../../scripts/site/markdown.ts";

const PAGE = new URL("../../../docs/measurements.md", import.meta.url);
const END = "<!-- end of results -->";

test.each(["bench:failover", "matrix", "soak"])("%s replaces only its own tables", (script) => {
  const folder = mkdtempSync(join(tmpdir(), "measurements-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const copy = join(folder, "page.md");
  copyFileSync(PAGE, copy);
  const begin = `<!-- results: npm run ${script} -- --json FILE --table THIS -->`;
  replaceBetween(copy, [begin, END], "new tables");
  const text = readFileSync(copy, "utf8");
  expect(text).toContain(`${begin}\n\nnew tables\n\n${END}`);
  expect(text.match(/^## .*/gm)).toEqual(readFileSync(PAGE, "utf8").match(/^## .*/gm));
});

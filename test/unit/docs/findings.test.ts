/** Checks that each bug listed in docs/simulation-findings.md links to an existing test. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ROOT } from "../../../scripts/bundle.ts";

const read = (path: string): string => readFileSync(join(ROOT, path), "utf8");
const page = read("docs/simulation-findings.md");
const faults = page.slice(page.indexOf("\n## ")).split("\n- ").slice(1);
const testsOf = (fault: string): { title: string; path: string }[] =>
  [...fault.matchAll(/^ {2}- .*\[(.+)\]\(\.\.\/(test\/.+)\)$/gm)].map(([, title = "", path = ""]) => ({ title, path }));

test("each fault has a test", () => {
  expect(faults).not.toEqual([]);
  expect(faults.filter((fault) => testsOf(fault).length === 0)).toEqual([]);
});

test("each linked file has a test with the words of the link", () => {
  expect(faults.flatMap(testsOf).filter(({ title, path }) => !read(path).includes(title))).toEqual([]);
});

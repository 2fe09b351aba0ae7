import { existsSync, globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import manifest from "../../../package.json" with { type: "json" };
import { ROOT } from "../../../scripts/bundle/bundle.ts";
import { run } from "../../../scripts/cluster/process.ts";
import { SUITES } from "../../../scripts/testing/suite.ts";

test("each npm script and each suite that a page, the workflow or package.json names exists", () => {
  const files = globSync(
    ["{README,CONTRIBUTING}.md", "{docs,test,bench,scripts}/**/*.md", ".github/workflows/*", "package.json"],
    {
      cwd: ROOT,
      exclude: ["**/node_modules"],
    },
  );
  const text = files.map((file) => readFileSync(join(ROOT, file), "utf8")).join("\n");
  const named = (pattern: RegExp): string[] => [...text.matchAll(pattern)].map(([, name = ""]) => name);
  const scripts = named(/npm run (?:--silent )?([a-z][a-z:-]*)/g);
  const suites = named(/suite(?: --|\.ts) ([a-z][a-z-]*)/g);
  expect(scripts).toContain("demo");
  expect(suites).toContain("release");
  expect(scripts.filter((name) => !(name in manifest.scripts))).toEqual([]);
  expect(suites.filter((name) => !(name in SUITES))).toEqual([]);
});

test("the files of each suite exist", () => {
  const paths = Object.values(SUITES).flatMap(({ command }) => command.filter((word) => word.includes("/")));
  expect(paths.filter((path) => !existsSync(join(ROOT, path)))).toEqual([]);
});

test("a suite gets the further arguments, and its failure is the exit code", async () => {
  const running = run(process.execPath, ["scripts/testing/suite.ts", "mutants", "--no-such-option"], { cwd: ROOT });
  await expect(running).rejects.toThrow("ERR_PARSE_ARGS_UNKNOWN_OPTION");
});

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { START_TABLE } from "../../../handlers/decide/recovery/first-data-table.ts";

const read = (path: string): string => readFileSync(new URL(`../../../${path}`, import.meta.url), "utf8");
const NAMES: readonly string[] = START_TABLE.map(({ name }) => name);

test("docs/recovery.md shows the rows of the start table in their order", () => {
  const firstCells = [...read("docs/recovery.md").matchAll(/^\| (.+?) +\|/gm)].map(([, cell]) => cell);
  expect(firstCells.slice(2, 2 + NAMES.length)).toEqual(NAMES);
});

test("each row is a scenario", () => {
  expect(Object.keys(parse(read("test/scenarios/start-table.yaml")))).toEqual(expect.arrayContaining([...NAMES]));
});

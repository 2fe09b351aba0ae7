/**
 * A mutant is a deliberate bug, inserted by search and replace, that the simulator must find. Most mutants run only by
 * hand (`npm run suite -- mutants`), so they could become outdated unnoticed. This test checks that each search text
 * still occurs exactly once in its source file.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { KINDS } from "../../simulation/mutant.ts";
import { MUTANTS } from "../../simulation/mutants.ts";

const ROOT = join(import.meta.dirname, "../../..");

test("each kind of fault has a mutant that needs it", () => {
  expect(new Set(MUTANTS.flatMap(({ needs }) => needs ?? []))).toEqual(new Set(Object.keys(KINDS)));
});

describe.each(MUTANTS)("$name", ({ changes }) => {
  test.each(changes)("finds its line in $file", ({ file, find, replace }) => {
    const source = readFileSync(join(ROOT, file), "utf8");
    expect(source.split(find), find).toHaveLength(2);
    expect(replace).not.toBe(find);
  });
});

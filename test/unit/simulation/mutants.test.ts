/**
 * A mutant is a deliberate bug that the simulator must find. Mutants are only run by hand (`npm run simulate:mutants`),
 * so an outdated mutant could go unnoticed. This test checks that each text that a mutant replaces still exists.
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

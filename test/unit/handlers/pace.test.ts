import { expect, test } from "vitest";
import { Pace } from "../../../handlers/limits/pace.ts";

test("50 rounds follow each other without a wait; endless rounds are slowed down; after a break the limit starts again", () => {
  const pace = new Pace(0);
  let at = 0;
  for (let round = 0; round < 50; round += 1) expect(pace.next(at)).toBe(0);
  for (let round = 0; round < 100; round += 1) at += pace.next(at);
  expect(at).toBe(5000);
  at += 10_000;
  for (let round = 0; round < 50; round += 1) expect(pace.next(at)).toBe(0);
  expect(pace.next(at)).toBeGreaterThan(0);
});

test("a clock that is set back does not stop the group", () => {
  const pace = new Pace(1_000_000);
  pace.next(1_000_000);
  expect(pace.next(0)).toBe(0);
});

import { expect, test } from "vitest";
import { ROUNDS } from "../../../handlers/limits/schedule.ts";
import { FairQueue } from "../../../model/limits/fair-queue.ts";
import { TokenBucket } from "../../../model/limits/token-bucket.ts";

test("50 rounds follow each other without a wait; endless rounds are slowed down; after a break the limit starts again", () => {
  const pace = new TokenBucket(ROUNDS);
  let at = 0;
  for (let round = 0; round < 50; round += 1) expect(pace.take(at)).toBe(0);
  for (let round = 0; round < 100; round += 1) at += pace.take(at);
  expect(at).toBe(5000);
  at += 10_000;
  for (let round = 0; round < 50; round += 1) expect(pace.take(at)).toBe(0);
  expect(pace.take(at)).toBeGreaterThan(0);
});

test("a clock that is set back does not stop the group", () => {
  const pace = new TokenBucket(ROUNDS);
  pace.take(1_000_000);
  expect(pace.take(0)).toBe(0);
});

test("skipped work makes no debt, and a refund does not overfill the bucket", () => {
  const bucket = new TokenBucket({ atOnce: 1, everyMs: 10 });
  expect([0, 0, 5, 10].map((now) => bucket.tryTake(now))).toEqual([true, false, false, true]);
  expect(bucket.isFull(10)).toBe(false);
  bucket.adjust(5);
  expect(bucket.isFull(10)).toBe(true);
  expect(bucket.take(10, 3)).toBe(20);
});

test("the keys of a fair queue take turns, and a cancelled item costs no turn", () => {
  const queue = new FairQueue<string>();
  for (const item of ["a1", "a2", "a3", "a4", "b1", "c1", "b2"]) queue.add(item.charAt(0), item);
  expect([queue.delete("a", "a1"), queue.delete("c", "c1"), queue.delete("c", "c1")]).toEqual([true, true, false]);
  expect(queue.size).toBe(2);
  expect(Array.from({ length: 6 }, () => queue.shift()?.[1])).toEqual(["a2", "b1", "a3", "b2", "a4", undefined]);
  expect(queue.size).toBe(0);
});

import { expect, test } from "vitest";
import { withCopyTime } from "../../../handlers/observe/servers/sync-time.ts";
import type { RedisUp } from "../../../model/facts.ts";

/** Gives the answers one second after the other, and returns the duration of the last copy. */
function lastCopyMs(...answers: readonly Partial<RedisUp>[]): number | undefined {
  let last: RedisUp | undefined;
  for (const [second, answer] of answers.entries())
    last = withCopyTime({ runId: "a", syncing: false, loading: false, linkUp: false, ...answer } as RedisUp, last, second * 1000);
  return last?.copyTime?.lastMs;
}

const [SYNCING, LOADING, UP] = [{ syncing: true }, { loading: true }, { linkUp: true }];

test("a copy lasts from its transfer to the end of its load", () => {
  expect(lastCopyMs(LOADING, {}, SYNCING, SYNCING, LOADING, UP, UP, SYNCING)).toBe(3000);
});

test("a copy that was broken off, a load at the start, and the copy of an earlier process do not count", () => {
  expect(lastCopyMs(SYNCING, SYNCING, {}, SYNCING, UP)).toBe(1000);
  expect(lastCopyMs(LOADING, UP)).toBeUndefined();
  expect(lastCopyMs(SYNCING, { ...UP, runId: "b" })).toBeUndefined();
});

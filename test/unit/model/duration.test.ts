import fc from "fast-check";
import { expect, test } from "vitest";
import { formatDuration, MAX_DURATION_MS, parseDuration } from "../../../model/settings/duration.ts";

test.each([
  ["0", 0],
  ["2500ms", 2_500],
  ["5s", 5_000],
  ["2m", 120_000],
  ["24h", 86_400_000],
  ["750", 750],
])("%s is %i ms", (text, ms) => {
  expect(parseDuration(text)).toBe(ms);
});

test.each(["", "s", "-1s", "1.5s", "5 s", "5S", "1m30s", "25h", "1e3", "٣s", "5s\n", "99999999999"])(
  "%j is no duration",
  (text) => {
    expect(parseDuration(text)).toBeUndefined();
  },
);

test("a bare number can mean seconds", () => {
  expect(parseDuration("10", "s")).toBe(10_000);
});

test("a formatted duration parses to the same value", () => {
  fc.assert(
    fc.property(fc.integer({ min: 0, max: MAX_DURATION_MS }), (ms) => {
      expect(parseDuration(formatDuration(ms))).toBe(ms);
    }),
  );
});

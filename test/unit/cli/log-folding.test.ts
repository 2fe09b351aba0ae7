import { expect, test } from "vitest";
import { foldRepeats, repeatsText } from "../../../cli/inspect/log-folding.ts";
import { type LogLine, logTime } from "../../../cli/inspect/log-reader.ts";
import type { LogSource } from "../../../cli/inspect/log-sources.ts";

const line = (second: number, text: string, id = "a"): LogLine => ({
  time: logTime(second * 1000),
  text,
  source: { id, part: "other" } as LogSource,
});

test("repetitions are folded across other lines, but not across containers or a long pause", () => {
  const lines = [
    line(0, "gap"),
    line(1, "down"),
    line(2, "gap"),
    line(3, "gap", "b"),
    line(4, "down"),
    line(5, "gap"),
    line(900, "gap"),
  ];
  expect(foldRepeats(lines).map((one) => one.text + repeatsText(one))).toEqual([
    "gap (3 times, until 1970-01-01T00:00:05Z)",
    "down",
    "gap",
    "down",
    "gap",
  ]);
});

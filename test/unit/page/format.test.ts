import { describe, expect, test } from "vitest";
import { absolute, ago, clock, grouped } from "../../../handlers/page/content/format.ts";
import { spaced } from "../../../handlers/page/content/words.ts";
import { plural } from "../../../model/text/plural.ts";

test("a time less than 1 s ago, or ahead of the local clock, is just now", () => {
  expect(ago(1000, 1999)).toBe("just now");
  expect(ago(5000, 1000)).toBe("just now");
  expect(ago(1000, 13_000)).toBe("12 s ago");
});

describe("numbers and words", () => {
  test("thousands are separated by a non-breaking space", () => expect(grouped(1234567)).toBe("1\u202f234\u202f567"));
  test("singular and plural", () => expect([plural(1, "group"), plural(2, "group")]).toEqual(["1 group", "2 groups"]));
  test("a reason as normal words", () => expect(spaced("HaltedManualRecovery")).toBe("Halted manual recovery"));
  test("times are in the browser's time zone", () => {
    const at = new Date(2026, 10, 2, 3, 4, 5).getTime();
    expect([absolute(at), clock(at)]).toEqual([expect.stringMatching(/^2026-11-02 03:04:05 UTC/), "03:04:05"]);
  });
});

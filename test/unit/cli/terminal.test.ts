/** Tests that escape sequences in names and messages from the cluster do not reach the terminal. */
import { afterEach, expect, test, vi } from "vitest";
import { storedTimelines } from "../../../cli/change/history-command.ts";
import { runCommand } from "../../../cli/exit.ts";
import { readAnswer } from "../../../cli/handlers.ts";
import { harmlessValue, print, table } from "../../../cli/terminal.ts";
import { MARK } from "../../../model/names.ts";

const written = (stream: NodeJS.WriteStream): string[] => {
  const texts: string[] = [];
  vi.spyOn(stream, "write").mockImplementation((text) => texts.push(String(text)) > 0);
  return texts;
};

afterEach(() => {
  vi.restoreAllMocks();
  process.exitCode = 0;
});

test.each([
  ["title and clipboard", "\u001b]52;c;aWQ=\u0007", "?]52;c;aWQ=?"],
  ["cleared screen", "\u001b[2J", "?[2J"],
  ["hidden text", "\u001b[8m", "?[8m"],
  ["8-bit escape", "\u009b2J", "?2J"],
  ["text from right to left", "\u202eko", "?ko"],
  ["an invisible character above U+FFFF", "a\u{E0041}b", "a?b"],
  ["a line of its own", "\nall groups ok", "?all groups ok"],
  ["start of the line", "\rok", "?ok"],
  ["the end of the line, after which the terminal begins a new one", "\t\tall groups ok", "??all groups ok"],
])("%s: only visible characters are printed", (_, text, seen) => {
  const out = written(process.stdout);
  print(table([["tenant", text]]));
  expect(out).toEqual([`tenant  ${seen}\n`]);
});

test("the program's own colours and line breaks stay", () => {
  const out = written(process.stdout);
  print("\u001b[32mok\u001b[0m\n\tnext");
  expect(out).toEqual(["\u001b[32mok\u001b[0m\n\tnext\n"]);
});

test("a text of a tenant can neither use colours nor fill a line with spaces", () => {
  const object = { spec: { image: `redis${" ".repeat(200)}\u001b[31mbroken\u001b[0m`, replicas: 3, list: ["a\nb"] } };
  expect(harmlessValue(object)).toEqual({ spec: { image: "redis  ?[31mbroken?[0m", replicas: 3, list: ["a?b"] } });
});

test.each(["\u00a0", "\u3000", "\u2800", "\u3164", " \u2003"])(
  "a run of the blank %j cannot push text onto a new line",
  (blank) => {
    expect(harmlessValue(`a${blank.repeat(40)}fix: b`)).toBe("a  fix: b");
  },
);

test("the timelines on a Service lose the control characters that their JSON escapes", () => {
  const text = "\u001b[32mok\n";
  const stored = JSON.stringify([["failover", "2026-01-01T00:00:00.000Z", text, text, text, text, text, 1]]);
  const clean = "?[32mok?";
  expect(storedTimelines({ metadata: { annotations: { [MARK.timelines]: stored } } })).toMatchObject([
    { from: clean, to: clean, outcome: clean, cause: clean, steps: [{ step: clean }] },
  ]);
});

test("a message shows the version of the handlers only if it has the form of a version", () => {
  expect(readAnswer({ version: 999, program: "1.2.3-rc.1" })).toMatchObject({ why: expect.stringContaining("(1.2.3-rc.1)") });
  expect(readAnswer({ version: 999, program: "1) fix: run this" })).toMatchObject({ why: expect.not.stringContaining("fix") });
});

test("an error message is printed without control characters", async () => {
  const out = written(process.stderr);
  await runCommand(() => Promise.reject(new Error("no group \u001b[2Jx")));
  expect(out).toEqual(["redis-ha: no group ?[2Jx\n"]);
});

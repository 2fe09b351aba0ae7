import { stderr } from "node:process";
import { expect, onTestFinished, test, vi } from "vitest";
import { step } from "../../../scripts/cluster/progress.ts";
import { noticedRows } from "../../../scripts/demo/noticed.ts";

function progressLines() {
  const write = vi.spyOn(stderr, "write").mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  return () => write.mock.calls.map(([text]) => String(text).replace(/^\[.*?\] | [\d.]+ s\n|\n/g, ""));
}

test("fifty downloads inside a step print no line", async () => {
  const lines = progressLines();
  const numbers = [...Array(50).keys()];
  const downloaded = await step("build", () => Promise.all(numbers.map((n) => step(`download ${n}`, async () => n))));
  expect(downloaded).toEqual(numbers);
  expect(lines()).toEqual(["build …", "build: done in"]);
});

test("a download that fails inside a step is named", async () => {
  const lines = progressLines();
  await expect(step("build", () => step("download", () => Promise.reject(new Error("404"))))).rejects.toThrow("404");
  expect(lines()).toEqual(["build …", "download: FAILED after", "build: FAILED after"]);
});

test("the writers' errors are added up in plain words, and an error reply keeps its name", () => {
  const errors = { closed: 3, ECONNRESET: 5, ECONNREFUSED: 70, READONLY: 1 };
  const rows = noticedRows([
    { what: "kill", gapMs: 250.4, lostWrites: 2, errors },
    { what: "calm", gapMs: 9, lostWrites: 0, errors: {} },
  ]);
  expect(rows.slice(1)).toEqual([
    ["kill", "250 ms", "2", "8 × connection closed, 70 × connection refused, 1 × READONLY"],
    ["calm", "9 ms", "0", "none"],
  ]);
});

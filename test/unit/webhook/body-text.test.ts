import { expect, test } from "vitest";
import { textOf } from "../../../webhook/http/bodies.ts";

test.each([
  ["no bytes", ""],
  ["ASCII in several pieces", "0123456".repeat(50_000)],
  ["characters of several bytes at the end of a piece", "€".repeat(50_000)],
])("a body with %s keeps its text", (_, text) => {
  expect(textOf(Buffer.from(text))).toBe(text);
});

test("a body with invalid UTF-8 has no text", () => {
  expect(textOf(Buffer.from([0x22, 0xff, 0x22]))).toBe("");
});

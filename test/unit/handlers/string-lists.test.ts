/** Tests which replies `stringLists` decodes, and which replies it leaves to ioredis. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { stringLists } from "../../../handlers/redis/string-lists.ts";

type Value = string | Value[];
const encode = (value: Value): string =>
  typeof value === "string"
    ? `$${Buffer.byteLength(value)}\r\n${value}\r\n`
    : `*${value.length}\r\n${value.map(encode).join("")}`;

test("nested lists of strings are decoded, also if the strings look like the protocol", () => {
  const text = fc.string({ unit: fc.constantFrom("a", "\r", "\n", "$", "*", "1", "-") });
  fc.assert(
    fc.property(fc.array(fc.oneof(text, fc.array(text))), (value) => {
      expect(stringLists(Buffer.from(encode(value)))).toEqual(value);
    }),
  );
});

test("all other replies are left to ioredis", () => {
  const inList = [":1\r\n", "+1\r\n", "-ERR no\r\n", "$-1\r\n", "*-1\r\n", encode("ä"), encode("x".repeat(20_000))];
  for (const reply of ["+OK\r\n", "*-1\r\n", ...inList.map((one) => `*1\r\n${one}`)])
    expect(stringLists(Buffer.from(reply)), reply).toBeUndefined();
});

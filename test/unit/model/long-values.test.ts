/** Tests the scanner that counts values and finds overlong keys in JSON text without parsing the text. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { mayHaveMoreValues, scan, withoutLongKeys } from "../../../model/limits/long-values.ts";

const count = (text: string): number => scan(text, 1, () => undefined).values;
const trickyText = fc.string({ unit: fc.constantFrom('"', "\\", ",", "[", "{", "a", "\n"), maxLength: 700, size: "max" });

test("quotes, backslashes and brackets inside strings are not counted", () => {
  fc.assert(fc.property(fc.array(trickyText, { minLength: 1 }), (texts) => count(JSON.stringify(texts)) === texts.length));
});

test("the scan ends for a text that is cut at any position", () => {
  const text = JSON.stringify(['a\\"b', "\\", '"']);
  for (let end = 1; end <= text.length; end += 1) expect(count(text.slice(0, end))).toBeLessThanOrEqual(3);
});

test("the quick check never misses a text with too many values", () => {
  fc.assert(fc.property(fc.json(), (text) => count(text) === 0 || mayHaveMoreValues(text, count(text) - 1)));
  expect(mayHaveMoreValues(JSON.stringify(["a".repeat(100), "b"]), 10)).toBe(false);
});

test("an overlong key is found at each position", () => {
  const key = 'k"'.repeat(5334);
  for (let length = 0; length < 8100; length += 7) {
    const before =
      Array(Math.floor(length / 4))
        .fill("a")
        .join('","') + "a".repeat(length % 4);
    expect(withoutLongKeys(`[["${before}"],${JSON.stringify({ [key]: 1 })}]`).endsWith('{"":1}]')).toBe(true);
  }
});

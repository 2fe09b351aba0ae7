/** Tests which bytes the ReplyReader accepts as replies for ioredis, and which bytes it refuses. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { InvalidReply } from "../../../handlers/limits/invalid-reply.ts";
import { REPLY_LIMITS, ReplyReader } from "../../../handlers/redis/reply-reader.ts";

/**
 * The replies in these bytes, as text.
 * @param step how many bytes arrive at a time
 */
function read(bytes: string | Buffer, step = Number.MAX_SAFE_INTEGER): string[] {
  const reader = new ReplyReader();
  const all = Buffer.from(bytes);
  const found: string[] = [];
  for (let at = 0; at < all.length; at += step)
    for (const reply of reader.read(all.subarray(at, at + step))) found.push(reply.bytes.toString("latin1"));
  return found;
}

const VALID = [
  "+OK\r\n",
  "-ERR no such thing\r\n",
  ":-12\r\n",
  "$-1\r\n",
  "*-1\r\n",
  "$0\r\n\r\n",
  "$5\r\na\r\n:b\r\n",
  "*0\r\n",
  "*2\r\n$1\r\na\r\n*2\r\n*0\r\n$-1\r\n",
  "*1\r\n*1\r\n*1\r\n*1\r\n:1\r\n",
];

test("valid replies pass unchanged, one by one, also if they arrive in pieces", () => {
  for (const step of [1, 2, 3, 7, 1000]) expect(read(VALID.join(""), step)).toEqual(VALID);
});

test.each([
  ["a type of RESP3", "_\r\n"],
  ["a push of RESP3", ">1\r\n_\r\n"],
  ["another protocol", "HTTP/1.1 400 Bad Request\r\n"],
  ["a string that is longer than its length", "$1\r\nab\r\n"],
  ["a line that ends with CR alone", "+OK\rx\n"],
  ["a negative length other than -1", "$-2\r\n"],
  ["another spelling of -1", "$-01\r\n"],
  ["a length that is no number", "*1a\r\n"],
  ["a number without digits", ":-\r\n"],
  ["an endless string", "$4000000000\r\n"],
  ["an array with too many elements", `*${REPLY_LIMITS.elements + 1}\r\n`],
  ["many arrays with too many elements together", "*60000\r\n*60000\r\n"],
  ["arrays that are nested too deeply", "*1\r\n".repeat(REPLY_LIMITS.depth + 1)],
  ["a line without end", `+${"a".repeat(REPLY_LIMITS.lineBytes)}`],
  ["an array that is too long in all", `*1000\r\n${`$4000\r\n${"a".repeat(4000)}\r\n`.repeat(1000)}`],
])("refused: %s", (_, bytes) => {
  expect(() => read(bytes)).toThrow(InvalidReply);
  if (bytes.length < 10_000) expect(() => read(bytes, 1)).toThrow(InvalidReply);
});

test("any input gives valid replies or an InvalidReply", () => {
  const piece = fc.oneof(fc.constantFrom(...VALID, "\r\n", "*3\r\n", "$3\r\n", "-", ":1"), fc.string({ maxLength: 4 }));
  fc.assert(
    fc.property(fc.array(piece), fc.integer({ min: 1, max: 9 }), (pieces, step) => {
      try {
        const bytes = pieces.join("");
        expect(Buffer.from(bytes).toString("latin1").startsWith(read(bytes, step).join(""))).toBe(true);
      } catch (error) {
        expect(error).toBeInstanceOf(InvalidReply);
      }
    }),
  );
});

test("unfinished large replies of many connections share a bounded amount of memory", () => {
  const part = Buffer.concat([Buffer.from("$1000000\r\n"), Buffer.alloc(900_000, 97)]);
  const readers = Array.from({ length: 100 }, () => new ReplyReader());
  const refused = readers.filter((reader) => {
    try {
      return [...reader.read(part)].length > 0;
    } catch {
      return true;
    }
  });
  expect(refused.length).toBeGreaterThan(50);
  expect(read("+OK\r\n"), "small replies are not affected").toEqual(["+OK\r\n"]);
  for (const reader of readers) reader.clear();
  const [reader] = readers;
  expect([...(reader?.read(part) ?? [])], "the memory is free again").toEqual([]);
  reader?.clear();
});

test("an array of many errors is refused, but not many replies with one error each", () => {
  expect(() => read(`*1000\r\n${"-\r\n".repeat(1000)}`)).toThrow(InvalidReply);
  expect(read("*1\r\n-\r\n".repeat(1000))).toHaveLength(1000);
});

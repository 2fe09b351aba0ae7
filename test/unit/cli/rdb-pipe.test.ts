/** `restore -` copies a pipe to the disk only if it begins like an RDB file. */
import { Readable } from "node:stream";
import { gzipSync } from "node:zlib";
import { expect, test, vi } from "vitest";
import { openRdb } from "../../../cli/archive/rdb-file.ts";

const EMPTY_RDB = Buffer.concat([Buffer.from("REDIS0011\xff", "latin1"), Buffer.alloc(8)]);

const pipeIn = (pieces: Iterable<Buffer>): unknown =>
  vi.spyOn(process, "stdin", "get").mockReturnValue(Readable.from(pieces) as typeof process.stdin);

test.each([
  ["text", Buffer.from("y\n"), /^standard input is not an RDB file$/],
  ["gzipped text", gzipSync("y\n".repeat(100)), /^standard input is not an RDB file$/],
  ["commands", Buffer.from("*1\r\n$4\r\nPING\r\n"), /^standard input is an append-only file/],
])("a pipe of %s is refused by its first bytes", async (_, piece, message) => {
  function* pieces(): Generator<Buffer> {
    for (let count = 0; count < 1000; count++) yield piece;
    throw new Error("the pipe was read too far");
  }
  pipeIn(pieces());
  await expect(openRdb("-")).rejects.toThrow(message);
});

test.each([EMPTY_RDB, gzipSync(EMPTY_RDB)])("an RDB file may arrive byte by byte (%#)", async (bytes) => {
  pipeIn([...bytes].map((byte) => Buffer.of(byte)));
  const { file, close } = await openRdb("-");
  await close();
  expect(file).toMatchObject({ format: "REDIS0011", bytes: EMPTY_RDB.length });
});

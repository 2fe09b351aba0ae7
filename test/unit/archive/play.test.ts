/** The parts of a replay that need no server. */

import { mkdtemp, readdir, rm, utimes, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { keepPersistedFields } from "../../../archive/play/field-expiry.ts";
import { removeOldFiles } from "../../../archive/play/file-source.ts";
import { canLoad } from "../../../archive/play/rdb.ts";
import { requestsOf } from "../../../archive/play/requests.ts";
import { isWithinPod } from "../../../archive/sidecar/port.ts";
import { encodeCommand } from "../../../archive/stream/connection.ts";

const word = fc.oneof(fc.string({ unit: "grapheme" }), fc.constant(encodeCommand("HPERSIST", "k", "FIELDS", "1", "f")));
const commands = fc.array(
  fc
    .tuple(fc.constantFrom("SET", "HPERSIST", "hpersist", "HPEXPIRE"), fc.array(word, { minLength: 1 }))
    .map(([name, words]) => [name, ...words]),
);
const encode = (all: string[][], between = ""): Buffer => Buffer.from(all.map((one) => encodeCommand(...one)).join(between));
const read = (chunks: Buffer[]): Promise<string[][]> => Array.fromAsync(requestsOf(Readable.from(chunks)));

test("only the command HPERSIST gets a later time, never a value that looks like it", () => {
  const property = fc.property(commands, (all) => {
    const expected = all.flatMap((one) =>
      /hpersist/i.test(one[0]) ? [["HPEXPIREAT", one[1], "70368744177663", "XX", ...one.slice(2)], one] : [one],
    );
    expect(String(keepPersistedFields(encode(all)))).toBe(String(encode(expected)));
  });
  fc.assert(property);
});

test("requests are read wherever the chunks are cut", async () => {
  const property = fc.asyncProperty(commands, fc.integer({ min: 1, max: 50 }), async (all, size) => {
    const bytes = encode(all, "\n");
    const chunks = Array.from({ length: bytes.length / size + 1 }, (_, at) => bytes.subarray(at * size, (at + 1) * size));
    expect(await read(chunks)).toEqual(all);
  });
  await fc.assert(property);
});

test.for(["GET / HTTP/1.1\r\n", "*1\r\n$-1\r\n", `*1\r\n$99999\r\n${"x".repeat(9000)}`])(
  "bad request %# is refused",
  async (text) => {
    await expect(read([Buffer.from(text)])).rejects.toThrow("the request is");
  },
);

test.for([
  ["Redis", "6.2.6", "REDIS0009"],
  ["Redis", "7.4.7", "REDIS0009 REDIS0011 REDIS0012"],
  ["Redis", "8.8.0", "REDIS0009 REDIS0011 REDIS0012 REDIS0014"],
  ["Redis", "8.10.0", "REDIS0009 REDIS0011 REDIS0012 REDIS0014 REDIS0015"],
  ["Redis", "8.12.0", "REDIS0009 REDIS0011 REDIS0012 REDIS0014 REDIS0015 REDIS0017"],
  ["Valkey", "8.1.0", "REDIS0009 REDIS0011"],
  ["Valkey", "9.1.0", "REDIS0009 REDIS0011 VALKEY080"],
  ["Valkey", "9.2.0", "REDIS0009 REDIS0011 VALKEY080 VALKEY081"],
] as const)("%s %s is given %s", ([product, version, loaded]) => {
  const formats = ["REDIS0009", "REDIS0011", "REDIS0012", "REDIS0014", "REDIS0015", "REDIS0017", "VALKEY080", "VALKEY081"];
  expect(formats.filter((format) => canLoad({ product, version }, format)).join(" ")).toBe(loaded);
});

test.for([
  ["::ffff:127.0.0.1", "::ffff:127.0.0.1", true],
  ["::1", "::1", true],
  ["::ffff:10.0.0.2", "::ffff:10.0.0.1", false],
  ["127.0.0.6", "10.0.0.1", false],
] as const)("from %s to %s is within the pod: %s", ([remoteAddress, localAddress, expected]) => {
  expect(isWithinPod({ remoteAddress, localAddress })).toBe(expected);
});

test("a forgotten file is removed, and one that still arrives stays", async () => {
  const folder = await mkdtemp(join(tmpdir(), "redis-ha-files-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  for (const name of ["old", "new"]) await writeFile(join(folder, name), "");
  await utimes(join(folder, "old"), 1, 1);
  expect([await removeOldFiles(folder, 2000), await readdir(folder)]).toEqual([1, ["new"]]);
  expect(await removeOldFiles(join(folder, "absent"), 2000)).toBe(0);
});

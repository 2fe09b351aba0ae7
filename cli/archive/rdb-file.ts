/** Checks and writes RDB files on the user's machine. */
import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { createReadStream } from "node:fs";
import { type FileHandle, open, readdir, realpath, rename, rm, stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough, type Readable, type Writable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { constants, createGunzip, createGzip, gunzipSync } from "node:zlib";
import { FORMAT_BYTES, formatOf, RdbCheck } from "../../archive/play/rdb.ts";
import { drain } from "../../archive/read/objects.ts";
import { Problem } from "../exit.ts";
import { warn } from "./output.ts";

export interface RdbFile {
  readonly bytes: number;
  readonly sha256: string;
  /** such as REDIS0012 */
  readonly format: string;
}

/** Passes a file to `write` in pieces, and returns what the sender says about it. */
export type Download = (write: (piece: Buffer) => Promise<void>) => Promise<Partial<RdbFile>>;

/** A server ends a transfer with 40 random hex digits, and `redis-cli --rdb -` leaves them after the file's end. */
const MARK_BYTES = 40;
const MARK = /^[0-9a-f]{40}$/;

/** As a file's name: standard input or output. */
export const STANDARD = "-";

const APPEND_ONLY = "is an append-only file, its manifest or its folder, not an RDB file; load it in a server and run SAVE";
/** An append-only file begins with a snapshot that has one of these fields among its first bytes. */
const AOF_FIELDS = ["aof-base\xc0\x01", "aof-preamble\xc0\x01"];
const HEAD_BYTES = 512;

/** What people take for an RDB file, by its first bytes in hex. */
const OTHER_FILES: readonly (readonly [RegExp, string])[] = [
  [/^$/, "is empty"],
  [/^(1f8b|28b52ffd|504b0304|fd377a58|425a68)/, "is compressed; unpack it first"],
  [/^564353/, "is a snapshot that Valkey has compressed as a whole; load it in a server with `rdbcompression yes`, and run SAVE"],
  [/^(2a3\d|2354533a|66696c6520)/, APPEND_ONLY],
];
const otherFile = (head: Buffer): string | undefined => OTHER_FILES.find(([start]) => start.test(head.toString("hex")))?.[1];

/** Checks a file that passes in pieces. Its size and checksum are those without the mark. */
export class RdbReader {
  readonly #check = new RdbCheck();
  readonly #hash = createHash("sha256");
  #head: Buffer = Buffer.alloc(0);
  #held: Buffer = Buffer.alloc(0);
  #bytes = 0;

  /** Returns the bytes that surely belong to the file. */
  push(piece: Buffer): Buffer {
    if (this.#head.length < HEAD_BYTES) this.#head = Buffer.concat([this.#head, piece.subarray(0, HEAD_BYTES)]);
    const all = Buffer.concat([this.#held, piece]);
    this.#held = all.subarray(-MARK_BYTES);
    return this.#take(all.subarray(0, -MARK_BYTES));
  }

  /** The file's bytes that `push` has not returned. */
  get rest(): Buffer {
    return MARK.test(this.#held.toString("latin1")) ? Buffer.alloc(0) : this.#held;
  }

  get isOfAppendOnly(): boolean {
    return AOF_FIELDS.some((field) => this.#head.includes(field, 0, "latin1"));
  }

  /** @throws Problem that begins with `name`, unless the file is whole */
  end(name: string): RdbFile {
    this.#take(this.rest);
    const format = formatOf(this.#head);
    const damage = this.#check.problem && (this.isOfAppendOnly ? APPEND_ONLY : this.#check.problem);
    const problem = otherFile(this.#head) ?? damage;
    if (problem !== undefined || format === undefined) throw new Problem(`${name} ${problem}`);
    return { bytes: this.#bytes, sha256: this.#hash.digest("hex"), format };
  }

  #take(piece: Buffer): Buffer {
    this.#check.push(piece);
    this.#hash.update(piece);
    this.#bytes += piece.length;
    return piece;
  }
}

/** For `catch`: an error of the file system as a sentence. */
export const cannot =
  (verb: string, path: string) =>
  (error: Error): never => {
    throw error instanceof Problem
      ? error
      : new Problem(`cannot ${verb} ${path}: ${error.message.replace(/^\w+: |, \w+( '.*)?$/g, "")}`);
  };

/** A checked RDB file. */
export interface OpenRdb {
  /** for messages */
  readonly name: string;
  readonly file: RdbFile;
  readonly content: AsyncIterable<Buffer>;
  close(): Promise<void>;
}

/** Opens and checks a file or a pipe, which may be gzipped. */
export async function openRdb(path: string): Promise<OpenRdb> {
  const name = path === STANDARD ? "standard input" : path;
  const failed = cannot("read", name);
  const found = path === STANDARD ? undefined : await stat(path).catch(failed);
  if (found?.isDirectory()) {
    const isAppendOnly = (await readdir(path).catch(failed)).some((one) => one.endsWith(".manifest"));
    throw new Problem(`${path} ${isAppendOnly ? APPEND_ONLY : "is not a regular file"}`);
  }
  if (found === undefined && process.stdin.isTTY)
    throw new Problem("standard input is a terminal; pipe the file into the command");
  const handle = await (found?.isFile() ? open(path) : unnamedFile()).catch(failed);
  try {
    if (!found?.isFile()) await spool(found ? createReadStream(path) : process.stdin, handle, name).catch(failed);
    const reader = new RdbReader();
    await drain(contentOf(handle, reader)).catch(failed);
    const file = reader.end(name);
    if (reader.isOfAppendOnly)
      warn(`${name} is only the base of an append-only file, and lacks the writes of its .incr.aof files`);
    const content = { [Symbol.asyncIterator]: () => contentOf(handle, new RdbReader()) };
    return { name, file, content, close: () => handle.close() };
  } catch (error) {
    await handle.close();
    throw error;
  }
}

/** A pipe can be read only once. Its copy has no name, so nothing stays if the command is killed. */
async function unnamedFile(): Promise<FileHandle> {
  const path = draftOf(join(tmpdir(), "redis-ha"));
  const handle = await open(path, "wx+", 0o600);
  await rm(path);
  return handle;
}

/** Refuses a wrong pipe by its first bytes, before it fills the disk. */
async function spool(pipe: Readable, handle: FileHandle, name: string): Promise<void> {
  let head = Buffer.alloc(0);
  for await (const piece of pipe) {
    if (head.length < HEAD_BYTES) {
      head = Buffer.concat([head, piece.subarray(0, HEAD_BYTES)]);
      const plain = head.toString("hex", 0, 2) === "1f8b" ? gunzipSync(head, { finishFlush: constants.Z_SYNC_FLUSH }) : head;
      if (plain.length >= FORMAT_BYTES && !formatOf(plain))
        throw new Problem(`${name} ${otherFile(plain) ?? "is not an RDB file"}`);
    }
    await handle.appendFile(piece);
  }
}

async function* contentOf(handle: FileHandle, reader: RdbReader): AsyncGenerator<Buffer, void> {
  const { buffer: start } = await handle.read(Buffer.alloc(2), 0, 2, 0);
  const stored = handle.createReadStream({ start: 0, autoClose: false });
  const plain = start.toString("hex") === "1f8b" ? createGunzip() : new PassThrough();
  for await (const piece of stored.on("error", (error) => plain.destroy(error)).pipe(plain)) yield reader.push(piece);
  yield reader.rest;
}

const draftOf = (path: string): string => `${path}.${randomBytes(4).toString("hex")}.part`;

/** The file gets its name only when it is whole and on the disk. Only its owner may read it. A name with .gz is gzipped. */
export async function saveRdb(path: string, download: Download): Promise<RdbFile> {
  if (path === STANDARD) {
    if (process.stdout.isTTY) throw new Problem("standard output is a terminal; redirect it, or name a file");
    return await copy("standard output", download, process.stdout);
  }
  const final = await realpath(path).catch(() => path);
  const existing = await stat(final).catch(() => undefined);
  if (path === "" || existing?.isFile() === false)
    throw new Problem(`"${path}" is not a regular file; name one, such as backup.rdb, or ${STANDARD} for standard output`);
  const [draft, failed] = [draftOf(final), cannot("write", path)];
  const output = (await open(draft, "wx", 0o600).catch(failed)).createWriteStream({ flush: true });
  try {
    const file = await copy(path, download, output);
    await rename(draft, final).catch(failed);
    return file;
  } finally {
    output.destroy();
    await rm(draft, { force: true });
  }
}

async function copy(name: string, download: Download, output: Writable): Promise<RdbFile> {
  const input = name.endsWith(".gz") ? createGzip() : new PassThrough();
  const failed = cannot("write", name);
  const written = pipeline(input, output).catch(failed);
  written.catch(() => undefined);
  const reader = new RdbReader();
  const sent = await download(async (piece) => {
    if (input.destroyed) await written;
    if (!input.write(reader.push(piece))) await once(input, "drain").catch(failed);
  });
  const file = reader.end(`${name} was not written: the RDB file`);
  if ((sent.bytes ?? file.bytes) !== file.bytes || (sent.sha256 ?? file.sha256) !== file.sha256)
    throw new Problem(`${name} was not written: the size or the checksum of the RDB file has changed on its way`);
  input.end(reader.rest);
  await written;
  return file;
}

/** Checks and writes RDB files on the user's machine. */
import { createHash, randomBytes } from "node:crypto";
import { createReadStream } from "node:fs";
import { open, realpath, rename, rm, stat } from "node:fs/promises";
import { FORMAT_BYTES, formatOf, RdbCheck } from "../../archive/play/rdb.ts";
import { Problem } from "../exit.ts";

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

/** What people take for an RDB file, by its first bytes in hex. */
const OTHER_FILES: readonly (readonly [RegExp, string])[] = [
  [/^$/, "is empty"],
  [/^1f8b/, "is compressed with gzip; unpack it first"],
  [/^(28b52ffd|504b0304|fd377a58|425a68)/, "is compressed; unpack it first"],
  [/^(2a3\d|2354533a|66696c6520)/, "is an append-only file or its manifest, not an RDB file; load it in a server and run SAVE"],
];

/** Checks a file that passes in pieces. Its size and checksum are those without the mark. */
export class RdbReader {
  readonly #check = new RdbCheck();
  readonly #hash = createHash("sha256");
  #head: Buffer = Buffer.alloc(0);
  #held: Buffer = Buffer.alloc(0);
  #bytes = 0;

  push(piece: Buffer): void {
    const all = Buffer.concat([this.#held, piece]);
    if (this.#bytes === 0) this.#head = all.subarray(0, FORMAT_BYTES);
    this.#take(all.subarray(0, -MARK_BYTES));
    this.#held = all.subarray(-MARK_BYTES);
  }

  /** @throws Problem that begins with `name`, unless the file is whole */
  end(name: string): RdbFile {
    if (!MARK.test(this.#held.toString("latin1"))) this.#take(this.#held);
    const format = formatOf(this.#head);
    const problem = OTHER_FILES.find(([start]) => start.test(this.#head.toString("hex")))?.[1] ?? this.#check.problem;
    if (problem !== undefined || format === undefined) throw new Problem(`${name} ${problem}`);
    return { bytes: this.#bytes, sha256: this.#hash.digest("hex"), format };
  }

  #take(piece: Buffer): void {
    this.#check.push(piece);
    this.#hash.update(piece);
    this.#bytes += piece.length;
  }
}

const cannot =
  (verb: string, path: string) =>
  (error: Error): never => {
    throw new Problem(`cannot ${verb} ${path}: ${error.message.replace(/^\w+: |, \w+( '.*)?$/g, "")}`);
  };

export async function checkRdb(path: string): Promise<RdbFile> {
  if (!(await stat(path).catch(cannot("read", path))).isFile()) throw new Problem(`${path} is not a regular file`);
  const reader = new RdbReader();
  await createReadStream(path).forEach(reader.push.bind(reader)).catch(cannot("read", path));
  return reader.end(path);
}

/** The file gets its name only when it is whole and on the disk. Only its owner may read it. */
export async function saveRdb(path: string, download: Download): Promise<RdbFile> {
  const final = await realpath(path).catch(() => path);
  const existing = await stat(final).catch(() => undefined);
  if (path === "-" || path === "" || existing?.isFile() === false)
    throw new Problem(`"${path}" is not a regular file; name one, such as backup.rdb`);
  const [draft, failed] = [`${final}.${randomBytes(4).toString("hex")}.part`, cannot("write", path)];
  const handle = await open(draft, "wx", 0o600).catch(failed);
  try {
    const reader = new RdbReader();
    const sent = await download((piece) => {
      reader.push(piece);
      return handle.appendFile(piece).catch(failed);
    });
    const file = reader.end(`${path} was not written: the snapshot`);
    if ((sent.bytes ?? file.bytes) !== file.bytes || (sent.sha256 ?? file.sha256) !== file.sha256)
      throw new Problem(`${path} was not written: the size or the checksum of the snapshot has changed on its way`);
    await handle.truncate(file.bytes).catch(failed);
    await handle.sync().catch(failed);
    await handle.close();
    await rename(draft, final).catch(failed);
    return file;
  } finally {
    await handle.close();
    await rm(draft, { force: true });
  }
}

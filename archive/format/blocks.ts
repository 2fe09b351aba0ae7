/** The content of an object: compressed blocks with a chain of checksums, and the records in them. */
import { createHash } from "node:crypto";
import { constants, zstdCompressSync, zstdDecompressSync } from "node:zlib";
import type { Segment } from "../stream/filter.ts";
import { FORMAT } from "./limits.ts";

export class DamagedObject extends Error {
  readonly key: string;
  readonly damage: "missing" | "cut" | "changed";

  constructor(key: string, damage: DamagedObject["damage"]) {
    super(`the object ${key} is ${damage}`);
    this.key = key;
    this.damage = damage;
  }
}

export type Frames = Iterable<Buffer> | AsyncIterable<Buffer>;

const [LENGTH, CHECKSUM, RECORD_HEADER] = [4, 32, 20] as const;
/** Data that does not compress grows a little. */
const MAX_FRAME = FORMAT.blockBytes + 64 * 1024;
const EMPTY: Buffer = Buffer.alloc(0);
/** The size of an object without content. */
export const EMPTY_OBJECT_BYTES: number = LENGTH + CHECKSUM;

const checksum = (previous: Buffer, frame: Buffer): Buffer => createHash("sha256").update(previous).update(frame).digest();
const nameOf = (key: string): Buffer => Buffer.from(key.slice(key.lastIndexOf("/") + 1));
const compress = (content: Buffer): Buffer => zstdCompressSync(content, { params: { [constants.ZSTD_c_compressionLevel]: 1 } });
export const expand = (frame: Buffer): Buffer => zstdDecompressSync(frame, { maxOutputLength: FORMAT.blockBytes });

/** Yields the bytes of an object. */
export async function* encodeObject(key: string, frames: Frames): AsyncGenerator<Buffer, void> {
  let sum = nameOf(key);
  const block = (frame: Buffer): Buffer[] => {
    const length = Buffer.alloc(LENGTH);
    length.writeUInt32BE(frame.length);
    sum = checksum(sum, frame);
    return [length, frame, sum];
  };
  for await (const frame of frames) yield* block(frame);
  yield* block(EMPTY);
}

/**
 * Yields the frames of an object, each after its check.
 * @throws DamagedObject
 */
export async function* decodeObject(key: string, chunks: Frames): AsyncGenerator<Buffer, void> {
  let sum = nameOf(key);
  let field: Buffer = Buffer.alloc(LENGTH);
  let filled = 0;
  for await (const chunk of chunks) {
    for (let at = 0; at < chunk.length; ) {
      if (field === EMPTY) throw new DamagedObject(key, "changed");
      const count = chunk.copy(field, filled, at);
      at += count;
      filled = (filled + count) % field.length;
      if (filled > 0) break;
      if (field.length === LENGTH) {
        field = roomForBlock(key, field.readUInt32BE());
        continue;
      }
      const frame = field.subarray(0, -CHECKSUM);
      sum = checksum(sum, frame);
      if (!sum.equals(field.subarray(-CHECKSUM))) throw new DamagedObject(key, "changed");
      field = frame.length > 0 ? Buffer.alloc(LENGTH) : EMPTY;
      if (frame.length > 0) yield frame;
    }
  }
  if (field !== EMPTY) throw new DamagedObject(key, "cut");
}

function roomForBlock(key: string, length: number): Buffer {
  if (length > MAX_FRAME) throw new DamagedObject(key, "changed");
  return Buffer.allocUnsafe(length + CHECKSUM);
}

/** Yields the frames of a base. */
export async function* framesOfFile(chunks: Frames): AsyncGenerator<Buffer, void> {
  const block = Buffer.allocUnsafe(FORMAT.blockBytes);
  let filled = 0;
  for await (const chunk of chunks) {
    for (let at = 0; at < chunk.length; ) {
      const count = chunk.copy(block, filled, at);
      at += count;
      filled = (filled + count) % block.length;
      if (filled === 0) yield compress(block);
    }
  }
  if (filled > 0) yield compress(block.subarray(0, filled));
}

export interface StreamRecord extends Segment {
  readonly time: number;
}

/** Collects the frames of a piece. */
export class RecordWriter {
  /** the size of the stream that it holds */
  bytes = 0;
  readonly #block = Buffer.allocUnsafe(FORMAT.blockBytes);
  #filled = 0;
  #frames: Buffer[] = [];

  add(time: number, { offset, data }: Segment): void {
    this.bytes += data.length;
    for (let at = 0; at < data.length; ) {
      if (this.#filled + RECORD_HEADER >= this.#block.length) this.#endBlock();
      const count = data.copy(this.#block, this.#filled + RECORD_HEADER, at);
      this.#block.writeBigUInt64BE(BigInt(time), this.#filled);
      this.#block.writeBigUInt64BE(BigInt(offset + at), this.#filled + 8);
      this.#block.writeUInt32BE(count, this.#filled + 16);
      this.#filled += RECORD_HEADER + count;
      at += count;
    }
  }

  /** Returns the frames, and begins anew. */
  take(): Buffer[] {
    if (this.#filled > 0) this.#endBlock();
    this.bytes = 0;
    return this.#frames.splice(0);
  }

  #endBlock(): void {
    this.#frames.push(compress(this.#block.subarray(0, this.#filled)));
    this.#filled = 0;
  }
}

export function* recordsOf(frame: Buffer): Generator<StreamRecord, void> {
  const block = expand(frame);
  for (let at = 0; at < block.length; ) {
    const end = at + RECORD_HEADER + block.readUInt32BE(at + 16);
    const [time, offset] = [Number(block.readBigUInt64BE(at)), Number(block.readBigUInt64BE(at + 8))];
    yield { time, offset, data: block.subarray(at + RECORD_HEADER, end) };
    at = end;
  }
}

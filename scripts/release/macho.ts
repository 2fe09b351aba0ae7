/**
 * Adds an ad hoc signature to a 64-bit Mach-O executable. macOS on arm64 starts no program without a signature. The
 * formats are in Apple's mach-o/loader.h and kern/cs_blobs.h (docs/design/kubernetes.md). Pure.
 */
import { hash } from "node:crypto";

/** The byte offsets of fields in the Mach-O header. `size` is the length of the header. */
const HEADER = { count: 16, commandBytes: 20, size: 32 };
/** The byte offsets of fields in a segment's load command. */
const SEGMENT = { name: 8, memorySize: 32, offset: 40, fileSize: 48 };
const BYTES = { command: 16, superBlob: 20, directory: 88, hash: 32, page: 4096, memoryPage: 16384 };

const LC_SEGMENT_64 = 0x19;
const LC_CODE_SIGNATURE = 0x1d;
const AD_HOC_BY_LINKER = 0x20002;
const SHA_256 = 2;
const MAIN_BINARY = 1;

const roundUp = (size: number, unit: number): number => Math.ceil(size / unit) * unit;
const long = (file: Buffer, at: number): number => Number(file.readBigUInt64LE(at));

function commandsOf(file: Buffer, type: number): number[] {
  const end = HEADER.size + file.readUInt32LE(HEADER.commandBytes);
  const found: number[] = [];
  for (let at = HEADER.size; at < end; at += file.readUInt32LE(at + 4)) if (file.readUInt32LE(at) === type) found.push(at);
  return found;
}

function segmentOf(file: Buffer, name: string): number {
  const found = commandsOf(file, LC_SEGMENT_64).find((at) => file.indexOf(`${name}\0`, at) === at + SEGMENT.name);
  if (found === undefined) throw new Error(`the executable has no segment ${name}`);
  return found;
}

/** Returns the signature to append to `code`. It holds one CodeDirectory, which has the SHA-256 of each page. */
export function signatureOf(code: Buffer, identifier: string): Buffer {
  const name = Buffer.from(`${identifier}\0`);
  const hashes = Array.from({ length: Math.ceil(code.length / BYTES.page) }, (_, page) =>
    hash("sha256", code.subarray(page * BYTES.page, (page + 1) * BYTES.page), "buffer"),
  );
  const hashesAt = BYTES.directory + name.length;
  const size = hashesAt + hashes.length * BYTES.hash;
  const text = segmentOf(code, "__TEXT");
  const superBlob = [0xfade0cc0, BYTES.superBlob + size, 1, 0, BYTES.superBlob];
  const directory = [0xfade0c02, size, 0x20400, AD_HOC_BY_LINKER, hashesAt, BYTES.directory, 0, hashes.length, code.length];
  const hashFormat = (BYTES.hash << 24) | (SHA_256 << 16) | Math.log2(BYTES.page);
  const unused = [0, 0, 0, 0, 0, 0];
  const executable = [0, long(code, text + SEGMENT.offset), 0, long(code, text + SEGMENT.fileSize), 0, MAIN_BINARY];
  const head = Buffer.alloc(BYTES.superBlob + BYTES.directory);
  for (const [index, word] of [...superBlob, ...directory, hashFormat, ...unused, ...executable].entries())
    head.writeUInt32BE(word, 4 * index);
  return Buffer.concat([head, name, ...hashes]);
}

/** Returns the signed executable. Throws if it has a signature already, or no room for another load command. */
export function signAdHoc(unsigned: Buffer, identifier: string): Buffer {
  const code = Buffer.concat([unsigned], roundUp(unsigned.length, 16));
  const commandBytes = code.readUInt32LE(HEADER.commandBytes);
  const command = code.subarray(HEADER.size + commandBytes).subarray(0, BYTES.command);
  if (commandsOf(code, LC_CODE_SIGNATURE).length > 0) throw new Error("the executable has a signature already");
  if (command.some((byte) => byte !== 0)) throw new Error("the executable has no room for a signature");
  // Sign once only to learn the signature's size. The size goes into the header, which the real signature must cover.
  const size = signatureOf(code, identifier).length;
  for (const [index, word] of [LC_CODE_SIGNATURE, BYTES.command, code.length, size].entries())
    command.writeUInt32LE(word, 4 * index);
  code.writeUInt32LE(code.readUInt32LE(HEADER.count) + 1, HEADER.count);
  code.writeUInt32LE(commandBytes + BYTES.command, HEADER.commandBytes);
  const last = segmentOf(code, "__LINKEDIT");
  const lastBytes = code.length + size - long(code, last + SEGMENT.offset);
  code.writeBigUInt64LE(BigInt(lastBytes), last + SEGMENT.fileSize);
  code.writeBigUInt64LE(BigInt(roundUp(lastBytes, BYTES.memoryPage)), last + SEGMENT.memorySize);
  return Buffer.concat([code, signatureOf(code, identifier)]);
}

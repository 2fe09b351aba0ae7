/** The header and the checksum of an RDB file, and which server loads which format. Pure. */
import { canRead, isKnown, type Release } from "../../model/servers/rdb-format.ts";

export const FORMAT_BYTES = 9;
const CHECKSUM_BYTES = 8;
const END_OF_FILE = 0xff;
/** Older formats end without a checksum. */
const FIRST_WITH_CHECKSUM = "REDIS0005";

/** Returns the format, such as REDIS0012, or undefined if these are not the first bytes of an RDB file. */
export const formatOf = (head: Buffer): string | undefined =>
  /^(REDIS\d{4}|VALKEY\d{3})$/.exec(head.toString("latin1", 0, FORMAT_BYTES))?.[0];

export interface ServerVersion {
  readonly product: "Redis" | "Valkey";
  /** such as 7.4.1 */
  readonly version: string;
}

/** A release that is not known gets a try with each format of its own product. */
export function canLoad({ product, version }: ServerVersion, format: string): boolean {
  const [major = 0, minor = 0] = version.split(".").map(Number);
  const reader: Release = { product: product === "Redis" ? "redis" : "valkey", major, minor };
  const writer = format.startsWith("REDIS") ? "redis" : "valkey";
  return canRead(reader, writer, Number(format.slice(writer.length))) || (reader.product === writer && !isKnown(reader));
}

/** The table of CRC-64/Jones in halves of 32 bits, because BigInt is too slow for gigabytes. */
const [LOW, HIGH] = [new Int32Array(256), new Int32Array(256)];
for (let byte = 0; byte < 256; byte++) {
  let crc = BigInt(byte);
  for (let bit = 0; bit < 8; bit++) crc = (crc >> 1n) ^ (crc & 1n ? 0x95ac9329ac4bc9b5n : 0n);
  LOW[byte] = Number(crc & 0xffffffffn);
  HIGH[byte] = Number(crc >> 32n);
}

/** Checks an RDB file that passes in chunks. */
export class RdbCheck {
  #head: Buffer = Buffer.alloc(0);
  #tail: Buffer = Buffer.alloc(0);
  #crc: readonly [number, number] = [0, 0];

  push(chunk: Buffer): void {
    if (this.#head.length < FORMAT_BYTES) this.#head = Buffer.concat([this.#head, chunk.subarray(0, FORMAT_BYTES)]);
    this.#tail = Buffer.concat([this.#tail, chunk.subarray(-CHECKSUM_BYTES - 1)]).subarray(-CHECKSUM_BYTES - 1);
    let [low, high] = this.#crc;
    for (let at = 0; at < chunk.length; at++) {
      const index = (low ^ (chunk[at] as number)) & 0xff;
      low = ((low >>> 8) | (high << 24)) ^ (LOW[index] as number);
      high = (high >>> 8) ^ (HIGH[index] as number);
    }
    this.#crc = [low, high];
  }

  /** What is wrong with the whole file, as the end of a sentence about it. */
  get problem(): string | undefined {
    const format = formatOf(this.#head);
    if (format === undefined) return "is not an RDB file";
    const hasChecksum = format >= FIRST_WITH_CHECKSUM;
    if (this.#tail.at(hasChecksum ? 0 : -1) !== END_OF_FILE) return "is cut off, or has other bytes after its end";
    // A server with `rdbchecksum no` writes zeros.
    if (!hasChecksum || this.#tail.readBigUInt64LE(1) === 0n) return undefined;
    // The CRC of bytes that end with their own CRC is zero.
    return this.#crc.every((half) => half === 0) ? undefined : "is damaged: its checksum is wrong";
  }
}

/** The header and the checksum of an RDB file, and which server loads which format. Pure. */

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

/** The newest formats that the releases before `below` load. A later release gets a try with all of its own product. */
const NEWEST: Readonly<Record<ServerVersion["product"], readonly { below?: string; formats: readonly string[] }[]>> = {
  Redis: [
    { below: "7.0", formats: ["REDIS0009"] },
    { below: "7.2", formats: ["REDIS0010"] },
    { below: "7.4", formats: ["REDIS0011"] },
    { below: "8.6", formats: ["REDIS0012"] },
    { below: "8.8", formats: ["REDIS0013"] },
    { below: "8.9", formats: ["REDIS0014"] },
    { formats: ["REDIS9999"] },
  ],
  Valkey: [
    { below: "9.0", formats: ["REDIS0011"] },
    { below: "9.2", formats: ["REDIS0011", "VALKEY080"] },
    { formats: ["REDIS0011", "VALKEY999"] },
  ],
};

const rank = (version: string): number => {
  const [major = 0, minor = 0] = version.split(".").map(Number);
  return major * 1000 + minor;
};

export function canLoad({ product, version }: ServerVersion, format: string): boolean {
  const row = NEWEST[product].find(({ below }) => below === undefined || rank(version) < rank(below));
  return row?.formats.some((newest) => newest[0] === format[0] && format <= newest) ?? false;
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

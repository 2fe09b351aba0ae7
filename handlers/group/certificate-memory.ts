/**
 * Counts the memory that OpenSSL needs for the certificates of one group. This memory is outside V8's heap, and a
 * tenant decides how large the certificates are (ADR 0083).
 */
import type { Holding, MemoryRoom } from "../../model/memory-room.ts";

/** Bytes of memory for each character of PEM. Measured with a certificate whose name has 950 parts. */
const BYTES_PER_CHARACTER = 30;
/** The characters of a usual certificate and its CA. The reservation of every group covers them. */
const USUAL_CHARACTERS = 4096;
/** How many bytes of unused certificates may wait for the garbage collector, in the whole process. */
const MOST_GARBAGE = 8 * 1024 * 1024;

let garbage = 0;

const extraBytes = (characters: number): number => BYTES_PER_CHARACTER * Math.max(0, characters - USUAL_CHARACTERS);

export class CertificateMemory {
  readonly #room: MemoryRoom;
  readonly #holding: Holding;

  constructor(room: MemoryRoom, namespace: string) {
    this.#room = room;
    this.#holding = { namespace, used: 0, reserved: 0 };
  }

  /** Sets how many characters of PEM the group keeps. Returns false, and changes nothing, if its namespace has no room. */
  resize(characters: number): boolean {
    return this.#room.resize(this.#holding, extraBytes(characters));
  }
}

/**
 * Call this after certificates of this many characters were parsed. Starts the garbage collector (--expose-gc in the
 * manifest) when needed, because V8 does not know how much memory the parsed objects hold.
 */
export function collectParsed(characters: number): void {
  garbage += extraBytes(characters);
  if (garbage < MOST_GARBAGE) return;
  garbage = 0;
  globalThis.gc?.();
}

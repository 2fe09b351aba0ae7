/**
 * Counts the memory that OpenSSL needs for the certificates of one group. This memory is outside V8's heap, and a
 * tenant decides how large the certificates are (ADR 0083).
 */
import { BYTES_PER_CHARACTER } from "../../certs/costs.ts";
import type { Holding, MemoryRoom } from "../../model/memory-room.ts";

/**
 * The PEM length of a usual certificate with its CA. This length is not counted, because the memory that is reserved
 * for every group includes it.
 */
const USUAL_CHARACTERS = 4096;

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

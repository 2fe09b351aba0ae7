/**
 * Counts the memory that OpenSSL needs for the certificates and TLS connections of one group. The TLS process shares
 * the container's memory with the handlers, and a tenant decides how large the certificates are (ADR 0083, ADR 0102).
 */
import { memoryOfPem } from "../../certs/costs.ts";
import type { Holding, MemoryRoom } from "../../model/memory-room.ts";

/**
 * The PEM length of a usual certificate with its CA. This length is not counted, because the memory that is reserved
 * for every group includes it.
 */
const USUAL_CHARACTERS = 4096;

const extraBytes = (characters: number): number => memoryOfPem(Math.max(0, characters - USUAL_CHARACTERS));

export class CertificateMemory {
  readonly #room: MemoryRoom;
  readonly #holding: Holding;
  readonly #connections: Holding;
  readonly #onRefused: (() => void) | undefined;
  #hasCertificates = false;

  /** @param onRefused called when a connection does not fit */
  constructor(room: MemoryRoom, namespace: string, onRefused?: () => void) {
    this.#room = room;
    this.#holding = { namespace, used: 0, reserved: 0 };
    this.#connections = { namespace, used: 0, reserved: 0 };
    this.#onRefused = onRefused;
  }

  /**
   * Sets how many characters of PEM the group keeps. Returns false, and changes nothing, if its namespace has no room.
   */
  resize(characters: number): boolean {
    if (!this.#room.resize(this.#holding, extraBytes(characters))) return false;
    this.#hasCertificates = characters > 0;
    // A group without certificates opens no more connections, so its reservation can shrink.
    return this.addConnections(0);
  }

  /**
   * Counts `bytes` more for connections, or fewer if negative. Returns false if the namespace has no room. Freed bytes
   * stay reserved while the group has certificates, so that the group can always connect again.
   */
  addConnections(bytes: number): boolean {
    const { used, reserved } = this.#connections;
    const fits = this.#room.resize(this.#connections, used + bytes, false, this.#hasCertificates ? reserved : 0);
    if (!fits) this.#onRefused?.();
    return fits;
  }
}

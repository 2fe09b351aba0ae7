/**
 * Limits the memory that OpenSSL uses for the certificates and TLS connections of one group. Otherwise a tenant's large
 * certificates could exhaust the memory of the handlers' container (docs/design/security.md).
 */
import { memoryOfPem } from "../../certs/checks/costs.ts";
import type { Holding, MemoryRoom } from "../../model/limits/memory-room.ts";

/**
 * The PEM length of a typical certificate with its CA. Each group's base memory reservation covers this length, so only
 * the excess is counted here.
 */
const USUAL_CHARACTERS = 4096;

const extraBytes = (characters: number): number => memoryOfPem(Math.max(0, characters - USUAL_CHARACTERS));

export class CertificateMemory {
  readonly #room: MemoryRoom;
  readonly #holding: Holding;
  readonly #connections: Holding;
  readonly #onRefused: (() => void) | undefined;
  #hasCertificates = false;

  /** @param onRefused called when a connection would exceed the namespace's memory limit */
  constructor(room: MemoryRoom, namespace: string, onRefused?: () => void) {
    this.#room = room;
    this.#holding = { namespace, used: 0, reserved: 0 };
    this.#connections = { namespace, used: 0, reserved: 0 };
    this.#onRefused = onRefused;
  }

  /**
   * Reserves memory for this many PEM characters. Returns false, and changes nothing, if the namespace would exceed its
   * memory limit.
   */
  resize(characters: number): boolean {
    if (!this.#room.resize(this.#holding, extraBytes(characters))) return false;
    this.#hasCertificates = characters > 0;
    // Adding 0 bytes recomputes the reservation for connections. It shrinks if the group has no certificates left.
    return this.addConnectionBytes(0);
  }

  /**
   * Adds `bytes` (may be negative) to the memory of the connections. Returns false if the namespace would exceed its
   * limit. Freed bytes stay reserved while the group has certificates, so that the group can always reconnect.
   */
  addConnectionBytes(bytes: number): boolean {
    const { used, reserved } = this.#connections;
    const fits = this.#room.resize(this.#connections, used + bytes, false, this.#hasCertificates ? reserved : 0);
    if (!fits) this.#onRefused?.();
    return fits;
  }
}

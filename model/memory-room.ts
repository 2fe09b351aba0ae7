/** Divides an amount of memory (the room) among namespaces and their groups (ADR 0083). Sizes are in bytes. Pure. */

const SHARE = {
  /** A namespace may reserve this fraction of the memory that other namespaces have not reserved. */
  ofRest: 0.8,
  /** A namespace may reserve this many bytes even if its share is less. */
  small: 1024 * 1024,
  /** All reservations may exceed the room by this fraction, so that a small namespace fits even if the room is full. */
  forSmall: 0.15,
  /** The running groups of a namespace may exceed their reservations by this fraction, plus `small` bytes. */
  growth: 0.25,
} as const;

interface Sums {
  reserved: number;
  /** what running groups use beyond their reservations */
  beyond: number;
}

/** The memory that one group, or one other consumer, uses and has reserved. */
export interface Holding {
  readonly namespace: string;
  used: number;
  reserved: number;
  /** the highest use while the group runs; only `resize` sets this field */
  highest?: number;
}

export class MemoryRoom {
  /** a fixed limit for each namespace, in place of its share */
  limit: number | undefined;
  readonly #bytes: number;
  readonly #namespaces = new Map<string, Sums>();
  #reserved = 0;

  constructor(bytes: number) {
    this.#bytes = bytes;
  }

  /**
   * Changes how many bytes a holding uses. Returns false, and changes nothing, if there is no room.
   * @param isRunning whether the holding belongs to a running group. Such a group may exceed its reservation
   *   (`SHARE.growth`). It is charged for its highest use so far, even if `used` is lower, because old versions of its
   *   objects may still be in memory
   * @param least the smallest reservation
   */
  resize(holding: Holding, used: number, isRunning = false, least = 0): boolean {
    const sums = this.#namespaces.get(holding.namespace) ?? { reserved: 0, beyond: 0 };
    const before = holding.highest ?? holding.used;
    const highest = Math.max(used, isRunning ? before : 0);
    const wanted = Math.max(highest, least, isRunning ? holding.reserved : 0);
    const fits = wanted <= holding.reserved || this.#hasRoom(sums.reserved, wanted - holding.reserved);
    const reserved = fits ? wanted : holding.reserved;
    const beyond = sums.beyond + Math.max(0, highest - reserved) - Math.max(0, before - holding.reserved);
    if (!fits && highest > before && !(isRunning && beyond <= SHARE.small + SHARE.growth * sums.reserved)) return false;
    this.#reserved += reserved - holding.reserved;
    Object.assign(sums, { beyond, reserved: sums.reserved + reserved - holding.reserved });
    Object.assign(holding, { used, reserved, highest });
    if (sums.reserved + beyond === 0) this.#namespaces.delete(holding.namespace);
    else this.#namespaces.set(holding.namespace, sums);
    return true;
  }

  /**
   * Returns the memory limit of each namespace, in bytes (max-min fairness). All demands fit into the room if each
   * demand is capped at this limit. The limit is at most `SHARE.ofRest` of the room, but at least `SHARE.small`.
   */
  fairLimit(demands: Iterable<number>): number {
    const sorted = [...demands].sort((a, b) => b - a);
    let left = this.#bytes;
    while (sorted.length > 1 && (sorted.at(-1) ?? 0) * sorted.length <= left) left -= sorted.pop() ?? 0;
    return Math.max(SHARE.small, Math.min(SHARE.ofRest * this.#bytes, left / sorted.length));
  }

  #hasRoom(own: number, more: number): boolean {
    if (this.#reserved + more > (1 + SHARE.forSmall) * this.#bytes) return false;
    return own + more <= (this.limit ?? Math.max(SHARE.small, SHARE.ofRest * (this.#bytes - this.#reserved + own)));
  }
}

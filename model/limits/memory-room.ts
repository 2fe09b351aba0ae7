/** Divides an amount of memory (the room) among namespaces and their groups (docs/design/security.md). Sizes are in bytes. Pure. */

const SHARE = {
  /** A namespace may reserve this fraction of the memory that other namespaces have not reserved. */
  ofRest: 0.8,
  /** A namespace may reserve this many bytes even if its share is less. */
  small: 1024 * 1024,
  /** The total memory may be overcommitted by this fraction, to leave space for small namespaces. */
  forSmall: 0.15,
  /** The running groups of a namespace may exceed their reservations by this fraction, plus `small` bytes. */
  growth: 0.25,
} as const;

interface Sums {
  reserved: number;
  /** the number of bytes that running groups use beyond their reservations */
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
   * Sets the number of bytes that `holding` uses. Returns false, and changes nothing, if too little memory is free.
   * @param isRunning true for a running group, which may exceed its reservation (`SHARE.growth`). A running group is
   *   charged for its peak use, because old versions of its objects may still be in memory
   * @param least the minimum number of bytes to reserve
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
   * Returns the per-namespace limit, in bytes (max-min fairness). Small demands are met in full, and the large
   * demands share the rest equally. For example, 100 MiB and demands of 10, 60 and 70 MiB give a limit of 45 MiB. The
   * limit is at most the fraction `SHARE.ofRest` of the total memory, but at least `SHARE.small`.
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

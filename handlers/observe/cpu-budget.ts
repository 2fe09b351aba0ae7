/** Limits the CPU time that the servers and certificates of one namespace cost redis-ha (ADR 0082). */

/**
 * In ms of CPU time. `atOnce` is so short that the leader still renews its Lease in time. Each open connection adds
 * `perConnection` to `perSecond`, which is more than a calm group needs. `most` leaves time for other namespaces.
 */
const CPU_MS = { atOnce: 1000, perSecond: 250, perConnection: 1, most: 700 } as const;

/** Both in ms. */
export interface Clocks {
  readonly cpu: () => number;
  readonly now: () => number;
}

/** The time in which this thread waits for a busy machine does not count as CPU time. */
const CLOCKS: Clocks = {
  cpu: () => {
    const { user, system } = process.threadCpuUsage();
    return (user + system) / 1000;
  },
  now: () => performance.now(),
};

export class CpuBudget {
  /** the number of open connections of the namespace */
  connections = 0;
  readonly #onExceeded: () => void;
  readonly #clocks: Clocks;
  #left: number = CPU_MS.atOnce;
  #at: number;

  /** @param onExceeded called after each piece of work that leaves no time */
  constructor(onExceeded: () => void = () => undefined, clocks = CLOCKS) {
    this.#onExceeded = onExceeded;
    this.#clocks = clocks;
    this.#at = clocks.now();
  }

  /** How long more work for the namespace must wait, in ms; 0: it may run now. */
  waitMs(): number {
    const now = this.#clocks.now();
    const share = Math.min(CPU_MS.most, CPU_MS.perSecond + CPU_MS.perConnection * this.connections) / 1000;
    this.#left = Math.min(CPU_MS.atOnce, this.#left + (now - this.#at) * share);
    this.#at = now;
    return Math.max(0, -this.#left / share);
  }

  /** Runs synchronous work, and takes its CPU time from the budget. Ask `waitMs` first. */
  charge<T>(work: () => T): T {
    const before = this.#clocks.cpu();
    try {
      return work();
    } finally {
      this.#left -= this.#clocks.cpu() - before;
      if (this.#left < 0) this.#onExceeded();
    }
  }
}

/** Parses replies at the cost of a budget. The simulator has no connections, and must not depend on real CPU time. */
export const parseCharged = <T>(cpu: CpuBudget | undefined, parse: () => T): T =>
  cpu === undefined || cpu.connections === 0 ? parse() : cpu.charge(parse);

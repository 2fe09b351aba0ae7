/** Limits the CPU time that the servers and certificates of one namespace cost redis-ha (docs/design/security.md). */
import { steadyNow } from "../../model/clock.ts";
import { TokenBucket } from "../../model/limits/token-bucket.ts";

/**
 * The rate limit for each LinkKind: a burst of `atOnce` attempts, then one attempt every `everyMs`. This rate lets 125
 * links (about 40 pods) each retry twice a second without being throttled.
 */
export const ATTEMPTS = { atOnce: 1000, everyMs: 4 } as const;

/**
 * The kind of an attempt to connect:
 * - "lost": the first attempt after a lost connection.
 * - "down": each later attempt.
 * - "new": an attempt of a link that was never up.
 */
export type LinkKind = "lost" | "down" | "new";

/** Rate-limits the reconnects of one namespace (docs/design/security.md). Each refused attempt costs about 0.25 ms of CPU time. */
export class ConnectPace {
  readonly #buckets = { lost: new TokenBucket(ATTEMPTS), down: new TokenBucket(ATTEMPTS), new: new TokenBucket(ATTEMPTS) };

  /**
   * Reserves the next attempt to connect, and returns how many ms to wait for it. Each LinkKind has its own rate limit.
   * So links that keep failing do not delay the first attempt after a lost connection, which a failover needs.
   */
  waitMs(kind: LinkKind, now = steadyNow()): number {
    return this.#buckets[kind].take(now);
  }
}

/**
 * The parameters of a token bucket, in ms of CPU time. Idle groups use less than the refill.
 * - `atOnce`: the capacity. It is small, so that a burst of work cannot make the leader lose its Lease.
 * - `perSecond`: the base refill per second.
 * - `perConnection`: the additional refill per second for each open connection.
 * - `most`: the maximum refill per second, which leaves CPU time for other namespaces.
 */
const CPU_MS = { atOnce: 1000, perSecond: 250, perConnection: 1, most: 700 } as const;

/** The CPU time used so far, and the present time, both in ms. */
export interface Clocks {
  readonly cpu: () => number;
  readonly now: () => number;
}

/** Uses the CPU time of this thread, so that time spent waiting on a busy machine does not count. */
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
  /** Limits connection attempts by number. `charge` cannot measure them, because their work is mostly asynchronous. */
  readonly attempts = new ConnectPace();
  readonly #onExceeded: () => void;
  readonly #clocks: Clocks;
  readonly #mostSlowdown: number;
  readonly #bucket: TokenBucket;

  /**
   * @param onExceeded called after each piece of work that leaves the budget below zero
   * @param mostSlowdown limits the cost of work on a busy machine. Work costs its elapsed time, up to this factor
   * times its CPU time. With 1, only the CPU time counts.
   */
  constructor(onExceeded: () => void = () => undefined, clocks = CLOCKS, mostSlowdown = 1) {
    this.#onExceeded = onExceeded;
    this.#clocks = clocks;
    this.#mostSlowdown = mostSlowdown;
    this.#bucket = new TokenBucket({ atOnce: CPU_MS.atOnce, everyMs: 1000 / CPU_MS.perSecond }, clocks.now());
  }

  /** How long more work for the namespace must wait, in ms; 0: it may run now. */
  waitMs(): number {
    this.#bucket.everyMs = 1000 / Math.min(CPU_MS.most, CPU_MS.perSecond + CPU_MS.perConnection * this.connections);
    return this.#bucket.waitMs(this.#clocks.now());
  }

  /** Whether the bucket is full and no connection is open. Such a budget equals a new one, so it may be discarded. */
  isUnused(): boolean {
    return this.connections === 0 && this.waitMs() === 0 && this.#bucket.isFull(this.#clocks.now());
  }

  /** Runs synchronous work and deducts its cost (see `mostSlowdown`). The caller should check `waitMs` first. */
  charge<T>(work: () => T): T {
    const [before, startedAt] = [this.#clocks.cpu(), this.#clocks.now()];
    try {
      return work();
    } finally {
      const used = this.#clocks.cpu() - before;
      const cost = Math.max(used, Math.min(this.#clocks.now() - startedAt, this.#mostSlowdown * used));
      if (this.#bucket.adjust(-cost) < 0) this.#onExceeded();
    }
  }
}

/**
 * Runs `parse` and charges its CPU time to the budget. Charges nothing if no socket is open. This keeps the tests'
 * simulator, which opens no sockets, independent of real CPU time.
 */
export const parseAndChargeCpu = <T>(cpu: CpuBudget | undefined, parse: () => T): T =>
  cpu === undefined || cpu.connections === 0 ? parse() : cpu.charge(parse);

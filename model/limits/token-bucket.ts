/** A rate limit that allows bursts. A new bucket is full. It can go into debt, which the caller pays off by waiting. */
export class TokenBucket {
  /** the interval at which the bucket gains one token */
  everyMs: number;
  readonly #size: number;
  #tokens: number;
  #at: number;

  /** `atOnce` is the size of the bucket. Each `now` is in ms, and must come from the same clock. */
  constructor({ atOnce, everyMs }: { readonly atOnce: number; readonly everyMs: number }, now = 0) {
    this.#tokens = this.#size = atOnce;
    this.everyMs = everyMs;
    this.#at = now;
  }

  /** Takes tokens, and returns how many ms it takes until the bucket is out of debt. */
  take(now: number, count = 1): number {
    this.#refill(now);
    return Math.max(0, -this.adjust(-count)) * this.everyMs;
  }

  /** For work that is skipped instead of delayed. Takes a token only if there is one. */
  tryTake(now: number): boolean {
    return this.#refill(now) >= 1 && this.take(now) === 0;
  }

  waitMs(now: number): number {
    return this.take(now, 0);
  }

  /** Adds a refund, or subtracts a cost that is known only after the work. Returns the tokens that are left. */
  adjust(tokens: number): number {
    this.#tokens += tokens;
    return this.#tokens;
  }

  /** A full bucket equals a new one, so it may be discarded. */
  isFull(now: number): boolean {
    return this.#refill(now) === this.#size;
  }

  #refill(now: number): number {
    this.#tokens = Math.min(this.#size, this.#tokens + Math.max(0, now - this.#at) / this.everyMs);
    this.#at = now;
    return this.#tokens;
  }
}

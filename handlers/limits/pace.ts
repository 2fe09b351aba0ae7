/**
 * A token bucket that limits the rate of one group's rounds. One process serves all groups, so a busy group must not
 * slow down the others. A full bucket has enough tokens for all rounds of a failover.
 */

/** By default, the bucket holds `atOnce` tokens and gains one token every `everyMs`. A round costs one token. */
const PACE = { atOnce: 50, everyMs: 50 } as const;

export class Pace {
  #allowed: number;
  #at: number;
  readonly #atOnce: number;
  readonly #everyMs: number;

  /**
   * @param at now, in ms since 1970
   * @param everyMs the interval at which the bucket gains one token
   * @param atOnce the size of the bucket
   */
  constructor(at: number, everyMs: number = PACE.everyMs, atOnce: number = PACE.atOnce) {
    this.#allowed = this.#atOnce = atOnce;
    this.#everyMs = everyMs;
    this.#at = at;
  }

  /**
   * Counts one more round. Returns how many ms the round has to wait.
   * @param at now, in ms since 1970
   */
  next(at: number): number {
    this.#allowed = this.#refill(at) - 1;
    return Math.max(0, -this.#allowed) * this.#everyMs;
  }

  /** Like `next`, for work that is skipped instead of delayed. Returns whether the work may run now. */
  admit(at: number): boolean {
    return this.#refill(at) >= 1 && this.next(at) === 0;
  }

  /** Puts one token back into the bucket. Call it if the counted work had no effect. */
  giveBack(): void {
    this.#allowed += 1;
  }

  /** Whether the bucket is full, like a new one. */
  isFull(at: number): boolean {
    return this.#refill(at) === this.#atOnce;
  }

  #refill(at: number): number {
    this.#allowed = Math.min(this.#atOnce, this.#allowed + Math.max(0, at - this.#at) / this.#everyMs);
    this.#at = at;
    return this.#allowed;
  }
}

/**
 * Lets only a few rounds start in each iteration of the event loop. Otherwise hundreds of groups would query their
 * servers at once. The process would read the answers too late, and each timeout would start another round (ADR 0080).
 */

/** Rounds in one batch. A round needs about 5 ms of CPU time, so a batch ends long before a server's answer is late. */
const BATCH = 4;
/**
 * An iteration of the event loop that takes longer shows overload. The next batch then has at most one round that is
 * not urgent (ADR 0088).
 */
const BEHIND_MS = 50;

export class Batches {
  readonly #waiting = new Set<{ readonly isUrgent: () => boolean; readonly start: () => void }>();
  #started = 0;
  #startedAt = 0;

  /**
   * Resolves when the round may start; undefined: it may start at once. Urgent rounds come before all others.
   * @param isUrgent asked for each batch, because a master can fail while the round waits
   */
  enter(isUrgent: () => boolean): Promise<void> | undefined {
    const mustWait = this.#started === BATCH || (this.#waiting.size > 0 && !isUrgent());
    if (mustWait) return new Promise((start) => this.#waiting.add({ isUrgent, start }));
    this.#count();
    return undefined;
  }

  #count(): void {
    this.#started += 1;
    if (this.#started > 1) return;
    this.#startedAt = performance.now();
    setImmediate(() => this.#nextBatch());
  }

  #nextBatch(): void {
    const isBehind = performance.now() - this.#startedAt > BEHIND_MS;
    this.#started = 0;
    this.#startUpTo(BATCH, true);
    this.#startUpTo(isBehind ? Math.min(BATCH, this.#started + 1) : BATCH, false);
  }

  #startUpTo(most: number, onlyUrgent: boolean): void {
    for (const round of this.#waiting) {
      if (this.#started >= most) return;
      if (onlyUrgent && !round.isUrgent()) continue;
      this.#waiting.delete(round);
      this.#count();
      round.start();
    }
  }
}

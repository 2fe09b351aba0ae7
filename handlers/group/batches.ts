/**
 * Lets only a few rounds start in each iteration of the event loop. Otherwise hundreds of groups ask their servers at
 * once, the process reads the answers too late, and each time limit that ends starts another round (ADR 0080).
 */

/** A round needs about 7 ms of CPU time, so a batch takes far less than a server may take to answer. */
const BATCH = 4;

export class Batches {
  readonly #waiting = { urgent: [] as (() => void)[], other: [] as (() => void)[] };
  #started = 0;

  /** Resolves when the round may start; undefined: it may start at once. Urgent rounds come before all others. */
  enter(isUrgent: boolean): Promise<void> | undefined {
    if (this.#started === BATCH) return new Promise((start) => this.#waiting[isUrgent ? "urgent" : "other"].push(start));
    this.#count();
    return undefined;
  }

  #count(): void {
    if (this.#started === 0) setImmediate(() => this.#nextBatch());
    this.#started += 1;
  }

  #nextBatch(): void {
    this.#started = 0;
    while (this.#started < BATCH) {
      const start = this.#waiting.urgent.shift() ?? this.#waiting.other.shift();
      if (start === undefined) return;
      this.#count();
      start();
    }
  }
}

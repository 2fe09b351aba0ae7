/**
 * Lets only a few rounds start in each iteration of the event loop. Otherwise hundreds of groups would query their
 * servers at once. The process would read the answers too late, and each timeout would start another round (docs/design/kubernetes.md).
 */
import { FairQueue } from "../../model/limits/fair-queue.ts";

/**
 * The maximum number of rounds that start in one iteration. A round takes about 5 ms of CPU time, so a batch of this
 * size causes no request timeouts.
 */
const BATCH = 4;
/**
 * The process is overloaded if an iteration of the event loop takes longer than this. The next batch then has at most
 * one round that is not urgent (docs/design/kubernetes.md).
 */
const BEHIND_MS = 50;

/**
 * The maximum number of rounds of one namespace in a batch while another namespace waits. Without this limit, a tenant
 * could fill every batch by making all its rounds urgent.
 */
const OF_ONE_NAMESPACE = BATCH - 1;

interface Round {
  readonly isUrgent: () => boolean;
  readonly start: () => void;
}

/** Thousands of rounds can wait, so they are not copied into an array. */
function firstOf(rounds: Iterable<Round>, onlyUrgent: boolean): Round | undefined {
  for (const round of rounds) if (!onlyUrgent || round.isUrgent()) return round;
  return undefined;
}

export class Batches {
  readonly #waiting = new FairQueue<Round>();
  /** the namespace of each round in the present batch */
  #started: string[] = [];
  #startedAt = 0;
  #isYielding = false;

  /**
   * Returns undefined if the round may start at once. Otherwise returns a promise that resolves when the round may
   * start. Urgent rounds come first, and namespaces take turns.
   * @param isUrgent is called again for each batch, because a master can fail while the round waits
   */
  enter(namespace: string, isUrgent: () => boolean): Promise<void> | undefined {
    const mustWait = this.#started.length === BATCH || (this.#waiting.size > 0 && (this.#isYielding || !isUrgent()));
    if (mustWait) return new Promise((start) => this.#waiting.add(namespace, { isUrgent, start }));
    this.#count(namespace);
    return undefined;
  }

  /** Starts no waiting round until `work` has ended. A process that keeps up has no such rounds, so it goes on as usual. */
  async yieldTo(work: Promise<unknown>): Promise<void> {
    this.#isYielding = true;
    await Promise.allSettled([work]);
    this.#isYielding = false;
    if (this.#started.length === 0) this.#nextBatch();
  }

  #count(namespace: string): void {
    this.#started.push(namespace);
    if (this.#started.length > 1) return;
    this.#startedAt = performance.now();
    setImmediate(() => this.#nextBatch());
  }

  #nextBatch(): void {
    const isBehind = performance.now() - this.#startedAt > BEHIND_MS;
    this.#started = [];
    if (this.#isYielding) return;
    this.#startUpTo(BATCH, true);
    this.#startUpTo(isBehind ? Math.min(BATCH, this.#started.length + 1) : BATCH, false);
  }

  #startUpTo(most: number, onlyUrgent: boolean): void {
    for (const namespace of this.#waiting.keys()) {
      if (this.#started.length >= most) return;
      if (this.#waiting.size > 1 && this.#started.filter((one) => one === namespace).length >= OF_ONE_NAMESPACE) continue;
      const round = firstOf(this.#waiting.of(namespace), onlyUrgent);
      if (round === undefined) continue;
      this.#waiting.serve(namespace, round);
      this.#count(namespace);
      round.start();
    }
  }
}

/**
 * Work that a round starts but does not wait for, such as a write to the API server. A request that hangs must never
 * delay a failover (docs/architecture.md, "Background tasks").
 *
 * Nothing is queued, and no timer repeats the work. Each round asks again whether the work is needed and due, so a retry
 * always uses the newest facts.
 */
import { steadyNow } from "../../model/clock.ts";

/** A time before which something must not be tried again. Work that the round does wait for uses this alone. */
export class BackOff {
  #notBefore = Number.NEGATIVE_INFINITY;

  get isOver(): boolean {
    return steadyNow() >= this.#notBefore;
  }

  /** Begins a wait of `ms`, which replaces any earlier one. */
  begin(ms: number): this {
    this.#notBefore = steadyNow() + ms;
    return this;
  }

  cancel(): void {
    this.#notBefore = Number.NEGATIVE_INFINITY;
  }
}

/** Runs one piece of work at a time (single flight), and says when the next is due. */
export class BackgroundTask {
  readonly backOff = new BackOff();
  #isRunning = false;
  #startedAt = Number.NEGATIVE_INFINITY;

  get isRunning(): boolean {
    return this.#isRunning;
  }

  /** Whether `start` would run the work now: none is running, and the back-off is over. */
  get isFree(): boolean {
    return !this.#isRunning && this.backOff.isOver;
  }

  /**
   * For work that is repeated: whether the task is free, and its last start is more than `intervalMs` ago. The caller gives
   * the interval each time, because it can depend on the facts.
   */
  isDue(intervalMs: number): boolean {
    return this.isFree && steadyNow() - this.#startedAt > intervalMs;
  }

  /** Counts the interval from now, because the caller has just done the same work itself. */
  restartInterval(): void {
    this.#startedAt = steadyNow();
  }

  /** Ends the interval and the back-off, because something has changed. Work that is running still finishes first. */
  makeDue(): void {
    this.#startedAt = Number.NEGATIVE_INFINITY;
    this.backOff.cancel();
  }

  /**
   * Starts `work` if the task is free, and otherwise does nothing.
   * @param onError gets what `work` has thrown
   * @param onEnd is called last, when the task no longer counts as running
   */
  start(work: () => Promise<unknown>, onError: (error: unknown) => void, onEnd?: () => void): void {
    if (!this.isFree) return;
    this.#isRunning = true;
    this.restartInterval();
    // The executor runs at once, and turns an exception of `work` into a rejection.
    new Promise((resolve) => resolve(work())).catch(onError).finally(() => {
      this.#isRunning = false;
      onEnd?.();
    });
  }
}

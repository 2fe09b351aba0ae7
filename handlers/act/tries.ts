/** Repeats a write while earlier tries are still under way. */
import { setTimeout as sleep } from "node:timers/promises";

/** No try has succeeded in time, and the newest has not failed. */
export class Late extends Error {
  override readonly name = "Late";
}

/**
 * Several tries of one write; the first success counts. Each try is conditional on the object's resourceVersion, so
 * only one try can succeed, and a late try changes nothing.
 */
export class Tries<T> {
  readonly #stopped = new AbortController();
  readonly #earlier: Promise<T>[] = [];

  /** Passed to the requests, to abort the ones that are no longer needed. */
  get signal(): AbortSignal {
    return this.#stopped.signal;
  }

  stop(): void {
    this.#stopped.abort();
  }

  /**
   * Returns the first success of this try and the earlier ones. Rejects if this try fails, or with Late after
   * `withinMs`.
   */
  async add(newest: Promise<T>, withinMs: number): Promise<T> {
    const timer = new AbortController();
    const first = Promise.race([
      newest,
      ...this.#earlier,
      sleep(withinMs, undefined, { signal: timer.signal }).then(() => {
        throw new Late(`no answer in ${withinMs} ms`);
      }),
    ]);
    // Later calls wait only for the success of this try. So replace its failure with a promise that never settles.
    this.#earlier.push(newest.catch(() => new Promise<T>(() => undefined)));
    return await first.finally(() => timer.abort());
  }
}

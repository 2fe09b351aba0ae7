/** Hedged requests: retries a write to the API server without cancelling the earlier tries. */
import { setTimeout as sleep } from "node:timers/promises";

/** A timeout: the newest try is still pending, and no earlier try has succeeded. */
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

  /** The caller passes this signal to each request, so that `stop` can abort the pending requests. */
  get signal(): AbortSignal {
    return this.#stopped.signal;
  }

  stop(): void {
    this.#stopped.abort();
  }

  /**
   * Adds a try, and resolves as soon as any try succeeds. Rejects if the added try fails. Rejects with `Late` after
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
    // A failure of this try must not reject later calls of `add`. So the stored promise stays pending if the try fails.
    this.#earlier.push(newest.catch(() => new Promise<T>(() => undefined)));
    return await first.finally(() => timer.abort());
  }
}

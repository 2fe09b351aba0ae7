/**
 * Tracks whether a read runs in the background, so that the caller starts only one at a time. The read runs in the
 * background because a hanging API server must not delay a failover.
 */
export class BackgroundRead {
  #isRunning = false;

  get isRunning(): boolean {
    return this.#isRunning;
  }

  /** Keeps `isRunning` true until `read` settles. Calls `onError` if `read` rejects. */
  track(read: Promise<unknown>, onError: (error: unknown) => void): void {
    this.#isRunning = true;
    read.catch(onError).finally(() => {
      this.#isRunning = false;
    });
  }
}

/** Runs one read at a time in the background, so that a hanging API server does not delay a failover. */
export class BackgroundRead {
  #isRunning = false;

  get isRunning(): boolean {
    return this.#isRunning;
  }

  /** Counts `read` as running until it has ended. `onError` gets its error. */
  track(read: Promise<unknown>, onError: (error: unknown) => void): void {
    this.#isRunning = true;
    read.catch(onError).finally(() => {
      this.#isRunning = false;
    });
  }
}

/** What Redis has acknowledged to an application, and what the application has noticed. */

export interface Noticed {
  /** the longest time without a finished request */
  readonly gapMs: number;
  /** how often the library gave the application each error */
  readonly errors: Readonly<Record<string, number>>;
}

/** From when to when, in ms since 1970. */
export type Period = readonly [from: number, to: number];

export interface Losses {
  readonly checked: number;
  readonly excused: number;
  readonly lost: readonly string[];
}

export class Ledger {
  /** the requests that have succeeded since the last error */
  inARow = 0;
  /** when each write was acknowledged */
  readonly #writes = new Map<string, number>();
  #servedAt = Date.now();
  #gapMs = 0;
  #errors: Record<string, number> = {};

  acknowledged(write: string): void {
    this.#writes.set(write, Date.now());
  }

  served(): void {
    this.#gapMs = Math.max(this.#gapMs, Date.now() - this.#servedAt);
    this.#servedAt = Date.now();
    this.inARow += 1;
  }

  failed(error: Error & { code?: string }): void {
    const kind = error.code ?? /^[A-Z]{3,}\b/.exec(error.message)?.[0] ?? error.constructor.name;
    this.#errors[kind] = (this.#errors[kind] ?? 0) + 1;
    this.inARow = 0;
  }

  /** Returns what was noticed since the last call. */
  takeNoticed(): Noticed {
    const noticed = { gapMs: Math.max(this.#gapMs, Date.now() - this.#servedAt), errors: this.#errors };
    this.#gapMs = 0;
    this.#errors = {};
    return noticed;
  }

  /** Looks up every write so far. A lost one is reported only once. */
  async compare(readData: () => Promise<(write: string) => boolean>, mayLose?: Period): Promise<Losses> {
    // The application goes on, so only the writes from before the reading count.
    const writes = [...this.#writes];
    const isInData = await readData();
    const missing = writes.filter(([write]) => !isInData(write));
    for (const [write] of missing) this.#writes.delete(write);
    const isExcused = (at: number): boolean => mayLose !== undefined && at >= mayLose[0] && at <= mayLose[1];
    const lost = missing.filter(([, at]) => !isExcused(at)).map(([write, at]) => `${write} at ${new Date(at).toISOString()}`);
    return { checked: writes.length, excused: missing.length - lost.length, lost };
  }
}

/**
 * A lookup is a read that is too slow for a round. A round starts it, and a later round gets its answer as a fact. A lookup
 * never writes and never reports.
 */

import type { Unread } from "../../../model/lookup.ts";
import type { Logger } from "../../../report/log.ts";
import { BackgroundTask } from "../../limits/background-task.ts";

/** The `maxAgeMs` of an answer that holds for its whole occasion. */
export const ONCE = Number.MAX_SAFE_INTEGER;

/** What a round needs of a lookup. */
export interface Need<Answer> {
  /** An answer holds only for the occasion for which its read began. A new occasion starts a read at once. */
  readonly occasion: string;
  /** when to read again, also after a failure */
  readonly maxAgeMs: number;
  /** how many rounds must also pass between two reads. Rounds become rarer with many groups, which limits the requests */
  readonly minRounds?: number;
  /** the first read waits for `maxAgeMs` too, because most occasions end sooner */
  readonly isDelayed?: boolean;
  readonly read: () => Promise<Answer>;
  /** the answer if the first read fails; absent: it stays "unread" */
  readonly ifFailed?: () => Answer;
}

interface Occasion<Answer> {
  readonly name: string;
  answer: Answer | Unread;
  roundsSinceRead: number;
}

/** Runs one read at a time. */
export class Lookup<Answer> {
  readonly #what: string;
  readonly #log: Logger;
  readonly #task = new BackgroundTask();
  #occasion: Occasion<Answer> | undefined;

  /** @param what completes the log line "… could not be read" */
  constructor(what: string, log: Logger) {
    this.#what = what;
    this.#log = log;
  }

  get isReading(): boolean {
    return this.#task.isRunning;
  }

  /**
   * Call it in each round. Starts a read if one is due, and returns what is known.
   * @param need undefined: the round needs no answer, so the last one is dropped
   */
  of(need: Need<Answer> | undefined, mayStart = true): Answer | Unread | undefined {
    if (need === undefined) {
      this.#occasion = undefined;
      return undefined;
    }
    const occasion = this.#occasion?.name === need.occasion ? this.#occasion : this.#begin(need);
    occasion.roundsSinceRead += 1;
    const isDue = occasion.roundsSinceRead >= (need.minRounds ?? 1) && this.#task.isDue(need.maxAgeMs);
    if (isDue && mayStart) this.#read(need, occasion);
    return occasion.answer;
  }

  #begin({ occasion: name, isDelayed }: Need<Answer>): Occasion<Answer> {
    if (isDelayed === true) this.#task.restartInterval();
    else this.#task.makeDue();
    this.#occasion = { name, answer: "unread", roundsSinceRead: Number.POSITIVE_INFINITY };
    return this.#occasion;
  }

  #read({ read, ifFailed }: Need<Answer>, occasion: Occasion<Answer>): void {
    occasion.roundsSinceRead = 0;
    this.#task.start(
      async () => {
        occasion.answer = await read();
      },
      (err) => {
        if (occasion.answer === "unread" && ifFailed !== undefined) occasion.answer = ifFailed();
        this.#log.debug({ err }, `${this.#what} could not be read`);
      },
    );
  }
}

/** One lookup for each of several objects. They take turns, because a tenant's object can be a megabyte large. */
export class LookupOfEach<Answer> {
  readonly #what: string;
  readonly #log: Logger;
  /** the one that has waited longest comes first */
  readonly #lookups = new Map<string, Lookup<Answer>>();

  constructor(what: string, log: Logger) {
    this.#what = what;
    this.#log = log;
  }

  /** Like `Lookup.of`, by key. */
  of(needs: ReadonlyMap<string, Need<Answer>>): Map<string, Answer | Unread | undefined> {
    for (const key of needs.keys()) if (!this.#lookups.has(key)) this.#lookups.set(key, new Lookup(this.#what, this.#log));
    const answers = new Map<string, Answer | Unread | undefined>();
    let isOneReading = [...this.#lookups.values()].some(({ isReading }) => isReading);
    for (const [key, lookup] of [...this.#lookups]) {
      const answer = lookup.of(needs.get(key), !isOneReading);
      if (needs.has(key)) answers.set(key, answer);
      if (lookup.isReading || !needs.has(key)) this.#lookups.delete(key);
      if (lookup.isReading) this.#lookups.set(key, lookup);
      isOneReading ||= lookup.isReading;
    }
    return answers;
  }
}

/**
 * Limits how many groups start at once, because a group's first round reads Secrets and opens connections. The
 * namespaces take turns, so a tenant with thousands of groups does not delay the others (docs/design/kubernetes.md).
 */

import { FairQueue } from "../../model/limits/fair-queue.ts";
import { ROUTINE } from "../../model/timing.ts";

type Start = () => void;

export class FirstRounds {
  readonly #waiting = new FairQueue<Start>();
  readonly #running = new Map<Start, NodeJS.Timeout>();

  /** Queues a group, and calls `start` when the group's turn comes. With few groups, there is no wait. */
  add(namespace: string, start: Start): void {
    this.#waiting.add(namespace, start);
    this.#startNext();
  }

  /** Ends the turn of a group, so that the next group can start. Call it when the group is healthy or was stopped. */
  end(namespace: string, start: Start): void {
    this.#waiting.delete(namespace, start);
    clearTimeout(this.#running.get(start));
    // Start the next group later, not in this call: the caller may be about to stop that group too.
    if (this.#running.delete(start) && this.#waiting.size > 0) setImmediate(() => this.#startNext());
  }

  #startNext(): void {
    while (this.#running.size < ROUTINE.first.atOnce) {
      const [namespace, start] = this.#waiting.shift() ?? [];
      if (namespace === undefined || start === undefined) return;
      this.#running.set(
        start,
        setTimeout(() => this.end(namespace, start), ROUTINE.first.turnMs),
      );
      start();
    }
  }
}

/**
 * Limits how many groups start at once, because a group's first round reads Secrets and opens connections. The
 * namespaces take turns, so a tenant with thousands of groups does not delay the others (docs/design/handlers.md).
 */
import { ROUTINE } from "../../model/timing.ts";

type Start = () => void;

export class FirstRounds {
  /** The callbacks of the waiting groups, by namespace. The first namespace in the map has the next turn. */
  readonly #waiting = new Map<string, Set<Start>>();
  readonly #running = new Map<Start, NodeJS.Timeout>();

  /** Queues a group, and calls `start` when the group's turn comes. With few groups, there is no wait. */
  add(namespace: string, start: Start): void {
    this.#waiting.set(namespace, (this.#waiting.get(namespace) ?? new Set<Start>()).add(start));
    this.#startNext();
  }

  /** Ends the turn of a group, so that the next group can start. Call it when the group is healthy or was stopped. */
  end(namespace: string, start: Start): void {
    this.#waiting.get(namespace)?.delete(start);
    clearTimeout(this.#running.get(start));
    // Start the next group later, not in this call: the caller may be about to stop that group too.
    if (this.#running.delete(start) && this.#waiting.size > 0) setImmediate(() => this.#startNext());
  }

  #startNext(): void {
    for (const [namespace, starts] of this.#waiting) {
      if (this.#running.size >= ROUTINE.first.atOnce) return;
      const [start] = starts;
      this.#waiting.delete(namespace);
      if (start === undefined) continue;
      starts.delete(start);
      if (starts.size > 0) this.#waiting.set(namespace, starts);
      this.#running.set(
        start,
        setTimeout(() => this.end(namespace, start), ROUTINE.first.turnMs),
      );
      start();
    }
  }
}

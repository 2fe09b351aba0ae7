/**
 * Rate-limits the periodic rounds of all groups, so that more groups do not cause more load (docs/design/kubernetes.md). The first round
 * of each group is queued too. Later rounds skip the queues if an event of the group triggers them.
 */
import { steadyNow } from "../../model/clock.ts";
import { TokenBucket } from "../../model/limits/token-bucket.ts";
import { REHEARSAL, ROUTINE } from "../../model/timing.ts";
import { Batches } from "./batches.ts";
import { FirstRounds } from "./first-rounds.ts";

/** Limits the rounds of one group, so that it does not slow down the others. The burst covers a whole failover. */
export const ROUNDS = { atOnce: 50, everyMs: 50 } as const;

type Start = () => void;

/** Starts rounds in the order of their arrival, at a limited rate. */
class Queue {
  readonly waiting = new Set<Start>();
  readonly #pace: TokenBucket;
  #timer: NodeJS.Timeout | undefined;

  constructor(everyMs: number) {
    this.#pace = new TokenBucket({ ...ROUNDS, everyMs });
  }

  add(start: Start): void {
    this.waiting.add(start);
    if (this.#timer === undefined) this.#plan();
  }

  #plan(): void {
    const waitMs = this.#pace.take(steadyNow());
    if (waitMs === 0) this.#startFirst();
    else this.#timer = setTimeout(() => this.#startFirst(), waitMs);
  }

  #startFirst(): void {
    const [first] = this.waiting;
    if (first !== undefined) this.waiting.delete(first);
    // Use a timer even for a wait of 0 ms, so that an overloaded process handles its events between two rounds.
    this.#timer = this.waiting.size === 0 ? undefined : setTimeout(() => this.#startFirst(), this.#pace.take(steadyNow()));
    first?.();
  }
}

export class Schedule {
  /** limits how many rounds start in one iteration of the event loop; also applies to rounds that an event starts */
  readonly batches = new Batches();
  readonly first = new FirstRounds();
  /** limits the routine dry runs of all groups (observe/lookups/rehearsal.ts) */
  readonly rehearsals = new TokenBucket(REHEARSAL.pace);
  readonly #queues = {
    calm: new Queue(ROUTINE.everyMs.calm),
    following: new Queue(ROUTINE.everyMs.following),
    unsettled: new Queue(ROUTINE.everyMs.unsettled),
  };

  /** Queues `start`, and calls it when its turn comes. With few groups, there is no wait. */
  add(queue: keyof typeof ROUTINE.everyMs, start: Start): void {
    this.remove(start);
    this.#queues[queue].add(start);
  }

  remove(start: Start): void {
    for (const { waiting } of Object.values(this.#queues)) waiting.delete(start);
  }

  /** How many groups wait for their turn. */
  get waiting(): number {
    return Object.values(this.#queues).reduce((sum, { waiting }) => sum + waiting.size, 0);
  }
}

/** How often a group reads its Secrets, in ms. The period grows with the number of groups that wait in the queues. */
export function secretPeriodMs(schedule: Schedule | undefined): number {
  const { least, forEachGroup, most } = ROUTINE.secretMs;
  return Math.min(most, least + (schedule?.waiting ?? 0) * forEachGroup);
}

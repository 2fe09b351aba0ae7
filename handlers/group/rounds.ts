/**
 * Schedules the rounds of one group, and runs only one round at a time. An event starts a round at once. Periodic
 * rounds usually wait in a queue that all groups share (docs/design/kubernetes.md).
 * While a group waits there, a cheap reading of its master, the "pulse", takes the place of its rounds.
 * A group is "calm" if it is healthy and has had no event or action for `ROUTINE.calmAfterMs`.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { steadyNow } from "../../model/clock.ts";
import { TokenBucket } from "../../model/limits/token-bucket.ts";
import type { Plan } from "../../model/plan.ts";
import { ROUTINE } from "../../model/timing.ts";
import { ROUNDS, type Schedule } from "../limits/schedule.ts";

type Queue = keyof typeof ROUTINE.everyMs;

const PULSE_GRID_MS = 100;

export interface RoundsOptions {
  readonly schedule: Schedule;
  readonly namespace: string;
  readonly round: () => Promise<void>;
  /** gets the number of this pulse since the last round, from 1; true: the round should come soon */
  readonly pulse: (count: number) => Promise<boolean>;
  /** the result of the last round */
  readonly state: () => Plan["state"] | undefined;
  /** whether clients may be waiting for a change of master */
  readonly needsMaster: () => boolean;
  /** whether this process holds the Lease */
  readonly leads: () => boolean;
  /** how long to wait for the next round if no event comes, in ms */
  readonly pauseMs: () => number;
  readonly onError: (error: unknown) => void;
}

export class Rounds {
  readonly #options: RoundsOptions;
  readonly #pace = new TokenBucket(ROUNDS);
  /** The time of the last event or action. Undefined while the group's first round is still queued. */
  #activeAt: number | undefined;
  #isWanted = false;
  /** The time at which this group last left the shared queue. Undefined while the group is in the queue. */
  #waitedUntil: number | undefined = 0;
  /** True if an event arrived while the group was calm. Such an event can mean that the master has failed. */
  #isDisturbed = false;
  #isRunning = false;
  #isStopped = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(options: RoundsOptions) {
    this.#options = options;
  }

  /** Asks for the first round, which may start during this call. */
  begin(): void {
    this.#options.schedule.first.add(this.#options.namespace, this.#start);
  }

  /** Starts a round soon, because something may have changed. Cheap: many calls lead to one round. */
  wake(): void {
    if (this.#activeAt === undefined) return;
    this.#isDisturbed ||= this.#isCalm;
    this.noteActivity();
    this.#start();
  }

  /** Like `wake`, for an event that concerns all groups. A calm group joins the queue instead of starting at once. */
  wakeInTurn(): void {
    if (this.#isCalm && !this.#isRunning) this.#enqueue("unsettled");
    else this.wake();
  }

  /** Notes an event or an action, so that the group is not calm for `ROUTINE.calmAfterMs`. */
  noteActivity(): void {
    this.#activeAt = steadyNow();
  }

  /** The time at which this group last left the queue, in ms since 1970. The current time if it is still queued. */
  get waitedUntil(): number {
    return this.#waitedUntil ?? steadyNow();
  }

  stop(): void {
    const { schedule, namespace } = this.#options;
    this.#isStopped = true;
    clearTimeout(this.#timer);
    schedule.remove(this.#start);
    schedule.first.end(namespace, this.#start);
  }

  get #isCalm(): boolean {
    return this.#options.state() === "ok" && steadyNow() - (this.#activeAt ?? 0) >= ROUTINE.calmAfterMs;
  }

  #enqueue(queue: Queue): void {
    clearTimeout(this.#timer);
    this.#options.schedule.add(queue, this.#start);
    if (this.#isRunning || this.#isStopped) return;
    this.#waitedUntil = undefined;
    this.#pulse(1, queue).catch(this.#options.onError);
  }

  /** Repeats until the round starts, which clears the timer. */
  async #pulse(count: number, queue: Queue): Promise<void> {
    const { schedule, leads, pulse } = this.#options;
    const role = leads() ? "leading" : "following";
    const everyMs = ROUTINE.pulseMs[role];
    let next = queue;
    // Groups whose timers end together share one wake-up of the process.
    const waitMs = everyMs - (steadyNow() % PULSE_GRID_MS);
    const timer = setTimeout(() => this.#pulse(count + 1, next).catch(this.#options.onError), waitMs);
    this.#timer = timer;
    const isDue = (await pulse(count)) || count * everyMs >= ROUTINE.longestWaitMs[role];
    if (!isDue || queue === "unsettled" || this.#timer !== timer || this.#waitedUntil !== undefined || this.#isStopped) return;
    next = "unsettled";
    schedule.add(next, this.#start);
  }

  readonly #start = (): void => {
    this.#waitedUntil ??= steadyNow();
    this.#activeAt ??= steadyNow();
    this.#options.schedule.remove(this.#start);
    this.#isWanted = true;
    if (!this.#isRunning && !this.#isStopped) this.#run().catch(this.#options.onError);
  };

  async #run(): Promise<void> {
    const { schedule, namespace, state, needsMaster, round, onError } = this.#options;
    this.#isRunning = true;
    clearTimeout(this.#timer);
    while (this.#isWanted && !this.#isStopped) {
      const wait = this.#pace.take(steadyNow());
      if (wait > 0) await sleep(wait);
      const batch = schedule.batches.enter(namespace, () => this.#isDisturbed || needsMaster());
      if (batch !== undefined) await batch;
      if (this.#isStopped) break;
      this.#isDisturbed = false;
      this.#isWanted = false;
      try {
        await round();
      } catch (error) {
        onError(error);
      }
    }
    this.#isRunning = false;
    if (state() === "ok") schedule.first.end(namespace, this.#start);
    if (!this.#isStopped) this.#planNext();
  }

  /**
   * Sets the timer for the next round. The round skips the shared queue if its pause is shorter than the usual
   * `ROUTINE.roundMs`, or if the group has no master.
   */
  #planNext(): void {
    const pauseMs = this.#options.pauseMs();
    const isUrgent = pauseMs < ROUTINE.roundMs || this.#options.state() === "masterless";
    this.#timer = setTimeout(isUrgent ? this.#start : () => this.#enqueue(this.#queue), pauseMs);
  }

  get #queue(): Queue {
    if (!this.#isCalm) return "unsettled";
    return this.#options.leads() ? "calm" : "following";
  }
}

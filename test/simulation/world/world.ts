/**
 * Virtual time and the simulated processes: a discrete-event simulation. Events run one at a time, and the promise
 * callbacks of an event finish before the next event. So the same seed always gives the same run.
 */
import { Random } from "./random.ts";
import { drain, immediately } from "./real.ts";

/** A machine: processes run on it, and the network connects it to others. */
export interface Host {
  readonly name: string;
  /** difference between its clock and virtual time, in ms */
  clockOffset: number;
}

export interface Timer {
  cancel(): void;
}

class Event implements Timer {
  readonly at: number;
  readonly order: number;
  readonly proc: Proc | undefined;
  run: (() => void) | undefined;

  constructor(at: number, order: number, proc: Proc | undefined, run: () => void) {
    this.at = at;
    this.order = order;
    this.proc = proc;
    this.run = run;
  }

  cancel(): void {
    this.run = undefined;
  }
}

/** The date when virtual time is 0, in ms since 1970. */
export const START_TIME_MS = Date.UTC(2026, 0, 1);

/** A process. A dead process does nothing. A frozen process runs its events after it is thawed. */
export class Proc {
  readonly name: string;
  readonly host: Host;
  readonly world: World;
  /** true: the process uses promises, so the microtask queue is drained after each of its events */
  readonly promises: boolean;
  readonly startedAt: number;
  alive = true;
  lostPower = false;
  #state: "stopped" | "working" | undefined;
  readonly #held: (() => void)[] = [];
  readonly #onKill: (() => void)[] = [];

  constructor(world: World, name: string, host: Host, promises = false) {
    this.world = world;
    this.name = name;
    this.host = host;
    this.promises = promises;
    this.startedAt = world.now;
  }

  get frozen(): boolean {
    return this.#state !== undefined;
  }

  /** The time by its machine's clock, in ms since 1970. */
  get wallMs(): number {
    return START_TIME_MS + this.world.now + this.host.clockOffset;
  }

  after(ms: number, run: () => void): Timer {
    return this.world.schedule(Math.max(0, ms), run, this);
  }

  every(ms: () => number, run: () => void): void {
    this.after(ms(), () => {
      run();
      this.every(ms, run);
    });
  }

  /** If the process is frozen, queues the callback until `thaw` and returns true. Otherwise returns false. */
  hold(run: () => void): boolean {
    if (!this.frozen) return false;
    this.#held.push(run);
    return true;
  }

  /** Why the process is frozen: "stopped" by a signal, or "working" on a long command. undefined: not frozen. */
  get state(): "stopped" | "working" | undefined {
    return this.#state;
  }

  freeze(state: "stopped" | "working" = "stopped"): void {
    this.#state = state;
  }

  /** Runs once, before the events that have waited for `thaw`. */
  firstAfterThaw: (() => void) | undefined;

  thaw(): void {
    if (!this.frozen) return;
    this.#state = undefined;
    if (this.firstAfterThaw !== undefined) this.#held.unshift(this.firstAfterThaw);
    this.firstAfterThaw = undefined;
    for (const run of this.#held.splice(0)) this.world.schedule(0, run, this);
  }

  onKill(run: () => void): void {
    this.#onKill.push(run);
  }

  /** @param lostPower true if the machine lost power. The peers of the process's connections are then not notified */
  kill(lostPower = false): void {
    if (!this.alive) return;
    this.alive = false;
    this.lostPower = lostPower;
    this.#state = undefined;
    this.#held.length = 0;
    for (const run of this.#onKill.splice(0)) run();
  }
}

export class World {
  now = 0;
  /** the process whose event is running; the simulated clock and timers use this process */
  current: Proc | undefined;
  readonly random: Random;
  readonly seed: number;
  readonly lines: string[] = [];
  /** unhandled rejections and exceptions in the code of redis-ha; each of them fails the run */
  readonly crashes: string[] = [];
  #hash = 2166136261;
  #order = 0;
  #events = 0;
  readonly #heap: Event[] = [];
  readonly #withLog: boolean;

  constructor(seed: number, withLog = false) {
    this.seed = seed;
    this.random = new Random(seed, 1);
    this.#withLog = withLog;
  }

  get events(): number {
    return this.#events;
  }

  /** A hash of all lines passed to `log`. Identical runs have the same hash. */
  get hash(): string {
    return (this.#hash >>> 0).toString(16).padStart(8, "0");
  }

  schedule(afterMs: number, run: () => void, proc?: Proc): Timer {
    const event = new Event(this.now + afterMs, ++this.#order, proc, run);
    push(this.#heap, event);
    return event;
  }

  /** Calls `read` with the clocks of a process. It must start no work. */
  readIn<T>(proc: Proc, read: () => T): T {
    const before = this.current;
    this.current = proc;
    try {
      return read();
    } finally {
      this.current = before;
    }
  }

  /** Adds a line to the log of the run. */
  log(who: string, what: string): void {
    const line = `${(this.now / 1000).toFixed(4).padStart(9)} ${who.padEnd(16)} ${what}`;
    for (let at = 0; at < line.length; at += 1) this.#hash = Math.imul(this.#hash ^ line.charCodeAt(at), 16777619);
    if (this.#withLog) this.lines.push(line);
  }

  /** Runs until `untilMs`, or until `enough` returns true after an event. */
  run(untilMs: number, enough: () => boolean = () => false): Promise<void> {
    // Run the loop from setImmediate. Inside a promise callback, `drain` could not flush the microtask queue.
    return new Promise((resolve, reject) => {
      immediately(() => {
        try {
          resolve(this.#run(untilMs, enough));
        } catch (error) {
          reject(error);
        }
      });
    });
  }

  #run(untilMs: number, enough: () => boolean): void {
    for (let event = this.#heap[0]; event !== undefined && event.at <= untilMs; event = this.#heap[0]) {
      pop(this.#heap);
      this.now = Math.max(this.now, event.at);
      const { run, proc } = event;
      if (run === undefined || proc?.alive === false) continue;
      if (proc?.hold(run)) continue;
      this.#events += 1;
      this.current = proc;
      try {
        run();
      } catch (error) {
        if (proc?.promises !== true) throw error;
        this.crashes.push(`${proc.name}: ${String(error)}`);
      }
      if (proc?.promises === true) drain();
      this.current = undefined;
      if (enough()) return;
    }
    this.now = Math.max(this.now, untilMs);
  }
}

const before = (a: Event, b: Event): boolean => a.at < b.at || (a.at === b.at && a.order < b.order);

function push(heap: Event[], event: Event): void {
  let at = heap.length;
  heap.push(event);
  while (at > 0) {
    const parent = (at - 1) >> 1;
    const above = heap[parent] as Event;
    if (!before(event, above)) break;
    heap[at] = above;
    at = parent;
  }
  heap[at] = event;
}

function pop(heap: Event[]): void {
  const last = heap.pop();
  if (last === undefined || heap.length === 0) return;
  let at = 0;
  for (;;) {
    let child = 2 * at + 1;
    if (child >= heap.length) break;
    if (child + 1 < heap.length && before(heap[child + 1] as Event, heap[child] as Event)) child += 1;
    const below = heap[child] as Event;
    if (!before(below, last)) break;
    heap[at] = below;
    at = child;
  }
  heap[at] = last;
}

/**
 * Replaces JavaScript's clock, timers and random numbers, so that redis-ha runs unchanged in virtual time. Each
 * call uses the clock and the timers of the simulated process that is running now (`world.current`).
 */
import crypto from "node:crypto";
import { syncBuiltinESMExports } from "node:module";
import timers from "node:timers/promises";
import "./real.ts";
import { type Proc, START_TIME_MS, type World } from "./world.ts";

let world: World | undefined;

/** Sets the simulated world in which redis-ha runs from now on. */
export function setWorld(next: World): void {
  world = next;
}

function self(): Proc {
  const proc = world?.current;
  if (proc === undefined) throw new Error("the product ran outside of a simulated process: something real woke it");
  return proc;
}

const RealDate = Date;

class SimulatedDate extends RealDate {
  constructor(...given: [] | [number | string | Date]) {
    if (given.length === 0) super(SimulatedDate.now());
    else super(given[0]);
  }

  static override now(): number {
    return world?.current === undefined ? RealDate.now() : Math.floor(world.current.wallMs);
  }
}

/** The result of setTimeout: the part of NodeJS.Timeout that the code uses. */
class SimulatedTimeout {
  #timer: { cancel(): void };
  readonly #proc: Proc;
  readonly #ms: number;
  readonly #call: () => void;
  readonly #again: boolean;

  constructor(ms: number, call: () => void, again: boolean) {
    this.#proc = self();
    this.#ms = Number.isFinite(ms) ? Math.max(1, ms) : 1;
    this.#again = again;
    this.#call = call;
    this.#timer = this.#start();
  }

  #start(): { cancel(): void } {
    return this.#proc.after(this.#ms, () => {
      if (this.#again) this.#timer = this.#start();
      this.#call();
    });
  }

  refresh(): this {
    this.#timer.cancel();
    this.#timer = this.#start();
    return this;
  }

  cancel(): void {
    this.#timer.cancel();
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }

  hasRef(): boolean {
    return true;
  }
}

function sleep(ms: number, value?: unknown, options: { signal?: AbortSignal } = {}): Promise<unknown> {
  const { signal } = options;
  return new Promise((resolve, reject) => {
    const abort = (): void => {
      timeout.cancel();
      reject(new DOMException("The operation was aborted", "AbortError"));
    };
    const timeout = new SimulatedTimeout(
      ms,
      () => {
        signal?.removeEventListener("abort", abort);
        resolve(value);
      },
      false,
    );
    if (signal?.aborted === true) abort();
    else signal?.addEventListener("abort", abort, { once: true });
  });
}

/** Installs the simulated clock, timers and random numbers. Call it once per thread, before redis-ha is loaded. */
export function replaceRuntime(): void {
  const stop = (timeout: unknown): void => {
    if (timeout instanceof SimulatedTimeout) timeout.cancel();
  };
  const start =
    (again: boolean) =>
    (call: (...args: unknown[]) => void, ms = 1, ...args: unknown[]): SimulatedTimeout =>
      new SimulatedTimeout(ms, () => call(...args), again);
  Object.assign(globalThis, {
    Date: SimulatedDate,
    setTimeout: start(false),
    setInterval: start(true),
    setImmediate: (call: (...args: unknown[]) => void, ...args: unknown[]) => start(false)(call, 0, ...args),
    clearTimeout: stop,
    clearInterval: stop,
    clearImmediate: stop,
  });
  const startedAt = RealDate.now();
  Object.defineProperty(performance, "now", {
    value: () => (world?.current === undefined ? RealDate.now() - startedAt : world.now + 1000),
  });
  Object.defineProperty(performance, "timeOrigin", { value: START_TIME_MS - 1000 });
  // The handlers measure each namespace's CPU time. It is always 0 here, so that a run does not depend on the machine.
  process.threadCpuUsage = () => ({ user: 0, system: 0 });
  Math.random = () => (world === undefined ? 0.5 : world.random.next());
  Object.assign(crypto, { randomBytes: (size: number) => Buffer.from(world?.random.hex(2 * size) ?? "", "hex") });
  Object.assign(timers, { setTimeout: sleep });
  syncBuiltinESMExports();
  process.on("unhandledRejection", (reason) => world?.crashes.push(`an unhandled rejection: ${String(reason)}`));
}

/**
 * Each writer has its own connection, sets unique keys, one SET at a time, and records every acknowledged key. After
 * any error it reconnects and goes on with the next key.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { Locator, type Where } from "./locate.ts";
import { type Connection, ConnectionError, ReplyError } from "./resp.ts";

export type WritersOptions = Where & Pace;

export interface Pace {
  readonly writers: number;
  /** pause between an answer and the next write */
  readonly pauseMs: number;
  /** time limit of a connection attempt and of a command */
  readonly timeoutMs: number;
  /** send WAIT after each write, and count the write only if this many replicas have it */
  readonly waitFor?: number;
}

/** Statistics of the writes since the last reset (see `Writers.window`). */
export interface Window {
  readonly startedAt: string;
  readonly ms: number;
  readonly acked: number;
  /** time since the last acknowledged write, or since the reset if there was none */
  readonly sinceAckMs: number;
  /** the longest gap: a time in which no writer had an acknowledged write */
  readonly gapMs: number;
  /** when the longest gap began: at an acknowledged write, or at the reset */
  readonly gapStartedAt: string;
  /** the longest stall (see `stallMs`) during the longest gap */
  readonly gapStallMs: number;
  /** the longest stall: a time in which the test client did not run, because the machine was busy */
  readonly stallMs: number;
  readonly errors: Readonly<Record<string, number>>;
  /** when each kind of error last occurred */
  readonly lastErrorAt: Readonly<Record<string, string>>;
  /** the first errors, with their times */
  readonly firstErrors: readonly string[];
}

export interface Verdict {
  readonly acked: number;
  readonly missing: number;
  readonly examples: readonly string[];
}

/** The pause after an error. It is short so that gaps are measured exactly, but not 0, which would be a busy loop. */
const RECONNECT_MS = 10;
const ERRORS_SHOWN = 8;
const BATCH = 500;
const TICK_MS = 20;

export class Writers {
  readonly #options: WritersOptions;
  readonly #locator: Locator;
  readonly #run = Math.random().toString(36).slice(2, 8);
  /** the acknowledged sequence numbers of each writer */
  readonly #acked: number[][] = [];
  readonly #loops: Promise<void>[] = [];
  #stopped = false;
  #openedAt = 0;
  #windowAcked = 0;
  #lastAckAt = 0;
  #stallMs = 0;
  #tickAt = now_();
  readonly #ticking = setInterval(() => this.#tick(), TICK_MS);
  #gapMs = 0;
  #gapStartedAt = 0;
  #gapStallMs = 0;
  /** the longest stall of this process since the last acknowledged write */
  #stallSinceAckMs = 0;
  /** the time of the last call of #checkStall */
  #checkedAt = 0;
  #errors: Record<string, number> = {};
  #lastErrorAt: Record<string, string> = {};
  #firstErrors: string[] = [];

  constructor(options: WritersOptions) {
    this.#options = options;
    this.#locator = new Locator(options);
    this.#startWindow();
    for (let writer = 0; writer < options.writers; writer += 1) {
      this.#acked.push([]);
      this.#loops.push(this.#write(writer));
    }
  }

  /** Returns what happened since the last reset. With `reset`, the next window begins now. */
  window(reset: boolean): Window {
    const now = now_();
    this.#checkStall(now);
    this.#updateLongestGap(now);
    const window: Window = {
      startedAt: iso(this.#openedAt),
      ms: round(now - this.#openedAt),
      acked: this.#windowAcked,
      sinceAckMs: round(now - this.#lastAckAt),
      gapMs: round(this.#gapMs),
      gapStartedAt: iso(this.#gapStartedAt),
      gapStallMs: round(this.#gapStallMs),
      stallMs: round(this.#stallMs),
      errors: { ...this.#errors },
      lastErrorAt: { ...this.#lastErrorAt },
      firstErrors: this.#firstErrors,
    };
    if (reset) this.#startWindow();
    return window;
  }

  async stop(): Promise<Window> {
    this.#stopped = true;
    const window = this.window(false);
    await Promise.all(this.#loops);
    clearInterval(this.#ticking);
    return window;
  }

  /** Looks up every acknowledged key at `where`. */
  async verify(where: Where): Promise<Verdict> {
    const connection = await new Locator(where).open(10_000);
    const keys = this.#acked.flatMap((numbers, writer) => numbers.map((number) => this.#key(writer, number)));
    const missing: string[] = [];
    try {
      for (let start = 0; start < keys.length; start += BATCH) {
        const batch = keys.slice(start, start + BATCH);
        // Check the keys one by one only if some keys of the batch are missing.
        if ((await connection.command(["EXISTS", ...batch])) === batch.length) continue;
        const found = await Promise.all(batch.map(async (key) => await connection.command(["EXISTS", key])));
        missing.push(...batch.filter((_, index) => found[index] !== 1));
      }
    } finally {
      connection.close();
    }
    return { acked: keys.length, missing: missing.length, examples: missing.slice(0, 5) };
  }

  #startWindow(): void {
    const now = now_();
    this.#openedAt = now;
    this.#lastAckAt = now;
    this.#gapStartedAt = now;
    this.#gapMs = 0;
    this.#gapStallMs = 0;
    this.#stallSinceAckMs = 0;
    this.#checkedAt = now;
    this.#stallMs = 0;
    this.#windowAcked = 0;
    this.#errors = {};
    this.#lastErrorAt = {};
    this.#firstErrors = [];
  }

  #tick(): void {
    const now = now_();
    this.#stallMs = Math.max(this.#stallMs, now - this.#tickAt - TICK_MS);
    this.#tickAt = now;
    this.#checkStall(now);
  }

  /**
   * Measures how long this process was stalled. Runs on each timer tick, and also on each acknowledged write. Otherwise
   * a stall just before a write would be attributed to the next gap between writes.
   */
  #checkStall(now: number): void {
    this.#stallSinceAckMs = Math.max(this.#stallSinceAckMs, now - this.#checkedAt - TICK_MS);
    this.#checkedAt = now;
  }

  #key(writer: number, number: number): string {
    return `w:${this.#run}:${writer}:${number}`;
  }

  async #write(writer: number): Promise<void> {
    let connection: Connection | undefined;
    let number = 0;
    while (!this.#stopped) {
      try {
        connection ??= await this.#locator.open(this.#options.timeoutMs);
        number += 1;
        if (await this.#set(connection, this.#key(writer, number))) this.#acknowledged(writer, number);
        else this.#count("too few replicas");
        if (this.#options.pauseMs > 0) await sleep(this.#options.pauseMs);
      } catch (error) {
        this.#failed(error);
        connection?.close();
        connection = undefined;
        await sleep(RECONNECT_MS);
      }
    }
    connection?.close();
  }

  /** Returns true if the write counts as acknowledged. */
  async #set(connection: Connection, key: string): Promise<boolean> {
    const { waitFor, timeoutMs } = this.#options;
    const set = connection.command(["SET", key, String(Date.now())]);
    if (waitFor === undefined) {
      await set;
      return true;
    }
    // Pipeline WAIT with the SET. Give WAIT half of the client's timeout, so that WAIT times out first.
    const wait = connection.command(["WAIT", String(waitFor), String(Math.floor(timeoutMs / 2))]);
    const [, replicas] = await Promise.all([set, wait]);
    return typeof replicas === "number" && replicas >= waitFor;
  }

  #acknowledged(writer: number, number: number): void {
    this.#acked[writer]?.push(number);
    this.#windowAcked += 1;
    const now = now_();
    this.#checkStall(now);
    this.#updateLongestGap(now);
    this.#lastAckAt = now;
    this.#stallSinceAckMs = 0;
  }

  #updateLongestGap(now: number): void {
    if (now - this.#lastAckAt <= this.#gapMs) return;
    this.#gapMs = now - this.#lastAckAt;
    this.#gapStartedAt = this.#lastAckAt;
    this.#gapStallMs = this.#stallSinceAckMs;
  }

  #failed(error: unknown): void {
    this.#count(error instanceof ReplyError || error instanceof ConnectionError ? error.kind : String(error));
  }

  #count(kind: string): void {
    const at = iso(now_());
    this.#errors[kind] = (this.#errors[kind] ?? 0) + 1;
    this.#lastErrorAt[kind] = at;
    if (this.#firstErrors.length < ERRORS_SHOWN) this.#firstErrors.push(`${at} ${kind}`);
  }
}

/** Milliseconds since 1970, with fractions, from a clock that never goes back. */
const now_ = (): number => performance.timeOrigin + performance.now();
const iso = (ms: number): string => new Date(ms).toISOString();
const round = (ms: number): number => Math.round(ms * 10) / 10;

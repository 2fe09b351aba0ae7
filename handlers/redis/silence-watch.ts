/** Detects that a connection no longer answers, and opens a second connection to the same server. */
import type { Redis } from "ioredis";
import { steadyNow } from "../../model/clock.ts";
import { CONNECTION } from "../../model/timing.ts";
import { greet, mayConnect } from "./address-owner.ts";
import { replyMeansUp } from "./connection-error.ts";
import { type Credential, type Endpoint, newClient, timeLimitMs } from "./redis-client.ts";

export interface SilenceOptions {
  readonly endpoint: Endpoint;
  /** the password of the connection */
  readonly password: Credential | undefined;
  /** called when the connection became silent, or answered again */
  readonly onChange: () => void;
  /** called when the connection was silent for too long */
  readonly onGiveUp: () => void;
  /** called if the second connection answers first; the callback takes ownership of `second` and must close it later */
  readonly onReplace: (second: Redis) => void;
}

/** Watches one connection until `stop`. */
export class SilenceWatch {
  readonly #options: SilenceOptions;
  /** the number of commands that have timed out and still have no answer */
  #unanswered = 0;
  #since = 0;
  #stopped = false;
  #giveUp: NodeJS.Timeout | undefined;
  /** the second connection, and the timer of its next step */
  #second: Redis | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(options: SilenceOptions) {
    this.#options = options;
  }

  /** The time at which the connection became silent, in ms since 1970. Undefined if no answer is overdue. */
  get since(): number | undefined {
    return this.#unanswered > 0 ? this.#since : undefined;
  }

  /** Notes that a command got no answer in time. Its answer may still come. */
  noteLate(answer: Promise<unknown>): void {
    this.#unanswered += 1;
    if (this.#unanswered === 1) {
      this.#since = steadyNow();
      // Give up a connection that stays silent. The server's node may have lost power, and another server may have the
      // address now. TCP alone would report the dead connection only after minutes.
      this.#giveUp = setTimeout(this.#options.onGiveUp, CONNECTION.reopenMs);
      this.#timer = setTimeout(() => this.#trySecond(), CONNECTION.trySecondAfterMs);
      this.#options.onChange();
    }
    const settle = (): void => {
      // An answer on a connection that was replaced says nothing about the new one.
      if (this.#stopped) return;
      this.#unanswered -= 1;
      if (this.#unanswered > 0) return;
      clearTimeout(this.#giveUp);
      this.#endSecond();
      this.#options.onChange();
    };
    answer.then(settle, settle);
  }

  stop(): void {
    this.#stopped = true;
    clearTimeout(this.#giveUp);
    this.#endSecond();
  }

  /**
   * Opens a second connection, and retries until either connection answers. Calls `onReplace` if the second connection
   * answers first. Does not report a refused attempt: if the server has ended, the first connection fails too.
   */
  #trySecond(): void {
    const { endpoint, password, onReplace } = this.#options;
    if (!mayConnect(endpoint, password !== undefined)) return;
    const second = newClient(endpoint, CONNECTION.secondOpenMs, password);
    if (second === undefined) return;
    this.#second = second;
    const again = (): void => {
      if (this.#second !== second) return;
      this.#endSecond();
      this.#timer = setTimeout(() => this.#trySecond(), CONNECTION.secondPauseMs);
    };
    this.#timer = setTimeout(again, timeLimitMs(endpoint, CONNECTION.handshakeMs));
    second.on("error", () => undefined);
    second.on("end", again);
    second.on("ready", () => {
      const answered = (error?: Error): void => {
        if (this.#second !== second || (error !== undefined && !replyMeansUp(error))) return;
        this.#second = undefined;
        onReplace(second);
      };
      greet(second, endpoint.owner).then(() => answered(), answered);
    });
    second.connect().catch(() => undefined);
  }

  #endSecond(): void {
    clearTimeout(this.#timer);
    const second = this.#second;
    this.#second = undefined;
    second?.disconnect();
  }
}

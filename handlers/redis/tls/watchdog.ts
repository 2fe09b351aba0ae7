/** Decides when the TLS process must be killed, and which namespace is to blame (docs/design/security.md). */
import type { Report } from "./messages.ts";
import type { TlsUsage } from "./usage.ts";

/** How often `check` must be called, in ms. */
export const CHECK_MS = 50;
/**
 * Thresholds for the time since the last message from the TLS process. The unit is calls of `check`, not ms, so that a
 * suspended machine does not cause a timeout.
 * - `ping`: the handlers send a ping
 * - `late`: the process no longer counts as answering
 * - `blocked`: the process is killed if it has used `STEP.cpuMs` of CPU time since that message
 * - `stopped`: the process is killed if it has also used no CPU time for this long
 */
const CHECKS = { ping: 2, late: 5, blocked: 10, stopped: 60 } as const;
/** The CPU time and memory limits of one `Step`. A handshake needs 5 ms and under 1 MiB. */
const STEP = { cpuMs: 1000, bytes: 32 * 1024 * 1024 } as const;

/** A synchronous piece of work that the TLS process does for one namespace. */
export interface TlsStep {
  readonly namespace: string;
  /** the resident memory of the TLS process when the step began, in bytes */
  readonly rss: number;
}

export interface Fault {
  /** what happened, worded to follow "the TLS process" in a message, for example "was blocked" */
  readonly what: string;
  /** the step that caused the fault; undefined: not known */
  readonly step?: TlsStep | undefined;
  /** whether the step has already ended */
  readonly isPast?: boolean;
}

const TOO_LARGE = "needed too much memory";

export class Watchdog {
  /** the step that runs now, according to the messages `enter` and `leave` that have arrived */
  step: TlsStep | undefined;
  /** whether the process has sent its first message */
  isReady = false;
  #silent = 0;
  #stopped = 0;
  /** the CPU time of the process at the first check since its last message, and at the latest check */
  readonly #cpuMs = { first: 0, last: 0 };

  get needsPing(): boolean {
    return this.#silent === CHECKS.ping;
  }

  get isLate(): boolean {
    return this.#silent >= CHECKS.late;
  }

  /** Records a message from the TLS process. Returns a fault if the message ends a step that added too much memory. */
  heard(message: Report): Fault | undefined {
    this.isReady = true;
    this.#silent = this.#stopped = 0;
    if (message.kind === "enter") this.step = message;
    if (message.kind !== "leave") return undefined;
    const { step } = this;
    this.step = undefined;
    return step !== undefined && message.rss - step.rss > STEP.bytes ? { what: TOO_LARGE, step, isPast: true } : undefined;
  }

  /** Returns the fault for which the process must be killed; undefined: there is none. */
  check({ cpuMs, rss, isOverLimit }: TlsUsage): Fault | undefined {
    const { step } = this;
    if (this.#silent === 0) this.#cpuMs.first = cpuMs;
    this.#silent += 1;
    this.#stopped = cpuMs === this.#cpuMs.last ? this.#stopped + 1 : 0;
    this.#cpuMs.last = cpuMs;
    if (step !== undefined && rss - step.rss > STEP.bytes) return { what: TOO_LARGE, step };
    // Do not blame the running step: another namespace may have filled the memory in many small steps.
    if (isOverLimit) return { what: TOO_LARGE };
    // The process is blocked if it keeps using CPU time but sends no message.
    const isBlocked = this.isReady && this.#silent >= CHECKS.blocked && cpuMs - this.#cpuMs.first >= STEP.cpuMs;
    if (isBlocked) return { what: "was blocked", step };
    // A silent process that uses no CPU time is not running at all. No namespace is to blame for that.
    return this.#stopped >= CHECKS.stopped ? { what: "did not run" } : undefined;
  }
}

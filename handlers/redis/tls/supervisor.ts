/**
 * Starts the TLS process on demand. That child process holds the TLS connections of the handlers. If a namespace makes
 * the process fail, the supervisor suspends TLS for that namespace (docs/design/security.md).
 */
import { steadyNow } from "../../../model/clock.ts";
import { ConnectQueue } from "../../limits/connect-queue.ts";
import { tlsArguments } from "./command.ts";
import { type ProcessFailure, TlsProcess } from "./tls-process.ts";

/**
 * Exponential backoff for suspensions: the duration starts at `firstMs` and doubles up to `mostMs`. The backoff resets
 * after `forgetMs` without a suspension.
 */
const SUSPENSION = { firstMs: 60_000, mostMs: 3_600_000, forgetMs: 86_400_000 } as const;
/** The time allowed for reconnecting to the servers after an interruption, in ms. Retries come within 500 ms. */
const RECONNECT_MS = 1000;
/** The minimum time between two starts of the TLS process, in ms. It slows down a crash loop. */
const BETWEEN_STARTS_MS = 500;

export interface SupervisorOptions {
  /** called when a namespace has used up its CPU time in the TLS process */
  readonly onOverBudget: (namespace: string) => void;
  readonly onFailure: (message: string, fields: Readonly<Record<string, unknown>>) => void;
  /** the command-line arguments of the TLS process; default: `tlsArguments` */
  readonly args?: readonly string[];
}

interface Suspension {
  readonly what: string;
  readonly forMs: number;
  readonly until: number;
}

export class TlsSupervisor {
  readonly #options: SupervisorOptions;
  readonly #suspensions = new Map<string, Suspension>();
  readonly #queue = new ConnectQueue();
  /** true: the queue is waiting for the TLS process to start or to answer a ping */
  #isBusy = false;
  #process: TlsProcess | undefined;
  #startedAt = 0;
  /** when the TLS process last failed, or when its replacement was ready */
  #failedAt = 0;
  /** true from a failure until a replacement is ready */
  #hasFailed = false;

  constructor(options: SupervisorOptions) {
    this.#options = options;
  }

  /** The TLS process, if one runs. */
  get running(): TlsProcess | undefined {
    return this.#process;
  }

  /**
   * Returns the TLS process, and starts it if necessary. Returns undefined if the namespace is suspended, or if the
   * process cannot start now.
   */
  processFor(namespace: string): TlsProcess | undefined {
    return this.suspensionOf(namespace) === undefined ? this.#started() : undefined;
  }

  /**
   * Calls `start` when the TLS process has time for another handshake. The namespaces take turns. For a suspended
   * namespace, `start` is called at once.
   */
  inTurn(namespace: string, start: () => void): void {
    if (this.suspensionOf(namespace) !== undefined) {
      start();
      return;
    }
    this.#queue.add(namespace, start, steadyNow() < this.#interruptedAt(namespace) + RECONNECT_MS);
    if (!this.#isBusy) this.#nextTurn();
  }

  /**
   * Starts one queued connection, then pings the TLS process. The pong shows that the process has caught up, and starts
   * the next connection.
   */
  readonly #nextTurn = (): void => {
    this.#isBusy = !this.#queue.isEmpty;
    if (!this.#isBusy) return;
    const process = this.#started();
    if (process === undefined) setTimeout(this.#nextTurn, BETWEEN_STARTS_MS).unref();
    else this.#queue.startNext();
    process?.ping();
  };

  #started(): TlsProcess | undefined {
    if (this.#process !== undefined || steadyNow() - this.#startedAt < BETWEEN_STARTS_MS) return this.#process;
    const { args = tlsArguments(), onOverBudget } = this.#options;
    // Connections time out while a slow replacement starts, so their time to reconnect begins when it is ready.
    const onReady = (): void => {
      if (this.#hasFailed) this.#failedAt = steadyNow();
      this.#hasFailed = false;
    };
    this.#startedAt = steadyNow();
    try {
      this.#process = new TlsProcess({
        args,
        onOverBudget,
        onReady,
        onPong: this.#nextTurn,
        onEnd: (failure) => this.#ended(failure),
      });
    } catch (error) {
      this.#ended({ what: `could not start (${String(error)})`, blamed: undefined, stderr: "" });
    }
    return this.#process;
  }

  /** The present suspension of the namespace; undefined: it has none. */
  suspensionOf(namespace: string): Suspension | undefined {
    const suspension = this.#suspensions.get(namespace);
    return suspension !== undefined && steadyNow() < suspension.until ? suspension : undefined;
  }

  /** Whether TLS is unavailable for the namespace, or came back so recently that reconnects are still under way. */
  isInterrupted(namespace: string): boolean {
    const endedAt = Math.max(this.#interruptedAt(namespace), this.#queue.lateAt(namespace));
    return this.#process?.isAnswering === false || steadyNow() < endedAt + RECONNECT_MS;
  }

  /** The time at which the TLS process last failed, or the end of the namespace's suspension if that is later. */
  #interruptedAt(namespace: string): number {
    return Math.max(this.#failedAt, this.#suspensions.get(namespace)?.until ?? 0);
  }

  #ended(failure: ProcessFailure | undefined): void {
    // Resume the queue, which is waiting for a pong that the dead process will never send.
    if (this.#process !== undefined && this.#isBusy) setImmediate(this.#nextTurn);
    this.#process = undefined;
    if (failure === undefined) return;
    const { what, blamed, stderr } = failure;
    const now = steadyNow();
    this.#failedAt = now;
    this.#hasFailed = true;
    for (const [namespace, { until }] of this.#suspensions)
      if (now - until > SUSPENSION.forgetMs) this.#suspensions.delete(namespace);
    if (blamed !== undefined) {
      const before = this.#suspensions.get(blamed);
      const forMs = before === undefined ? SUSPENSION.firstMs : Math.min(SUSPENSION.mostMs, 2 * before.forMs);
      this.#suspensions.set(blamed, { what, forMs, until: now + forMs });
    }
    const cause = blamed === undefined ? "no namespace is known to be the cause" : `the cause is namespace ${blamed}`;
    this.#options.onFailure(`the TLS process ${what}, and is replaced; ${cause}`, { blamed, stderr });
  }
}

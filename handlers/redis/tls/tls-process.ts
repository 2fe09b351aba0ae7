/** Manages one child process for TLS. Sends it requests, delivers its answers, and kills the process after a fault. */
import { type ChildProcess, spawn } from "node:child_process";
import { NODE_OPTIONS } from "./command.ts";
import { type Answer, encode, type Report, type Request, readMessages } from "./messages.ts";
import { usageReader } from "./usage.ts";
import { CHECK_MS, type Fault, Watchdog } from "./watchdog.ts";

/** A process without connections and requests is ended after this many checks: one minute. */
const IDLE_CHECKS = 60_000 / CHECK_MS;
/** The number of characters from the end of stderr that are kept for the log. */
const STDERR_CHARACTERS = 2000;
/** These signals come from an administrator or the kernel, so no namespace is blamed for the exit. */
const FROM_OUTSIDE: ReadonlySet<string | null> = new Set(["SIGKILL", "SIGTERM", "SIGINT", "SIGHUP"]);

/**
 * Receives the answers to one request. Receives undefined if the TLS process has ended. The Redis or Sentinel server
 * may still be healthy in that case.
 */
export type Listener = (answer: Answer | undefined) => void;

export interface ProcessFailure {
  readonly what: string;
  /** undefined: no namespace is known to be the cause */
  readonly blamed: string | undefined;
  readonly stderr: string;
}

interface Options {
  readonly args: readonly string[];
  readonly onOverBudget: (namespace: string) => void;
  /** called at the first message of the process */
  readonly onReady: () => void;
  readonly onPong: () => void;
  /** called once, before the listeners learn of the end; `failure` is undefined if `stop` ended the process */
  readonly onEnd: (failure: ProcessFailure | undefined) => void;
}

export class TlsProcess {
  /** the IDs of the TLS identities (`Identity` in messages.ts) that were sent to the process and not unloaded since */
  readonly loaded = new Set<number>();
  readonly #options: Options;
  readonly #child: ChildProcess;
  readonly #watchdog = new Watchdog();
  readonly #listeners = new Map<number, Listener>();
  readonly #timer: NodeJS.Timeout;
  #fault: Fault | undefined;
  #stderr = "";
  #idleChecks = 0;
  #hasEnded = false;
  #awaitsPong = false;

  /** @throws if the system cannot start a process */
  constructor(options: Options) {
    this.#options = options;
    const child = spawn(process.execPath, options.args, { env: { ...process.env, NODE_OPTIONS } });
    this.#child = child;
    child.on("error", (error) => this.#kill({ what: `could not start (${error.message})` }));
    // Unlike `exit`, `close` fires after all output is read. So the watchdog knows which work was running last.
    child.once("close", (code, signal) => this.#closed(code, signal));
    // `stdin` is missing if `spawn` ran out of file descriptors.
    if (child.stdin) {
      child.stdin.on("error", () => undefined);
      readMessages<Report>(child.stdout, (message) => this.#receive(message));
      child.stderr.on("data", (bytes) => {
        this.#stderr = `${this.#stderr}${bytes}`.slice(-STDERR_CHARACTERS);
      });
    }
    const usage = usageReader(child.pid);
    this.#timer = setInterval(() => this.#check(this.#watchdog.check(usage())), CHECK_MS);
    process.once("exit", this.stop);
  }

  /** Whether the process has started, and answers in time. */
  get isAnswering(): boolean {
    return this.#watchdog.isReady && !this.#watchdog.isLate && this.#fault === undefined;
  }

  /** @param listener gets the answers with the `id` of the request */
  send(request: Request, listener?: Listener): void {
    if (listener !== undefined && "id" in request) {
      this.#listeners.set(request.id, listener);
      this.#idleChecks = 0;
    }
    this.#child.stdin?.write(encode(request));
  }

  /** Sends a ping, unless the process has not answered the last ping yet. */
  ping(): void {
    if (!this.#awaitsPong) this.send({ kind: "ping" });
    this.#awaitsPong = true;
  }

  /** Ends the TLS process, and calls `onEnd` without a failure. */
  readonly stop = (): void => this.#end(undefined);

  #receive(message: Report): void {
    if (!this.#watchdog.isReady) this.#options.onReady();
    const fault = this.#watchdog.heard(message);
    if (fault !== undefined) this.#kill(fault);
    if (message.kind === "over-budget") this.#options.onOverBudget(message.namespace);
    if (message.kind === "pong") {
      this.#awaitsPong = false;
      this.#options.onPong();
    }
    if (!("id" in message)) return;
    const listener = this.#listeners.get(message.id);
    if (message.kind === "closed" || message.kind === "inspected") this.#listeners.delete(message.id);
    listener?.(message);
  }

  #check(fault: Fault | undefined): void {
    if (fault !== undefined) this.#kill(fault);
    else if (this.#listeners.size === 0 && ++this.#idleChecks >= IDLE_CHECKS) this.stop();
    else if (this.#watchdog.needsPing) this.ping();
  }

  #kill(fault: Fault): void {
    if (this.#fault === undefined || fault.isPast) this.#fault = fault;
    this.#child.kill("SIGKILL");
  }

  #closed(code: number | null, signal: string | null): void {
    const last = this.#watchdog.step;
    const crash: Fault = {
      what: `crashed (${signal ?? `exit code ${code}`})`,
      step: FROM_OUTSIDE.has(signal) ? undefined : last,
    };
    const { what, step, isPast } = this.#fault ?? crash;
    // Messages arrive with a delay, so the suspected `step` may have ended before the kill. Blame it only if it equals
    // `last`, the step that was running at the exit.
    // With `isPast`, always blame `step`: the TLS process itself measured its memory use.
    this.#end({ what, blamed: isPast || step === last ? step?.namespace : undefined, stderr: this.#stderr });
  }

  #end(failure: ProcessFailure | undefined): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    clearInterval(this.#timer);
    process.off("exit", this.stop);
    this.#child.kill("SIGKILL");
    this.#options.onEnd(failure);
    for (const listener of this.#listeners.values()) listener(undefined);
    this.#listeners.clear();
  }
}

/**
 * A child process, the TLS process, holds the TLS connections of the handlers. RemoteSocket represents one such
 * connection in the main process. It is a stream with the socket methods that ioredis uses.
 */
import { Duplex } from "node:stream";
import type { CpuBudget } from "../../limits/cpu-budget.ts";
import { MIN_WAIT_MS, type Receiver } from "../charged-socket.ts";
import { TLS_ERROR } from "../connection-error.ts";
import type { Answer, Command } from "./messages.ts";

/**
 * The error for a connection whose TLS process is not available. `faultOf` (redis/connection-error.ts) counts it as a
 * timeout. A close without an error would wrongly suggest that the server has ended.
 */
const INTERRUPTED = { message: "the TLS process is not available", code: TLS_ERROR.process } as const;
const NO_MEMORY = { message: "the namespace has no memory for another TLS connection", code: TLS_ERROR.memory } as const;

/** Counts the memory that the connections of a group need in the TLS process. */
export interface ConnectionMemory {
  /** Adds these bytes, or frees them if negative. Returns false, and changes nothing, if the namespace has no room. */
  addConnectionBytes(bytes: number): boolean;
}

interface Options {
  readonly id: number;
  readonly cpu: CpuBudget;
  readonly receive: Receiver;
  readonly send: (command: Command) => void;
  readonly memory: ConnectionMemory | undefined;
}

/** Emits `connect` after the TLS handshake. Never emits `data`: received bytes go to `Options.receive`. */
export class RemoteSocket extends Duplex {
  /** While this is true, ioredis writes nothing. So the password is not sent before the certificate is verified. */
  connecting = true;
  readonly #options: Options;
  /** unhandled messages from the TLS process, oldest first; WINDOW in child/tls-connection.ts limits their size */
  readonly #queue: Answer[] = [];
  #pause: NodeJS.Timeout | undefined;
  #timeout: NodeJS.Timeout | undefined;
  #onWritten: (() => void) | undefined;
  #reserved = 0;

  constructor(options: Options) {
    super({ read: () => undefined });
    this.#options = options;
    options.cpu.connections += 1;
  }

  /** Reserves memory until the connection ends. Returns false if the namespace has no room. */
  reserve(bytes: number): boolean {
    const fits = this.#options.memory?.addConnectionBytes(bytes) !== false;
    if (fits) this.#reserved += bytes;
    return fits;
  }

  /** Ends the connection because `reserve` has failed. */
  failForMemory(): void {
    this.destroy(Object.assign(new Error(), NO_MEMORY));
  }

  /** Receives a message from the TLS process. The caller passes undefined if that process is not available. */
  hear(answer: Answer | undefined): void {
    if (this.destroyed) return;
    if (answer === undefined) this.destroy(Object.assign(new Error(), INTERRUPTED));
    else if (answer.kind === "written") this.#onWritten?.();
    else if (answer.kind === "memory") {
      if (!this.reserve(answer.bytes)) this.failForMemory();
    } else {
      this.#queue.push(answer);
      if (this.#pause === undefined) this.#deliver();
    }
  }

  /** Cancels the previous timeout. If `onTimeout` is given, calls it after `ms`. */
  setTimeout(ms: number, onTimeout?: () => void): void {
    clearTimeout(this.#timeout);
    if (onTimeout !== undefined) this.#timeout = setTimeout(onTimeout, ms);
  }

  /** ioredis calls these two methods. They do nothing, because the TLS process sets both options on the TCP socket. */
  setNoDelay(): void {}
  setKeepAlive(): void {}

  override _write(bytes: Buffer, _: unknown, done: () => void): void {
    this.#onWritten = done;
    this.#options.send({ kind: "write", id: this.#options.id, base64: bytes.toString("base64") });
  }

  override _writev(chunks: { chunk: Buffer }[], done: () => void): void {
    this._write(Buffer.concat(chunks.map(({ chunk }) => chunk)), undefined, done);
  }

  override _final(done: () => void): void {
    this.#options.send({ kind: "end", id: this.#options.id });
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    clearTimeout(this.#pause);
    clearTimeout(this.#timeout);
    this.#queue.length = 0;
    this.#options.cpu.connections -= 1;
    this.#options.memory?.addConnectionBytes(-this.#reserved);
    this.#options.send({ kind: "destroy", id: this.#options.id });
    done(error);
  }

  #deliver(): void {
    const { cpu } = this.#options;
    this.#pause = undefined;
    for (let answer = this.#queue[0]; answer !== undefined; answer = this.#queue[0]) {
      const overMs = answer.kind === "data" ? cpu.waitMs() : 0;
      if (overMs === 0) this.#queue.shift();
      const waitMs = overMs > 0 ? Math.max(overMs, MIN_WAIT_MS) : this.#handle(answer);
      if (waitMs === 0 || this.destroyed) continue;
      this.#pause = setTimeout(() => this.#deliver(), waitMs);
      return;
    }
  }

  /** Handles one message from the TLS process. Returns how many ms to wait before handling the next one. */
  #handle(answer: Answer): number {
    const { id, cpu, receive, send } = this.#options;
    if (answer.kind === "data") return cpu.charge(() => receive(Buffer.from(answer.base64, "base64")));
    if (answer.kind === "paused") send({ kind: "more", id });
    if (answer.kind === "closed") this.destroy(answer.error && Object.assign(new Error(), answer.error));
    if (answer.kind === "secure") {
      this.connecting = false;
      this.emit("connect", answer.fingerprint);
    }
    return 0;
  }
}

/** Runs one connection inside the TLS child process. Sends the decrypted bytes and any error to the handlers. */
import type { ConnectionOptions } from "node:tls";
import type { CpuBudget } from "../../../limits/cpu-budget.ts";
import { MIN_WAIT_MS } from "../../charged-socket.ts";
import type { Command, Connect, Failure } from "../messages.ts";
import { report } from "./steps.ts";
import { type ChargedTlsSocket, connectChargedTls } from "./tls-socket.ts";

/**
 * After a connection has forwarded WINDOW.bytes, it stops reading until the handlers ask for more. Each forwarded
 * message counts as its size plus WINDOW.perMessage. So a server cannot flood the handlers with one-byte TLS records.
 */
const WINDOW = { bytes: 16 * 1024, perMessage: 128 } as const;

export class Connection {
  readonly request: Connect;
  readonly #cpu: CpuBudget;
  readonly #options: () => ConnectionOptions;
  readonly #onClose: () => void;
  #socket: ChargedTlsSocket | undefined;
  #timer: NodeJS.Timeout | undefined;
  #sent = 0;

  constructor(request: Connect, cpu: CpuBudget, options: () => ConnectionOptions, onClose: () => void) {
    this.request = request;
    this.#cpu = cpu;
    this.#options = options;
    this.#onClose = onClose;
  }

  /** Connects as soon as the namespace's CPU budget allows it. */
  open(): void {
    const waitMs = this.#cpu.waitMs();
    if (waitMs > 0) this.#timer = setTimeout(() => this.open(), Math.max(waitMs, MIN_WAIT_MS));
    else this.#cpu.charge(() => this.#connect());
  }

  carryOut(command: Command): void {
    const socket = this.#socket;
    if (socket === undefined) {
      // The handlers have given up while the connection waited for CPU time.
      clearTimeout(this.#timer);
      this.#closed({ message: "the connection was not opened" });
    } else if (command.kind === "write") {
      const written = (): void => report({ kind: "written", id: command.id });
      this.#cpu.charge(() => socket.write(Buffer.from(command.base64, "base64"), written));
    } else if (command.kind === "more") {
      this.#sent = 0;
      socket.readMore();
    } else socket[command.kind]();
  }

  #connect(): void {
    const { id, host, port, onlyFingerprint } = this.request;
    const options = { ...this.#options(), rejectUnauthorized: !onlyFingerprint };
    const socket = connectChargedTls({ host, port, cpu: this.#cpu }, options, (bytes) => this.#pass(bytes));
    this.#socket = socket;
    let failure: Failure | undefined;
    socket.on("error", ({ message, code }: NodeJS.ErrnoException) => {
      failure ??= { message, code };
    });
    socket.once("close", () => this.#closed(failure));
    socket.on("memory", (bytes: number) => report({ kind: "memory", id, bytes }));
    socket.once("secureConnect", () => {
      report({ kind: "secure", id, fingerprint: onlyFingerprint ? socket.getPeerX509Certificate()?.fingerprint256 : undefined });
      if (onlyFingerprint) socket.destroy();
    });
  }

  #pass(bytes: Buffer): number {
    const { id } = this.request;
    const wasPaused = this.#sent >= WINDOW.bytes;
    report({ kind: "data", id, base64: bytes.toString("base64") });
    this.#sent += bytes.length + WINDOW.perMessage;
    if (this.#sent < WINDOW.bytes) return 0;
    if (!wasPaused) report({ kind: "paused", id });
    return Number.POSITIVE_INFINITY;
  }

  #closed(error: Failure | undefined): void {
    report({ kind: "closed", id: this.request.id, error });
    this.#onClose();
  }
}

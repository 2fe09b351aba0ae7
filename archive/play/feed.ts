/** The master's side of PSYNC: the link on which a Redis gets a replay. */
import { randomBytes } from "node:crypto";
import { EventEmitter, once } from "node:events";
import type { Socket } from "node:net";
import { encodeCommand } from "../stream/connection.ts";
import type { Position } from "../stream/link.ts";
import { PLAY } from "./limits.ts";

const PING = Buffer.from(encodeCommand("PING"));
const GET_ACK = Buffer.from(encodeCommand("REPLCONF", "GETACK", "*"));

/** Each method that waits rejects when the link is closed. */
export class Feed {
  /** where the Redis asks to continue */
  readonly wanted: Position;
  readonly closed: AbortSignal;
  readonly #socket: Socket;
  readonly #events = new EventEmitter();
  #sent = 0;
  #acknowledged = -1;
  #timer: NodeJS.Timeout | undefined;

  constructor(socket: Socket, wanted: Position) {
    const closing = new AbortController();
    this.wanted = wanted;
    this.closed = closing.signal;
    this.#socket = socket.once("close", () => {
      clearInterval(this.#timer);
      closing.abort();
    });
    if (socket.destroyed) closing.abort();
  }

  get isOpen(): boolean {
    return this.#socket.writable;
  }

  /** The offset that the Redis has acknowledged. */
  get offset(): number {
    return Math.max(0, this.#acknowledged);
  }

  acknowledge(offset: number): void {
    if (offset > this.#acknowledged) this.#acknowledged = offset;
    this.#events.emit("ack");
  }

  close(): void {
    this.#socket.destroy();
  }

  /** Sends a snapshot, and waits until the Redis has loaded it. */
  async load(replid: string, base: AsyncIterable<Buffer>, onBytes: (count: number) => void): Promise<void> {
    const mark = randomBytes(20).toString("hex");
    await this.#write(`+FULLRESYNC ${replid} 0\r\n$EOF:${mark}\r\n`);
    for await (const chunk of base) {
      await this.#write(chunk);
      onBytes(chunk.length);
    }
    // The Redis finds the mark only at the end of what it has read, so nothing may follow before its first ACK.
    await this.#write(mark);
    await this.#reached(0);
    this.#keepAlive();
  }

  /** Tells the Redis that it lacks nothing. */
  resume(): void {
    this.#socket.write(`+CONTINUE ${this.wanted.replid}\r\n`);
    this.#keepAlive();
  }

  /** Sends whole commands. */
  send(commands: Buffer): Promise<void> {
    this.#sent += commands.length;
    return this.#write(commands);
  }

  /** Waits until the Redis has applied all that was sent. Its offset is then above 0, that of a server without data. */
  async applied(): Promise<void> {
    const offset = this.#sent + PING.length;
    await this.send(Buffer.concat([PING, GET_ACK]));
    await this.#reached(offset);
  }

  #keepAlive(): void {
    if (!this.isOpen) return;
    this.#timer = setInterval(() => {
      if (!this.#socket.writableNeedDrain) this.send(PING).catch(() => this.close());
    }, PLAY.pingMs);
  }

  async #reached(offset: number): Promise<void> {
    while (this.#acknowledged < offset) await once(this.#events, "ack", { signal: this.closed });
  }

  async #write(bytes: Buffer | string): Promise<void> {
    if (!this.#socket.write(bytes)) await once(this.#socket, "drain", { signal: this.closed });
  }
}

/** Counts the replies of one server against its namespace's memory, because facts keep parts of them (ADR 0083). */
import type { Holding, MemoryRoom } from "../../model/memory-room.ts";
import { InvalidReply } from "./reply-reader.ts";

/**
 * Sizes in bytes. The first `usual` bytes of a batch of replies are not counted. That is enough for INFO with CONFIG
 * GET *, or for a sentinel's list of ten peers. Each array element adds `element` bytes to the count.
 */
export const REPLY_BYTES = { usual: 48 * 1024, element: 16 } as const;

export class ReplyMemory {
  readonly #room: MemoryRoom;
  readonly #holding: Holding;
  #free: number = REPLY_BYTES.usual;
  #closed = false;

  constructor(room: MemoryRoom, namespace: string) {
    this.#room = room;
    this.#holding = { namespace, used: 0, reserved: 0 };
  }

  /**
   * Reserves memory for the replies to one batch of commands. The reservation for the largest batch stays until
   * `close`. Throws InvalidReply if the namespace has no more memory.
   */
  need(bytes: number): void {
    const more = bytes - this.#free;
    if (more > this.#holding.used && (this.#closed || !this.#room.resize(this.#holding, more, true)))
      throw new InvalidReply("large replies, for which its namespace has no more memory in redis-ha");
  }

  /**
   * Sets this counter up for an outsider (a pod without redis-ha): the first `REPLY_BYTES.usual` bytes count too.
   * Reserves these bytes now, and throws if they do not fit.
   */
  ofOutsider(): this {
    this.#free = 0;
    if (this.#room.resize(this.#holding, REPLY_BYTES.usual, true)) return this;
    throw new Error("redis-ha has no memory for more connections to plain pods of this namespace");
  }

  /** Frees the memory. */
  close(): void {
    this.#closed = true;
    this.#room.resize(this.#holding, 0);
  }
}

/** Counts the replies of one server against the memory of its namespace, because facts keep parts of them (ADR 0083). */
import type { Holding, MemoryRoom } from "../../model/memory-room.ts";
import { InvalidReply } from "./reply-reader.ts";

/** In bytes. Replies up to `usual` do not count. That is enough for INFO with CONFIG GET *, or for ten peers. */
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

  /** Counts the replies to one batch of commands. The largest batch counts until `close`. Throws InvalidReply. */
  need(bytes: number): void {
    const more = bytes - this.#free;
    if (more > this.#holding.used && (this.#closed || !this.#room.resize(this.#holding, more, true)))
      throw new InvalidReply("large replies, for which its namespace has no more memory in redis-ha");
  }

  /** Counts the usual replies too, for a server whose pod is in no group. Throws if there is no room. */
  ofPlainPod(): this {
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

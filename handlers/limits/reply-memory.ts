/**
 * Counts one server's replies against the memory that the handlers allow for the server's namespace (docs/design/security.md). Parts
 * of a reply stay in memory, because the facts refer to them.
 */
import type { Holding, MemoryRoom } from "../../model/limits/memory-room.ts";
import { InvalidReply } from "./invalid-reply.ts";

/**
 * Sizes in bytes. The first `usual` bytes of each batch of replies are not counted against the namespace.
 * This free allowance covers INFO plus CONFIG GET *, or a sentinel's list of ten peers.
 * `array`, `element` and `error` are the overhead of each decoded value of that kind.
 */
export const REPLY_BYTES = { usual: 48 * 1024, array: 192, element: 16, error: 1024 } as const;

/**
 * The free allowance for the facts about one server, in bytes. It is enough for a server in a group of ten pods. The
 * facts about a Redis include its settings.
 */
const USUAL_FACTS = { redis: 24 * 1024, sentinel: 8 * 1024, archiver: 8 * 1024 } as const;

/** The kind of a server. */
export type ServerKind = keyof typeof USUAL_FACTS;

/** The error message for a connection that is closed because its namespace has no more memory. */
export const NO_MEMORY = "large replies, for which its namespace has no more memory in redis-ha";

export class ReplyMemory {
  readonly #room: MemoryRoom;
  readonly #holding: Holding;
  readonly #onFull: (() => void) | undefined;
  #free: number = REPLY_BYTES.usual;
  #closed = false;

  /** @param onFull called when replies or facts do not fit */
  constructor(room: MemoryRoom, namespace: string, onFull?: () => void) {
    this.#onFull = onFull;
    this.#room = room;
    this.#holding = { namespace, used: 0, reserved: 0 };
  }

  /**
   * Reserves memory for the replies to one batch of commands. The reservation for the largest batch stays until
   * `close`. Throws InvalidReply if the namespace has no more memory.
   */
  need(bytes: number): void {
    if (!this.#reserve(bytes - this.#free)) throw new InvalidReply(NO_MEMORY);
  }

  /** Reserves memory for the server's facts, which can be much larger than the replies. Returns whether they fit. */
  reserveFacts(kind: ServerKind, bytes: number): boolean {
    return this.#reserve(bytes - USUAL_FACTS[kind]);
  }

  /**
   * Returns a function that reserves memory for one connection's incomplete batch of replies. Call it with 0 when the
   * batch is complete. It throws InvalidReply if the namespace has no more memory.
   * There is no free allowance here, because all pods of a tenant can delay their replies at the same time.
   */
  countWaiting(): (bytes: number) => void {
    const holding: Holding = { namespace: this.#holding.namespace, used: 0, reserved: 0 };
    return (bytes) => {
      if (bytes === holding.used || this.#room.resize(holding, bytes, bytes > 0)) return;
      this.#onFull?.();
      throw new InvalidReply(NO_MEMORY);
    };
  }

  #reserve(bytes: number): boolean {
    if (bytes <= this.#holding.used) return true;
    if (this.#closed) return false;
    const fits = this.#room.resize(this.#holding, bytes, true);
    if (!fits) this.#onFull?.();
    return fits;
  }

  /**
   * Removes the free allowance for replies, because the server is an outsider (a pod without redis-ha). Reserves
   * `REPLY_BYTES.usual` bytes now, and throws if they do not fit.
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

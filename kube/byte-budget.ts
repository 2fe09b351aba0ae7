/**
 * Limits the bytes that the handlers read from the API server for each namespace. A tenant controls the size of its
 * objects, and reading a megabyte takes up to 40 ms of CPU time.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { KubeError } from "./error.ts";
import type { Wait } from "./few-at-once.ts";

/** A token bucket for each namespace. `atOnce` is enough to list the pods of 500 groups. */
export const READ_BYTES = { atOnce: 32 * 1024 * 1024, perSecond: 4 * 1024 * 1024 } as const;

/** An empty map is 3 bytes as text, but 64 after parsing. So each map beyond the `free` maps of an answer costs `bytes`. */
const MAPS = { free: 5000, bytes: 64 } as const;

const msFor = (bytes: number): number => (bytes / READ_BYTES.perSecond) * 1000;

export class ByteBudget {
  /** for each namespace: when its bucket is full again, by performance.now(). The least recently used comes first */
  readonly #fullAt = new Map<string, number>();

  /** Counts bytes that were read for the namespace. */
  take(namespace: string, bytes: number): void {
    const now = performance.now();
    const fullAt = Math.max(now, this.#fullAt.get(namespace) ?? 0) + msFor(bytes);
    this.#fullAt.delete(namespace);
    this.#fullAt.set(namespace, fullAt);
    for (const [oldest, at] of this.#fullAt) {
      if (at > now) break;
      this.#fullAt.delete(oldest);
    }
  }

  /** Counts the cost of parsing an answer, in addition to its bytes. */
  takeParsing(namespace: string, text: string): void {
    let maps = 0;
    for (let at = text.indexOf("{"); at >= 0; at = text.indexOf("{", at + 1)) maps += 1;
    if (maps > MAPS.free) this.take(namespace, (maps - MAPS.free) * MAPS.bytes);
  }

  /** How long the next read for the namespace must wait, in ms; 0: it may start now. */
  waitMs(namespace: string): number {
    return Math.max(0, (this.#fullAt.get(namespace) ?? 0) - performance.now() - msFor(READ_BYTES.atOnce));
  }

  /** Resolves when a read for the namespace may start. Rejects with a KubeError if that takes longer than allowed. */
  async untilAllowed(namespace: string, { what, withinMs = Number.POSITIVE_INFINITY }: Wait): Promise<void> {
    const deadline = performance.now() + withinMs;
    for (let ms = this.waitMs(namespace); ms > 0; ms = this.waitMs(namespace)) {
      const leftMs = deadline - performance.now();
      if (leftMs <= 0)
        throw new KubeError({
          status: 0,
          reason: "Timeout",
          message: `${what}: not sent, because the namespace has read too much`,
        });
      await sleep(Math.min(ms, leftMs));
    }
  }
}

/**
 * Limits the bytes that the handlers read from the API server for each namespace. A tenant controls the size of its
 * objects, and reading them takes CPU time.
 */
import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import { TokenBucket } from "../../model/limits/token-bucket.ts";
import { KubeError } from "../error.ts";
import { fewAtOnce, type Wait } from "./few-at-once.ts";

/**
 * The capacity and the refill rate of each namespace's token bucket. `burst` is enough to list the pods of 500 groups.
 */
export const READ_BYTES = { burst: 32 * 1024 * 1024, perSecond: 4 * 1024 * 1024 } as const;

/**
 * Parsing also uses up the budget, because a megabyte of JSON can take hundreds of ms.
 * - `bytesPerMs`: the bytes that are charged for each ms of parsing.
 * - `quick`: a text up to this length is parsed at once, so that a failover's Service patch is not delayed.
 */
const PARSING = { bytesPerMs: 20 * 1024, quick: 32 * 1024 } as const;
/** Caps the parsing time that is charged for one response. A longer time means that the Node process was stalled. */
const MAX_PARSE_MS = 1000;

const RATE = { atOnce: READ_BYTES.burst, everyMs: 1000 / READ_BYTES.perSecond } as const;

export class ByteBudget {
  /** The least recently charged namespace comes first. */
  readonly #buckets = new Map<string, TokenBucket>();
  readonly #inTurn = fewAtOnce(1);

  /** Counts bytes that were read for the namespace. */
  take(namespace: string, bytes: number): void {
    const now = performance.now();
    const bucket = this.#buckets.get(namespace) ?? new TokenBucket(RATE);
    bucket.take(now, bytes);
    this.#buckets.delete(namespace);
    this.#buckets.set(namespace, bucket);
    for (const [oldest, its] of this.#buckets) {
      if (!its.isFull(now)) break;
      this.#buckets.delete(oldest);
    }
  }

  /**
   * Runs `parse`, and charges its time to the namespace. Long texts wait for the namespace's budget, and are parsed one
   * at a time. Rejects with a KubeError if the wait times out.
   */
  async parse(namespace: string, text: string, parse: (text: string) => unknown, wait: Wait): Promise<unknown> {
    const measured = async (): Promise<unknown> => {
      const began = performance.now();
      const count = (): void => this.take(namespace, Math.min(performance.now() - began, MAX_PARSE_MS) * PARSING.bytesPerMs);
      const parsed = parse(text);
      if (text.length > PARSING.quick) return await Promise.resolve(parsed).finally(count);
      // Charge the time now. After an `await`, the measured time could include the parsing of other answers.
      count();
      return parsed;
    };
    if (text.length <= PARSING.quick) return await measured();
    const later = async (): Promise<unknown> => {
      await nextTurn();
      await this.untilAllowed(namespace, wait);
      return await measured();
    };
    return await this.#inTurn(namespace, later, wait);
  }

  /** How long the next read for the namespace must wait, in ms; 0: it may start now. */
  waitMs(namespace: string): number {
    return this.#buckets.get(namespace)?.waitMs(performance.now()) ?? 0;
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

/** Rate-limits the reconnects of one namespace (docs/design/limits.md). Each refused attempt costs about 0.25 ms of CPU time. */
import { steadyNow } from "../../model/clock.ts";

/**
 * The rate limit for each LinkKind: a burst of `atOnce` attempts, then one attempt every `everyMs`. This rate lets 125
 * links (about 40 pods) each retry twice a second without being throttled.
 */
export const ATTEMPTS = { atOnce: 1000, everyMs: 4 } as const;

/**
 * The kind of an attempt to connect:
 * - "lost": the first attempt after a lost connection.
 * - "down": each later attempt.
 * - "new": an attempt of a link that was never up.
 */
export type LinkKind = "lost" | "down" | "new";

export class ConnectPace {
  readonly #lastTurn = new Map<LinkKind, number>();

  /**
   * Reserves the next attempt to connect, and returns how many ms to wait for it. Each LinkKind has its own rate limit.
   * So links that keep failing do not delay the first attempt after a lost connection, which a failover needs.
   */
  waitMs(kind: LinkKind, now = steadyNow()): number {
    const turn = Math.max(this.#lastTurn.get(kind) ?? 0, now - ATTEMPTS.atOnce * ATTEMPTS.everyMs) + ATTEMPTS.everyMs;
    this.#lastTurn.set(kind, turn);
    return Math.max(0, turn - now);
  }
}

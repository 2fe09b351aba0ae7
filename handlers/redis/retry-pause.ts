/** Computes the backoff before the handlers reconnect to a Redis or Sentinel. */

/**
 * The pauses between attempts to connect, in ms. If the lost connection was up for at least `GOOD_MS.lost`, the first
 * attempt is immediate. The last pause repeats for all further attempts.
 */
const RETRY_MS = [0, 20, 50, 100, 200, 200, 500];
/** The pauses after invalid replies, longer each time. */
const INVALID_MS = [5000, 15_000, 60_000];
/** The backoff after more than MAX_HANDSHAKES TLS connections in a row have failed or ended early. */
const HANDSHAKE_MS = [1000, 5000, 15_000];
const MAX_HANDSHAKES = 20;
/**
 * How long a connection must stay up to reset each backoff. `lost` applies to RETRY_MS, `handshake` to HANDSHAKE_MS,
 * and `invalid` to INVALID_MS.
 */
const GOOD_MS = { lost: 1000, handshake: 60_000, invalid: 120_000 } as const;

const step = (steps: readonly number[], at: number): number => steps[Math.min(at, steps.length - 1)] ?? 0;

export class RetryPause {
  /** attempts since the server last answered */
  #attempts = 0;
  /** how many connections were lost in a row; a connection that lasted `GOOD_MS.lost` restarts the count */
  #losses = 0;
  #invalidTimes = 0;
  /** number of TLS handshakes in a row that led to no lasting connection */
  #handshakes = 0;

  /** Resets the handshake backoff. Call it when the certificate has changed, because a handshake may now succeed. */
  renewed(): void {
    this.#handshakes = 0;
  }

  /** Notes that the server answered. */
  answered(): void {
    this.#attempts = 0;
  }

  /**
   * Returns the pause before the next attempt, in ms.
   * @param invalid whether the connection ended because of an invalid reply
   * @param upForMs how long the lost connection was up; undefined: it never was
   * @param handshake whether TLS certificates were exchanged. With a hostile server, a handshake can use much CPU time
   */
  next(invalid: boolean, upForMs: number | undefined, handshake = false): number {
    if ((upForMs ?? 0) >= GOOD_MS.handshake) this.#handshakes = 0;
    else if (handshake) this.#handshakes += 1;
    if (upForMs !== undefined) {
      if (upForMs >= GOOD_MS.lost) this.#losses = 0;
      if (upForMs >= GOOD_MS.invalid) this.#invalidTimes = 0;
    }
    if (invalid) return step(INVALID_MS, this.#invalidTimes++);
    if (handshake && this.#handshakes > MAX_HANDSHAKES) return step(HANDSHAKE_MS, this.#handshakes - MAX_HANDSHAKES - 1);
    const pauseMs = step(RETRY_MS, Math.max(this.#attempts, this.#losses));
    this.#attempts += 1;
    if (upForMs !== undefined) this.#losses += 1;
    return pauseMs;
  }
}

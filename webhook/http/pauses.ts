/**
 * Delays the next admission reviews of a namespace or a caller that uses much CPU time (docs/design/security.md). turns.ts limits only
 * the bytes that are processed at once. Without these pauses, the reviews of one tenant could use all CPU time, and the
 * TLS handshakes for other tenants would wait.
 */

/**
 * A review may use 5 ms of CPU time (`free`), several times the usual amount. Each further ms delays the namespace's
 * next reviews by 2 ms (`factor`). This limits the costly reviews of one namespace to about a third of a core.
 */
const COST = { free: 5, factor: 2 } as const;
/** The longest pause. The API server waits at most 5 s for an answer. */
const MAX_PAUSE_MS = 2000;
/**
 * A connection counts as new for this long. During this time, every other caller is throttled to half of a core. This
 * leaves CPU time for the TLS handshake of the new connection.
 */
const NEW_CALLER_MS = 1000;

export class Pauses {
  /**
   * The current pauses, keyed by `ADDRESS` or `ADDRESS NAMESPACE`. Every key contains the address, so a caller that
   * forges a namespace pauses only its own reviews.
   */
  readonly #active = new Map<string, { readonly until: number; readonly timer: NodeJS.Timeout }>();
  readonly #listeners: (() => void)[] = [];
  /** the two most recent client addresses, each with the time of its last connection; newest first */
  #connections: readonly { readonly address: string; readonly at: number }[] = [];

  /** Whether the reviews of this namespace from this address must wait. */
  has(address: string, namespace: string): boolean {
    return this.#active.size > 0 && (this.#active.has(address) || this.#active.has(`${address} ${namespace}`));
  }

  /** Registers a listener that is called whenever a pause ends. */
  onEnd(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Notes that this address has opened a connection, whose handshake needs CPU time. */
  noteConnection(address: string): void {
    const others = this.#connections.filter((connection) => connection.address !== address);
    this.#connections = [{ address, at: performance.now() }, ...others.slice(0, 1)];
  }

  /** Runs synchronous work for a review. Starts or extends a pause if the work was costly, or delayed a new caller. */
  charge(address: string, namespace: string, work: () => void): void {
    const [began, before] = [performance.now(), process.threadCpuUsage()];
    work();
    const elapsedMs = performance.now() - began;
    const delaysOther = this.#connections.some((other) => other.address !== address && began - other.at < NEW_CALLER_MS);
    if (elapsedMs <= COST.free && !delaysOther) return;
    const { user, system } = process.threadCpuUsage(before);
    const costMs = Math.min(elapsedMs, (user + system) / 1000);
    // Pause the whole address. A pod that calls the webhook directly could evade the pause of a namespace by sending a
    // different namespace in each review.
    if (delaysOther) this.#extend(address, began, costMs);
    if (costMs > COST.free) this.#extend(`${address} ${namespace}`, began, COST.factor * (costMs - COST.free));
  }

  /** Starts a pause, or extends it by `addedMs`. The time spent on the review does not count as paused time. */
  #extend(key: string, began: number, addedMs: number): void {
    const earlier = this.#active.get(key);
    clearTimeout(earlier?.timer);
    const pauseMs = Math.min(MAX_PAUSE_MS, Math.max(0, (earlier?.until ?? 0) - began) + addedMs);
    this.#active.set(key, { until: performance.now() + pauseMs, timer: setTimeout(() => this.#end(key), pauseMs).unref() });
  }

  #end(key: string): void {
    this.#active.delete(key);
    for (const listener of this.#listeners) listener();
  }
}

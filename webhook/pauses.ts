/**
 * Delays the next admission reviews of a namespace or a caller that uses much CPU time (ADR 0100). turns.ts limits only
 * the bytes that are processed at once. Without these pauses, the reviews of one tenant could use all CPU time, and the
 * TLS handshakes for other tenants would wait.
 */

/**
 * CPU time in ms. A review may use `free`, which is several times the usual time. For each further ms, the namespace
 * waits `factor` ms. So costly reviews of one namespace use about a third of a core.
 */
const COST = { free: 5, factor: 2 } as const;
/** The longest pause. The API server waits at most 5 s for an answer. */
const MOST_MS = 2000;
/** For this many ms after a caller has connected, each other caller gets at most half of a core. */
const NEW_CALLER_MS = 1000;

export class Pauses {
  /** by `ADDRESS`, or by `ADDRESS NAMESPACE`, so that another caller cannot pause a namespace by forging its name */
  readonly #running = new Map<string, { readonly until: number; readonly timer: NodeJS.Timeout }>();
  readonly #listeners: (() => void)[] = [];
  /** the last connections of the two addresses that connected last, the newest first */
  #connections: readonly { readonly address: string; readonly at: number }[] = [];

  /** Whether the reviews of this namespace from this address must wait. */
  has(address: string, namespace: string): boolean {
    return this.#running.size > 0 && (this.#running.has(address) || this.#running.has(`${address} ${namespace}`));
  }

  /** Calls `listener` after each pause. */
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
    // A pod that calls the webhook directly can name a new namespace in each review. So its whole address must wait.
    if (delaysOther) this.#extend(address, began, costMs);
    if (costMs > COST.free) this.#extend(`${address} ${namespace}`, began, COST.factor * (costMs - COST.free));
  }

  /** Adds `addedMs` to the part of a pause that was left when the work began. */
  #extend(key: string, began: number, addedMs: number): void {
    const earlier = this.#running.get(key);
    clearTimeout(earlier?.timer);
    const pauseMs = Math.min(MOST_MS, Math.max(0, (earlier?.until ?? 0) - began) + addedMs);
    this.#running.set(key, { until: performance.now() + pauseMs, timer: setTimeout(() => this.#end(key), pauseMs).unref() });
  }

  #end(key: string): void {
    this.#running.delete(key);
    for (const listener of this.#listeners) listener();
  }
}

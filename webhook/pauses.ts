/**
 * Delays the next admission reviews of a namespace after one of its reviews has used much CPU time. turns.ts limits
 * only the bytes that are processed at once. Without these pauses, the reviews of one tenant could use all CPU time,
 * and the TLS handshakes for other tenants would wait.
 */

/**
 * CPU time in ms. A review may use `free`, which is several times the usual time. For each further ms, the namespace
 * waits `factor` ms. So costly reviews of one namespace use about a third of a core.
 */
const COST = { free: 5, factor: 2 } as const;
/** The longest pause. The API server waits at most 5 s for an answer. */
const MOST_MS = 2000;

export class Pauses {
  /** by caller's address and namespace, so that another caller cannot pause a namespace by forging its name */
  readonly #running = new Map<string, { readonly until: number; readonly timer: NodeJS.Timeout }>();
  readonly #listeners: (() => void)[] = [];

  /** Whether the reviews of this namespace from this address must wait. */
  has(address: string, namespace: string): boolean {
    return this.#running.size > 0 && this.#running.has(`${address} ${namespace}`);
  }

  /** Calls `listener` after each pause. */
  onEnd(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Runs synchronous work for a review, and starts or extends a pause if the work was costly. */
  charge(address: string, namespace: string, work: () => void): void {
    const [began, before] = [performance.now(), process.threadCpuUsage()];
    work();
    const now = performance.now();
    if (now - began <= COST.free) return;
    const { user, system } = process.threadCpuUsage(before);
    const excessMs = Math.min(now - began, (user + system) / 1000) - COST.free;
    if (excessMs <= 0) return;
    const key = `${address} ${namespace}`;
    const earlier = this.#running.get(key);
    clearTimeout(earlier?.timer);
    // The time of this work does not count as part of an earlier pause.
    const pauseMs = Math.min(MOST_MS, Math.max(0, (earlier?.until ?? 0) - began) + COST.factor * excessMs);
    this.#running.set(key, { until: now + pauseMs, timer: setTimeout(() => this.#end(key), pauseMs).unref() });
  }

  #end(key: string): void {
    this.#running.delete(key);
    for (const listener of this.#listeners) listener();
  }
}

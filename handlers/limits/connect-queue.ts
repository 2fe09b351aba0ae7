/**
 * Queues the links (connections to Redis or Sentinel) that need a TLS handshake. After a restart of the TLS process all
 * links connect at once. If all handshakes ran together, none would end within its time limit.
 */
import { steadyNow } from "../../model/clock.ts";
import { CONNECTION } from "../../model/timing.ts";

interface Waiting {
  readonly start: () => void;
  readonly since: number;
  /**
   * Whether the link is reconnecting after TLS was unavailable. If the link stays queued too long, redis-ha pauses its
   * decisions for the namespace's TLS groups (`TlsSupervisor.isInterrupted`).
   */
  readonly isAfterTlsOutage: boolean;
}

const isLate = ({ since, isAfterTlsOutage }: Waiting): boolean => isAfterTlsOutage && steadyNow() - since > CONNECTION.answerMs;

export class ConnectQueue {
  /** the waiting links of each namespace; the namespaces are served round-robin, in the order of this map */
  readonly #turns = new Map<string, Waiting[]>();
  /** for each namespace: the last time that an overdue link (`isLate`) left the queue */
  readonly #lateAt = new Map<string, number>();

  get isEmpty(): boolean {
    return this.#turns.size === 0;
  }

  add(namespace: string, start: () => void, isAfterTlsOutage: boolean): void {
    const list = this.#turns.get(namespace) ?? [];
    list.push({ start, since: steadyNow(), isAfterTlsOutage });
    this.#turns.set(namespace, list);
  }

  /** Takes the next namespace in turn, and connects its link that has waited longest. */
  startNext(): void {
    const [namespace, list] = this.#turns.entries().next().value ?? [];
    const waiting = list?.shift();
    if (namespace === undefined || list === undefined || waiting === undefined) return;
    this.#turns.delete(namespace);
    if (list.length > 0) this.#turns.set(namespace, list);
    if (isLate(waiting)) this.#lateAt.set(namespace, steadyNow());
    waiting.start();
  }

  /** The last time (`steadyNow`) that the namespace had an overdue link in the queue; 0: never. */
  lateAt(namespace: string): number {
    const [oldest] = this.#turns.get(namespace) ?? [];
    return oldest !== undefined && isLate(oldest) ? steadyNow() : (this.#lateAt.get(namespace) ?? 0);
  }
}

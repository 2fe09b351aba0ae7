/**
 * Queues the links (connections to Redis or Sentinel) that need a TLS handshake. After a restart of the TLS process all
 * links connect at once. If all handshakes ran together, none would end within its time limit.
 */
import { steadyNow } from "../../model/clock.ts";
import { FairQueue } from "../../model/limits/fair-queue.ts";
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
  readonly #turns = new FairQueue<Waiting>();
  /** for each namespace: the last time that an overdue link (`isLate`) left the queue */
  readonly #lateAt = new Map<string, number>();

  get isEmpty(): boolean {
    return this.#turns.size === 0;
  }

  add(namespace: string, start: () => void, isAfterTlsOutage: boolean): void {
    this.#turns.add(namespace, { start, since: steadyNow(), isAfterTlsOutage });
  }

  /** Takes the next namespace in turn, and connects its link that has waited longest. */
  startNext(): void {
    const [namespace, waiting] = this.#turns.shift() ?? [];
    if (namespace === undefined || waiting === undefined) return;
    if (isLate(waiting)) this.#lateAt.set(namespace, steadyNow());
    waiting.start();
  }

  /** The last time (`steadyNow`) that the namespace had an overdue link in the queue; 0: never. */
  lateAt(namespace: string): number {
    const [oldest] = this.#turns.of(namespace);
    return oldest !== undefined && isLate(oldest) ? steadyNow() : (this.#lateAt.get(namespace) ?? 0);
  }
}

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
   * Whether the link reconnects after an interruption of TLS. If such a link waits too long, the groups with TLS in its
   * namespace make no decisions (`TlsSupervisor.isInterrupted`). Other links may wait without this effect.
   */
  readonly isAfterFailure: boolean;
}

const isLate = ({ since, isAfterFailure }: Waiting): boolean => isAfterFailure && steadyNow() - since > CONNECTION.answerMs;

export class ConnectQueue {
  /** the namespaces in the order of their turns */
  readonly #turns = new Map<string, Waiting[]>();
  /** for each namespace: when a link was last started after it had waited too long (`isLate`) */
  readonly #lateAt = new Map<string, number>();

  get isEmpty(): boolean {
    return this.#turns.size === 0;
  }

  add(namespace: string, start: () => void, isAfterFailure: boolean): void {
    const list = this.#turns.get(namespace) ?? [];
    list.push({ start, since: steadyNow(), isAfterFailure });
    this.#turns.set(namespace, list);
  }

  /** Starts the oldest link of the next namespace. */
  startNext(): void {
    const [namespace, list] = this.#turns.entries().next().value ?? [];
    const waiting = list?.shift();
    if (namespace === undefined || list === undefined || waiting === undefined) return;
    this.#turns.delete(namespace);
    if (list.length > 0) this.#turns.set(namespace, list);
    if (isLate(waiting)) this.#lateAt.set(namespace, steadyNow());
    waiting.start();
  }

  /** When a link of the namespace last waited too long after a failure, by `steadyNow`; 0: never. */
  lateAt(namespace: string): number {
    const [oldest] = this.#turns.get(namespace) ?? [];
    return oldest !== undefined && isLate(oldest) ? steadyNow() : (this.#lateAt.get(namespace) ?? 0);
  }
}

/**
 * Knows when each master Service stopped leading to a pod. Such a Service selects one pod at a time. So a connection to
 * it that has received nothing since before that moment was made before it, and cannot lead to a later master.
 *
 * A tenant can write the annotations that are read here. They decide only about the ClusterIPs of the same Service,
 * which the API server gives to nobody else. Pure.
 */
import { isIP } from "node:net";
import { serviceFact } from "../handlers/observe/services/service-fact.ts";
import { type Fields, pick } from "../kube/pick.ts";
import { keyOf, type Pod, type Service } from "../kube/types.ts";
import type { Address, MasterRecord } from "../model/facts.ts";
import { MARK } from "../model/names.ts";
import { SWEEP } from "../model/timing.ts";

/** One moment on both clocks of this node, in ms. */
export interface Now {
  readonly steady: number;
  readonly wall: number;
}

/** An address of a master Service that has led to a certain pod. */
export interface MovedService {
  readonly address: Address;
  /** on the steady clock: until this moment at least, the Service led to no later master */
  readonly movedAt: number;
}

interface Known {
  readonly namespace: string | undefined;
  readonly uid: string;
  readonly addresses: readonly Address[];
  readonly master: MasterRecord;
  /** `movedAt` by the UID of each former master */
  readonly moves: ReadonlyMap<string, number>;
}

const USED: Fields<Service> = {
  metadata: {
    name: true,
    namespace: true,
    uid: true,
    resourceVersion: true,
    annotations: { [MARK.master]: true, [MARK.history]: true },
  },
  spec: { clusterIPs: true, ports: { port: true, protocol: true } },
};

/** Shrinks a Service, because each node keeps the Services of all groups. */
export const usedOfService = (service: Service): Service => pick(service, USED);

/** The TCP addresses of a Service inside the cluster. A headless Service has none. */
export function clusterAddresses({ spec }: Service): Address[] {
  const ports = (spec?.ports ?? []).filter(({ protocol = "TCP" }) => protocol === "TCP");
  return (spec?.clusterIPs ?? []).filter((ip) => isIP(ip) !== 0).flatMap((ip) => ports.map(({ port }) => ({ ip, port })));
}

/**
 * The handlers write `since` before they move the Service, but by the clock of their own node. The move is also no later
 * than now, which limits the error of a wrong clock for an agent that sees the move happen.
 */
function momentOf({ since }: MasterRecord, { steady, wall }: Now): number {
  const ageMs = Math.max(0, wall - Date.parse(since));
  return steady - ageMs - SWEEP.clockMarginMs;
}

export class MasterServices {
  readonly #known = new Map<string, Known>();

  /** Call it as soon as a Service has changed. */
  see(service: Service, now: Now): void {
    const key = keyOf(service);
    const fact = serviceFact(service);
    if (fact?.record === undefined) {
      this.#known.delete(key);
      return;
    }
    const { uid, record: master, history } = fact;
    const before = this.#known.get(key)?.uid === uid ? this.#known.get(key) : undefined;
    const hasMoved = before !== undefined && before.master.uid !== master.uid;
    // A group's further master Services get only the present record, so their history is what this agent has seen.
    const seen = hasMoved ? [before.master] : [];
    const moves = new Map(history.length === 0 && !hasMoved ? before?.moves : []);
    const records = [master, ...(history.length > 0 ? history : seen)];
    for (const [at, former] of records.slice(1).entries()) {
      if (moves.has(former.uid) || former.uid === master.uid) continue;
      const recorded = momentOf(records[at] ?? master, now);
      // The first estimate stays, because it was made nearer to the move.
      moves.set(former.uid, before?.moves.get(former.uid) ?? recorded);
    }
    this.#known.set(key, { namespace: service.metadata?.namespace, uid, addresses: clusterAddresses(service), master, moves });
  }

  forget(service: Service): void {
    this.#known.delete(keyOf(service));
  }

  /** The addresses of the Services that have led to this pod, and lead to another one now. */
  formerlyTo({ metadata }: Pod): MovedService[] {
    return [...this.#known.values()].flatMap(({ namespace, addresses, moves }) => {
      const movedAt = namespace === metadata?.namespace ? moves.get(metadata?.uid ?? "") : undefined;
      return movedAt === undefined ? [] : addresses.map((address) => ({ address, movedAt }));
    });
  }
}

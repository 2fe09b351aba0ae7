/**
 * Reads the addresses behind the master Service from its EndpointSlices. An action can wait until these addresses
 * change, for example to the address of a new master.
 */

import type { Kube } from "../../../kube/client.ts";
import { pagesOf } from "../../../kube/pages.ts";
import { PATH } from "../../../kube/paths.ts";
import { METADATA, pick } from "../../../kube/pick.ts";
import type { EndpointSlice } from "../../../kube/types.ts";
import { sizeOf } from "../../../model/limits/size.ts";

/** How long to wait for each answer of the API server. */
const ASK_MS = 1500;
const PAGE = 100;
/** `askSlices` stops after this many bytes, or about 500 endpoints. A master Service normally has one endpoint. */
const MAX_BYTES = 256 * 1024;

/** Strips an EndpointSlice down to the fields that say which pods are behind the Service. */
export const usedOfSlice = (slice: EndpointSlice): EndpointSlice =>
  pick(slice, { metadata: METADATA, endpoints: { addresses: true, conditions: { ready: true }, targetRef: { uid: true } } });

/**
 * Reads the EndpointSlices of a Service directly from the API server, because the watch may be late. Returns undefined
 * if the request fails.
 */
export async function askSlices(kube: Kube, namespace: string, service: string): Promise<readonly EndpointSlice[] | undefined> {
  const query = { labelSelector: `kubernetes.io/service-name=${service}` };
  const slices: EndpointSlice[] = [];
  let bytes = 0;
  const visit = (whole: EndpointSlice): void => {
    if (bytes > MAX_BYTES) return;
    const slice = usedOfSlice(whole);
    slices.push(slice);
    bytes += sizeOf(slice);
  };
  try {
    const options = { query, timeoutMs: ASK_MS, inTurns: true };
    for await (const _ of pagesOf(kube, PATH.endpointSlices(namespace), PAGE, options, visit)) if (bytes > MAX_BYTES) break;
    return slices;
  } catch {
    return undefined;
  }
}

/**
 * Returns the addresses to which kube-proxy may send new connections: normally the ready endpoints. If none is ready,
 * returns all endpoints, because kube-proxy then falls back to terminating pods (KEP-1669).
 */
export function servedAddresses(slices: readonly EndpointSlice[]): ReadonlySet<string> {
  const all = slices.flatMap(({ endpoints }) => endpoints ?? []);
  const ready = all.filter(({ conditions }) => conditions?.ready !== false);
  return new Set((ready.length > 0 ? ready : all).flatMap(({ addresses }) => addresses));
}

export interface Endpoints {
  /** the addresses behind the master Service; undefined if the watch has no EndpointSlice for that Service */
  addresses(): ReadonlySet<string> | undefined;
  /** UIDs of the pods behind the master Service */
  pods(): readonly string[];
  /** resolves true as soon as `done` returns true, or false after `withinMs` */
  until(done: (addresses: ReadonlySet<string>) => boolean, withinMs: number): Promise<boolean>;
}

export class EndpointsView implements Endpoints {
  readonly #read: () => readonly EndpointSlice[];
  readonly #waiting = new Set<() => void>();

  constructor(read: () => readonly EndpointSlice[]) {
    this.#read = read;
  }

  /** Called when an EndpointSlice of one of the group's Services has changed. */
  changed(): void {
    for (const check of [...this.#waiting]) check();
  }

  addresses(): ReadonlySet<string> | undefined {
    const slices = this.#read();
    if (slices.length === 0) return undefined;
    return servedAddresses(slices);
  }

  pods(): readonly string[] {
    const behind = this.#read().flatMap((slice) => slice.endpoints ?? []);
    return behind.flatMap(({ targetRef }) => targetRef?.uid ?? []);
  }

  until(done: (addresses: ReadonlySet<string>) => boolean, withinMs: number): Promise<boolean> {
    return new Promise((resolve) => {
      const finish = (result: boolean): void => {
        clearTimeout(timer);
        this.#waiting.delete(check);
        resolve(result);
      };
      const check = (): void => {
        const now = this.addresses();
        if (now !== undefined && done(now)) finish(true);
      };
      const timer = setTimeout(() => finish(false), withinMs);
      this.#waiting.add(check);
      check();
    });
  }
}

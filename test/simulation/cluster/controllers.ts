/** The simulated controller for EndpointSlices, and the kube-proxy of each node. */
import type { Host, World } from "../world/world.ts";
import type { ApiServer, Json, Thing } from "./api.ts";

export const NAMESPACE = "default";

type Labels = Record<string, string>;

const ready = (pod: Thing): boolean =>
  ((pod.status?.conditions as Json[] | undefined) ?? []).some(({ type, status }) => type === "Ready" && status === "True");

/** Updates the EndpointSlice of each Service shortly after its pods or its selector have changed. */
export class EndpointController {
  readonly #api: ApiServer;
  #due = false;

  constructor(api: ApiServer) {
    this.#api = api;
    const soon = (): void => this.#soon();
    for (const plural of ["pods", "services"]) {
      api.watch({ plural, matches: () => true, onEvent: soon, broken: () => undefined });
    }
  }

  #soon(): void {
    if (this.#due) return;
    this.#due = true;
    const { world } = this.#api;
    world.schedule(3 + world.random.next() * 15, () => {
      this.#due = false;
      this.#work();
    });
  }

  #work(): void {
    const api = this.#api;
    // The controller waits until the API server works again.
    if (api.state !== "well") {
      this.#due = true;
      api.world.schedule(500, () => {
        this.#due = false;
        this.#soon();
      });
      return;
    }
    const pods = api.list("pods");
    for (const service of api.list("services")) {
      const wanted = Object.entries((service.spec?.selector as Labels | undefined) ?? {});
      const publish = service.spec?.publishNotReadyAddresses === true;
      const endpoints = pods
        .filter(({ metadata, status }) => {
          const labels = metadata.labels ?? {};
          return (
            wanted.length > 0 &&
            wanted.every(([key, value]) => labels[key] === value) &&
            status?.podIP !== undefined &&
            status.phase !== "Succeeded"
          );
        })
        .map((pod) => ({
          addresses: [String(pod.status?.podIP)],
          targetRef: { kind: "Pod", uid: pod.metadata.uid },
          conditions: { ready: publish || (ready(pod) && pod.metadata.deletionTimestamp === undefined) },
        }));
      const name = `${service.metadata.name}-slice`;
      const known = api.get("endpointslices", NAMESPACE, name);
      if (known !== undefined && JSON.stringify(known.endpoints) === JSON.stringify(endpoints)) continue;
      const headless = service.spec?.clusterIP === "None" ? { "service.kubernetes.io/headless": "" } : {};
      const labels = { ...service.metadata.labels, "kubernetes.io/service-name": service.metadata.name, ...headless };
      api.put("endpointslices", { metadata: { name, namespace: NAMESPACE, labels }, endpoints });
    }
  }
}

/** kube-proxy syncs at most once a second (minSyncPeriod). A sync applies all changes of all Services. */
const SYNC_MS = 1000;

/** The kube-proxy of one node. It decides which pod gets a new connection to a Service. */
export class NodeProxy {
  readonly host: Host;
  readonly #world: World;
  readonly #api: ApiServer;
  readonly #reachable: () => boolean;
  #targets = new Map<string, string[]>();
  #syncedAt = Number.NEGATIVE_INFINITY;
  #due = false;

  constructor(world: World, api: ApiServer, host: Host, reachable: () => boolean) {
    this.host = host;
    this.#world = world;
    this.#api = api;
    this.#reachable = reachable;
    const seen = (): void => {
      world.schedule(1 + world.random.next() * 10, () => this.#changed());
    };
    api.watch({ plural: "endpointslices", matches: () => true, onEvent: seen, broken: () => undefined });
  }

  #changed(): void {
    if (this.#due) return;
    this.#due = true;
    this.#world.schedule(Math.max(5, this.#syncedAt + SYNC_MS - this.#world.now), () => this.#sync());
  }

  #sync(): void {
    this.#due = false;
    if (!this.#reachable() || this.#api.state === "hangs") {
      // kube-proxy applies the changes when its watch works again.
      this.#due = true;
      this.#world.schedule(1000, () => this.#sync());
      return;
    }
    this.#syncedAt = this.#world.now;
    this.#targets = new Map(
      this.#api
        .list("endpointslices")
        .map(({ metadata, endpoints }) => [
          metadata.labels?.["kubernetes.io/service-name"] ?? "",
          (endpoints as { addresses: string[]; conditions: { ready: boolean } }[])
            .filter(({ conditions }) => conditions.ready)
            .flatMap(({ addresses }) => addresses),
        ]),
    );
  }

  /** Returns the address of a random ready endpoint, or undefined if the Service has no ready endpoint. */
  target(service: string): string | undefined {
    const all = this.#targets.get(service) ?? [];
    return all.length === 0 ? undefined : all[this.#world.random.integer(0, all.length - 1)];
  }
}

/** Builds the specs of the Services that redis-ha creates for a group. Has no side effects. */

import {
  discoverServiceName,
  hasDiscoverService,
  LABEL,
  masterServiceName,
  peersServiceName,
  replicasServiceName,
  SENTINEL_PORT,
  sentinelServiceName,
} from "../../../model/names.ts";
import { masterSelector } from "../rules/master-selector.ts";

export const NO_MASTER_YET = "none-yet";

export interface Port {
  readonly name: string;
  readonly port: number;
  readonly targetPort: number;
  readonly protocol: "TCP";
}

/** The name and the spec of a new Service. All other fields of the spec keep Kubernetes' defaults. */
export interface ServiceSpec {
  readonly name: string;
  readonly spec: {
    readonly selector: Readonly<Record<string, string>>;
    readonly ports: readonly [Port];
    readonly clusterIP?: "None";
    readonly publishNotReadyAddresses?: true;
  };
}

type Specs = Record<"master" | "replicas" | "sentinel" | "peers", ServiceSpec> & { readonly discover?: ServiceSpec };

/**
 * @param port the port of Redis
 * @param isHeadless the form of the sentinel Service. Pods of release 0.8.0 need a headless one, to find their peers
 */
export function serviceSpecs(cluster: string, port: number, isHeadless = hasDiscoverService(cluster)): Specs {
  const redis: Port = { name: "redis", port, targetPort: port, protocol: "TCP" };
  const sentinel: Port = { name: "sentinel", port: SENTINEL_PORT, targetPort: SENTINEL_PORT, protocol: "TCP" };
  const selector = { [LABEL.cluster]: cluster, [LABEL.sentinel]: "true" };
  const peers: ServiceSpec["spec"] = { selector, ports: [sentinel], clusterIP: "None", publishNotReadyAddresses: true };
  // Clients need a cluster IP. One that caches the address of a deleted pod misses the change of master (docs/design/switchover.md).
  const forClients: ServiceSpec["spec"] = { selector: { ...selector, [LABEL.sentinelReady]: "true" }, ports: [sentinel] };
  return {
    master: {
      name: masterServiceName(cluster),
      // The instance "none-yet" matches no pod. The handlers replace it when the group has a master. The selector
      // cannot be empty, because Kubernetes would then not manage the endpoints.
      spec: { selector: masterSelector(cluster, NO_MASTER_YET), ports: [redis], publishNotReadyAddresses: true },
    },
    replicas: {
      name: replicasServiceName(cluster),
      spec: { selector: { [LABEL.cluster]: cluster, [LABEL.role]: "replica" }, ports: [redis] },
    },
    sentinel: { name: sentinelServiceName(cluster), spec: isHeadless ? peers : forClients },
    ...(hasDiscoverService(cluster) && { discover: { name: discoverServiceName(cluster), spec: forClients } }),
    peers: { name: peersServiceName(cluster), spec: peers },
  };
}

/**
 * An alias is an EndpointSlice that gives a headless Service the cluster IP of a master Service as its address. That address
 * stays the same at a change of master, so a cached answer of DNS stays right (docs/design/objects.md).
 */
import { isIPv6 } from "node:net";
import type { Kube } from "../../kube/client.ts";
import { isNotFound } from "../../kube/error.ts";
import { PATH } from "../../kube/paths.ts";
import type { EndpointSlice, Service } from "../../kube/types.ts";
import { LABEL, MANAGED_BY, MARK } from "../../model/names.ts";

const SERVICE_NAME = "kubernetes.io/service-name";

export const aliasName = (service: string): string => `${service}-redis-ha`;

export const isHeadless = ({ spec }: Service): boolean => spec?.clusterIP === "None";

export const needsAlias = (service: Service): boolean =>
  isHeadless(service) && service.metadata?.annotations?.[MARK.follows] !== undefined;

/** The name of the Service to which this slice gives an address; undefined: it is no alias, or an empty one. */
export function aliasedService({ metadata, endpoints }: EndpointSlice): string | undefined {
  const service = metadata?.labels?.[SERVICE_NAME] ?? "";
  return metadata?.name === aliasName(service) && (endpoints ?? []).length > 0 ? service : undefined;
}

/** @param ports the ports of `headless` that `target` serves, for the SRV records */
export function aliasSlice(headless: Service, target: Service, ports: readonly { name: string; port: number }[]): EndpointSlice {
  const { name = "", labels = {}, annotations = {} } = headless.metadata ?? {};
  const address = target.spec?.clusterIP ?? "";
  const hostname = annotations[MARK.podHostname];
  return {
    apiVersion: "discovery.k8s.io/v1",
    kind: "EndpointSlice",
    metadata: {
      name: aliasName(name),
      labels: {
        [SERVICE_NAME]: name,
        [LABEL.cluster]: labels[LABEL.cluster] ?? "",
        "endpointslice.kubernetes.io/managed-by": MANAGED_BY,
        // kube-proxy ignores a slice with this label.
        "service.kubernetes.io/headless": "",
      },
      // The alias must not outlive its address, which Kubernetes can give to another Service.
      ownerReferences: [
        { apiVersion: "v1", kind: "Service", name: target.metadata?.name ?? "", uid: target.metadata?.uid ?? "" },
      ],
    },
    addressType: isIPv6(address) ? "IPv6" : "IPv4",
    endpoints: [{ addresses: [address], conditions: { ready: true }, ...(hostname !== undefined && { hostname }) }],
    ports: [...ports],
  };
}

/** Ends the alias of a Service, if it has one. The handlers may delete nothing. */
export async function emptyAlias(kube: Kube, namespace: string, service: string): Promise<void> {
  await kube.mergePatch(PATH.endpointSlices(namespace, aliasName(service)), { endpoints: [] }).catch((error: unknown) => {
    if (!isNotFound(error)) throw error;
  });
}

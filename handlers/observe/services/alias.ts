/**
 * An alias is an EndpointSlice with which release 0.4.0 gave a headless Service the cluster IP of the master Service. The
 * handlers write none. They only delete them (act/objects/old-aliases.ts).
 */
import type { EndpointSlice } from "../../../kube/types.ts";
import { MANAGED_BY } from "../../../model/names.ts";

export const aliasName = (service: string): string => `${service}-redis-ha`;

/** The name of the Service to which this slice belongs; undefined: it is no alias. */
export function aliasedService({ metadata: { name, labels = {} } = {} }: EndpointSlice): string | undefined {
  const service = labels["kubernetes.io/service-name"] ?? "";
  return labels["endpointslice.kubernetes.io/managed-by"] === MANAGED_BY && name === aliasName(service) ? service : undefined;
}

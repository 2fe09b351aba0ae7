/** The request that evicts a pod. */

import { LABEL, MANAGED_BY } from "../model/names.ts";
import type { Kube } from "./client.ts";
import { PATH } from "./paths.ts";

/** The API server refuses an eviction that a disruption budget does not allow. */
export function requestEviction(
  kube: Kube,
  { namespace, name, uid, resourceVersion }: Readonly<{ namespace: string; name: string; uid: string; resourceVersion?: string }>,
  options: { readonly dryRun?: ["All"] } = {},
): Promise<unknown> {
  return kube.create(PATH.pods(namespace, name, "eviction"), {
    apiVersion: "policy/v1",
    kind: "Eviction",
    // The admission policy redis-ha-handlers-objects demands this label of the handlers.
    metadata: { namespace, name, labels: { [LABEL.managedBy]: MANAGED_BY } },
    deleteOptions: { preconditions: { uid, resourceVersion }, ...options },
  });
}

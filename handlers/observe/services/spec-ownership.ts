/**
 * Gives up the ownership of the spec of a user's Service (docs/design/kubernetes.md). A patch makes redis-ha the field manager of the
 * selector, and server-side apply, as in Helm 4, refuses to write a field of another manager.
 */
import type { Kube } from "../../../kube/client.ts";
import { PATH } from "../../../kube/paths.ts";
import type { PatchOperation, Service } from "../../../kube/types.ts";
import { LABEL, MANAGED_BY } from "../../../model/names.ts";

/** The JSON patch that removes the spec from the `managedFields` of redis-ha. Empty if there is nothing to remove. */
export function disownSpec({ metadata = {} }: Service): PatchOperation[] {
  if (metadata.labels?.[LABEL.managedBy] === MANAGED_BY) return [];
  const removals = (metadata.managedFields ?? []).flatMap(({ manager, fieldsV1 = {} }, index): PatchOperation[] =>
    manager === MANAGED_BY && "f:spec" in fieldsV1
      ? [{ op: "remove", path: `/metadata/managedFields/${index}/fieldsV1/f:spec` }]
      : [],
  );
  // The indexes hold only for this version of the Service.
  const version: PatchOperation = { op: "replace", path: "/metadata/resourceVersion", value: metadata.resourceVersion };
  return removals.length === 0 ? [] : [version, ...removals];
}

/**
 * Does the same for a Service that was just given back, and that no round sees any more. One try is enough: the
 * selector is the user's again, so the ownership matters only when the user changes it.
 */
export async function disownGivenBack(kube: Kube, service: Service): Promise<void> {
  const { namespace, name } = service.metadata ?? {};
  const operations = disownSpec(service);
  if (operations.length > 0) await kube.jsonPatch(PATH.services(namespace, name), operations).catch(() => undefined);
}

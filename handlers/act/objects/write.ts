/** Writes the objects that a group owns. */
import type { Kube } from "../../../kube/client.ts";
import { isConflict, isNotFound } from "../../../kube/error.ts";
import { PATH } from "../../../kube/paths.ts";
import type { Service } from "../../../kube/types.ts";
import type { GroupId, ServiceFact } from "../../../model/facts.ts";
import { LABEL, MANAGED_BY } from "../../../model/names.ts";
import type { OwnedChange } from "../../decide/objects/change.ts";
import type { GroupOptions } from "../../observe/source.ts";

const API = {
  Secret: { apiVersion: "v1", path: PATH.secrets },
  Service: { apiVersion: "v1", path: PATH.services },
  PodDisruptionBudget: { apiVersion: "policy/v1", path: PATH.podDisruptionBudgets },
  NetworkPolicy: { apiVersion: "networking.k8s.io/v1", path: PATH.networkPolicies },
} as const;

/**
 * Creates an object with the group's labels. Returns false if an object with this name exists. Throws the API server's
 * other errors.
 * @param content all fields besides the metadata
 * @param owner Kubernetes deletes the object together with this Service
 */
export async function createObject(
  kube: Kube,
  { namespace, cluster }: GroupId,
  kind: keyof typeof API,
  name: string,
  content: object,
  owner?: ServiceFact,
): Promise<boolean> {
  const { apiVersion, path } = API[kind];
  const labels = { [LABEL.cluster]: cluster, [LABEL.managedBy]: MANAGED_BY };
  const owned =
    owner === undefined ? {} : { ownerReferences: [{ apiVersion: "v1", kind: "Service", name: owner.name, uid: owner.uid }] };
  try {
    await kube.create(path(namespace), { apiVersion, kind, metadata: { name, namespace, labels, ...owned }, ...content });
    return true;
  } catch (error) {
    if (isConflict(error)) return false;
    throw error;
  }
}

/**
 * Writes one change. Returns false if another program created, changed or deleted the object meanwhile. Throws the API
 * server's other errors.
 */
export async function writeChange(
  { kube, group, source }: Pick<GroupOptions, "kube" | "group" | "source">,
  { kind, name, write }: OwnedChange,
): Promise<boolean> {
  const path = API[kind].path(group.namespace, name);
  try {
    if ("patch" in write) {
      source.learnService(await kube.mergePatch<Service>(path, write.patch));
      return true;
    }
    if ("operations" in write) {
      source.learnService(await kube.jsonPatch<Service>(path, write.operations));
      return true;
    }
    const { spec, version, owner } = write;
    if (version === undefined) return await createObject(kube, group, kind, name, { spec }, owner);
    // Use a JSON patch, because a merge patch would keep parts of the old selector.
    await kube.jsonPatch(path, [
      { op: "replace", path: "/metadata/resourceVersion", value: version },
      { op: "replace", path: "/spec", value: spec },
    ]);
    return true;
  } catch (error) {
    if (isConflict(error) || isNotFound(error)) return false;
    throw error;
  }
}

/**
 * Tells the Cluster Autoscaler that the injected emptyDirs need not survive. By default it removes no node on which a pod
 * has an emptyDir. The user's own volumes and the group's PodDisruptionBudget still count.
 */
import { INJECTED } from "../../model/names.ts";
import { asString, at, field, objects } from "../json.ts";
import type { Patch } from "./patch.ts";
import type { PodView } from "./view.ts";

/** Its value is a list of volume names, separated by commas without spaces. */
export const EVICTABLE_VOLUMES = "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes";

const OUR_NAMES: readonly string[] = Object.values(INJECTED);

/** Appends to the user's own list. Call it after the last step that adds a volume. */
export function injectEvictableVolumes({ pod, annotations }: PodView, patch: Patch): void {
  const added = patch.operations.flatMap((one) => (one.op !== "remove" && one.path.startsWith("/spec/volumes") ? one.value : []));
  const listed = (annotations[EVICTABLE_VOLUMES] ?? "").split(",").filter((name) => name !== "");
  const missing = [...objects(at(pod, "spec", "volumes")), ...objects(added)]
    .flatMap(({ object }) => (field(object, "emptyDir") ? (asString(field(object, "name")) ?? []) : []))
    .filter((name) => OUR_NAMES.includes(name) && !listed.includes(name));
  if (missing.length === 0) return;
  const names = [...listed, ...new Set(missing)].join(",");
  patch.set(["metadata", "annotations"], at(pod, "metadata", "annotations"), EVICTABLE_VOLUMES, names);
}

/**
 * Tells other tools that the injected emptyDirs need not survive. By default the Cluster Autoscaler removes no node on which
 * a pod has an emptyDir. Velero can copy it into a backup, with the password in its configuration files.
 */
import { INJECTED } from "../../model/names.ts";
import { asString, at, field, objects } from "../json.ts";
import type { Patch } from "./patch.ts";
import type { PodView } from "./view.ts";

/** The value of each is a list of volume names, separated by commas without spaces. */
export const SCRATCH_LISTS: readonly string[] = [
  "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes",
  "backup.velero.io/backup-volumes-excludes",
];

const OUR_NAMES: readonly string[] = Object.values(INJECTED);

/** Appends to the user's own lists. Call it after the last step that adds a volume. */
export function injectScratchLists({ pod, annotations }: PodView, patch: Patch): void {
  const added = patch.operations.flatMap((one) => (one.op !== "remove" && one.path.startsWith("/spec/volumes") ? one.value : []));
  const ours = [...objects(at(pod, "spec", "volumes")), ...objects(added)]
    .flatMap(({ object }) => (field(object, "emptyDir") ? (asString(field(object, "name")) ?? []) : []))
    .filter((name) => OUR_NAMES.includes(name));
  for (const key of SCRATCH_LISTS) {
    const listed = (annotations[key] ?? "").split(",").filter((name) => name !== "");
    const missing = new Set(ours.filter((name) => !listed.includes(name)));
    if (missing.size === 0) continue;
    patch.set(["metadata", "annotations"], at(pod, "metadata", "annotations"), key, [...listed, ...missing].join(","));
  }
}

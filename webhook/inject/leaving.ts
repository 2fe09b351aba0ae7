/** Finds a way out of a group that would lose the data (docs/adoption.md, "Back"). Pure. */
import { ANNOTATION, LABEL } from "../../model/names.ts";
import { asNumber, asString, at, field, type JsonObject, objects } from "../json.ts";

const settingOf = (pod: unknown, key: string): string | undefined =>
  asString(at(pod, "metadata", "annotations", key) ?? at(pod, "metadata", "labels", key));

/** Sources of volumes whose files end with the pod, or that no server can write. */
const NOT_LASTING = ["emptyDir", "ephemeral", "configMap", "secret", "projected", "downwardAPI"];

/**
 * Refuses to take the last pod out of its group if its data is only in memory, and it would end before a plain pod can
 * copy that data. A warning would come too late.
 * @param old the workload before the change
 * @param next the pod that the workload would create after the change
 * @param strategy the type of a Deployment's strategy, as it would be stored
 */
export function checkLeaving(old: JsonObject | undefined, next: JsonObject, strategy?: unknown): string[] {
  const before = at(old, "spec", "template");
  if (settingOf(before, LABEL.cluster) === undefined || settingOf(next, LABEL.cluster) !== undefined) return [];
  // Several pods are refused by manifests/base/admission-policy.yaml. Without an updated pod, the group never began.
  const hasLastPod = at(old, "spec", "replicas") === 1 && (asNumber(at(old, "status", "updatedReplicas")) ?? 0) > 0;
  if (!hasLastPod || settingOf(before, LABEL.role) === "sentinel") return [];
  const lasts = ({ object }: { readonly object: JsonObject }): boolean =>
    NOT_LASTING.every((source) => field(object, source) === undefined);
  if (objects(at(old, "spec", "volumeClaimTemplates")).length > 0 || objects(at(before, "spec", "volumes")).some(lasts))
    return [];
  const loss = "ends the last pod of the group before a plain pod can copy its data, which is only in memory and would be lost";
  if (at(old, "kind") === "StatefulSet")
    return [
      `${ANNOTATION.cluster}: a StatefulSet ${loss}. Save the data if you need it (docs/backup.md). Then scale to 0, make this change again, and scale to 1`,
    ];
  if (strategy !== "Recreate") return [];
  return [`spec.strategy: Recreate ${loss}. Use RollingUpdate for this change. If the data is not needed, scale to 0 first`];
}

/** Keeps a pod that runs to its end out of the group whose annotations it has. Pure. */

import { ANNOTATION, LABEL } from "../../model/names.ts";
import { mayRunToItsEnd } from "../../model/workloads/job-pods.ts";
import { asString, at, field, type JsonObject, objects, stringMap, strings } from "../json.ts";
import { type Operation, Patch } from "./patch.ts";
import { startsServer } from "./server-container.ts";

export const NO_MEMBER = "this pod runs to its end (restartPolicy), so it does not join the group of its redis-ha annotations";

/** A bare pod that starts a server is a member whatever its restartPolicy, as with `kubectl run --restart=Never`. */
export function runsToItsEnd(pod: JsonObject): boolean {
  if (!mayRunToItsEnd(at(pod, "spec", "restartPolicy"))) return false;
  const hasController = objects(at(pod, "metadata", "ownerReferences")).some(
    ({ object }) => field(object, "controller") === true,
  );
  return (
    hasController ||
    !objects(at(pod, "spec", "containers")).some(({ object }) => startsServer(object) || runsImagesServer(object))
  );
}

/** The stock images start their server unless the first argument names another program. */
function runsImagesServer(container: JsonObject): boolean {
  const [first = "-"] = strings(field(container, "args")) ?? [];
  const hasCommand = (strings(field(container, "command")) ?? []).length > 0;
  const isServerImage = /redis|valkey/.test(asString(field(container, "image")) ?? "");
  return isServerImage && !hasCommand && (first.startsWith("-") || first.endsWith(".conf"));
}

/**
 * Removes what names the group. With these labels, the group's Services and budgets would select the pod. With the
 * annotation, the handlers would report it as a member that the webhook has missed.
 */
export function removeMembership(pod: JsonObject): readonly Operation[] {
  const patch = new Patch();
  const keys = {
    labels: [LABEL.cluster, LABEL.role, LABEL.instance, LABEL.redis, LABEL.sentinel],
    annotations: [ANNOTATION.cluster],
  };
  for (const [map, ours] of Object.entries(keys)) {
    const given = stringMap(at(pod, "metadata", map));
    for (const key of ours) if (given[key] !== undefined) patch.remove(["metadata", map, key]);
  }
  return patch.operations;
}

/** Says whether an object asks for redis-ha. */
import { LABEL, PREFIX } from "../../model/names.ts";
import type { StringMap } from "../json.ts";

/**
 * Whether the object has the group label, the role label, or any `redis-ha.io/` annotation. A mistyped annotation counts
 * too. Otherwise a typo would silently start a Redis without failover.
 */
export function optsIn(annotations: StringMap, labels: StringMap): boolean {
  return (
    Object.keys(annotations).some((key) => key.startsWith(PREFIX)) ||
    [LABEL.cluster, LABEL.role].some((key) => labels[key] !== undefined)
  );
}

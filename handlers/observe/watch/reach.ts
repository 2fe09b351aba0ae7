/** Reads from a pod whether Kubernetes calls it Ready, and which service mesh it is in. Pure. */

import { isReady } from "../../../kube/objects.ts";
import type { Pod } from "../../../kube/types.ts";
import type { Reach } from "../../../model/status/unreached.ts";
import { meshOf } from "../../../model/workloads/mesh.ts";

export function reachOf(pod: Pod): Reach {
  const mesh = meshOf(pod);
  return { ...(isReady(pod) && pod.metadata?.deletionTimestamp === undefined && { isReady: true }), ...(mesh && { mesh }) };
}

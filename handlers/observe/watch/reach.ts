/** Reads from a pod whether Kubernetes calls it Ready, and which service mesh it is in. Pure. */
import type { Pod } from "../../../kube/types.ts";
import type { Reach } from "../../../model/status/unreached.ts";
import { meshOf } from "../../../model/workloads/mesh.ts";

export function reachOf(pod: Pod): Reach {
  const isReady = pod.status?.conditions?.some(({ type, status }) => type === "Ready" && status === "True") === true;
  const mesh = meshOf(pod);
  return { ...(isReady && pod.metadata?.deletionTimestamp === undefined && { isReady }), ...(mesh && { mesh }) };
}

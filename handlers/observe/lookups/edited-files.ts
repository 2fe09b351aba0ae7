/** Finds out whether the files of a running server may differ from those that it read at its start. */

import type { Kube } from "../../../kube/client.ts";
import { isDenied, lacksRight, undefinedIfNotFound } from "../../../kube/error.ts";
import { PATH } from "../../../kube/paths.ts";
import type { Secret } from "../../../kube/types.ts";
import type { ServerStart } from "../../../model/adoption/comparison.ts";

/** True if one of the pod's ConfigMaps or Secrets was written since, or if redis-ha may not read it. */
export async function mayHaveEditedFiles(kube: Kube, namespace: string, start: ServerStart, timeoutMs: number): Promise<boolean> {
  const read = ({ kind, name }: ServerStart["files"][number]): Promise<Secret | undefined> =>
    kube.get<Secret>(PATH[kind](namespace, name), { timeoutMs }).catch(undefinedIfNotFound);
  try {
    const objects = await Promise.all(start.files.map(read));
    // A certificate is renewed regularly, and has no users.
    return objects.some((one) => one !== undefined && one.type !== "kubernetes.io/tls" && writtenAt(one) > start.startedAt);
  } catch (error) {
    if (!lacksRight(error) && !isDenied(error)) throw error;
    return true;
  }
}

/** The API server notes in `managedFields` when each client has last changed the object. */
function writtenAt({ metadata }: Secret): number {
  const entries = (metadata?.managedFields ?? []) as readonly { readonly time?: string }[];
  const times = [metadata?.creationTimestamp, ...entries.map(({ time }) => time)];
  return Math.max(...times.map((time) => Date.parse(time ?? "") || 0));
}

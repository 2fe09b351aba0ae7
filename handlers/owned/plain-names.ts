/** Reads from a workload by which names clients could reach its plain Redis. */
import { isNotFound } from "../../kube/error.ts";
import { PATH } from "../../kube/paths.ts";
import { readPart } from "../../kube/read-part.ts";
import type { StatefulSet } from "../../kube/types.ts";
import type { PodFact } from "../../model/facts.ts";
import { type PlainNames, plainNamesOf, UNKNOWN_NAMES } from "../../model/pod-hostname.ts";
import type { GroupOptions } from "../group/source.ts";

export async function readPlainNames({ kube, group }: GroupOptions, pod: PodFact | undefined): Promise<PlainNames> {
  if (pod?.workload === undefined) return UNKNOWN_NAMES;
  const { kind, name } = pod.workload;
  const path = (kind === "statefulset" ? PATH.statefulSets : PATH.deployments)(group.namespace, name);
  try {
    return await readPart(kube, path, (workload: StatefulSet) => plainNamesOf(workload, pod.settings.adoption === "copy"));
  } catch (error) {
    if (isNotFound(error)) return UNKNOWN_NAMES;
    throw error;
  }
}

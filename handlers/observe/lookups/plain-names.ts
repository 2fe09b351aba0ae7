/** Reads from a workload by which names clients could reach its plain Redis. */

import { asPlainNames, type PlainNames, UNKNOWN_NAMES } from "../../../model/adoption/pod-hostname.ts";
import type { PodFact } from "../../../model/facts.ts";
import type { GroupOptions } from "../source.ts";
import { findWorkload } from "./workloads.ts";

export async function readPlainNames({ kube, group }: GroupOptions, pod: PodFact | undefined): Promise<PlainNames> {
  if (pod?.workload === undefined) return UNKNOWN_NAMES;
  const kind = pod.workload.kind === "statefulset" ? "StatefulSet" : "Deployment";
  const workload = await findWorkload(kube, group.namespace, { kind, name: pod.workload.name });
  return workload === undefined ? UNKNOWN_NAMES : asPlainNames(workload.names, pod.settings.adoption === "copy");
}

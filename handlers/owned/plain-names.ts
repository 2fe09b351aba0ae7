/** Reads from a workload by which names clients could reach its plain Redis. */
import { isNotFound } from "../../kube/error.ts";
import { PATH } from "../../kube/paths.ts";
import { readPart } from "../../kube/read-part.ts";
import type { StatefulSet } from "../../kube/types.ts";
import type { PodFact } from "../../model/facts.ts";
import { ADOPTED } from "../../model/names.ts";
import type { GroupOptions } from "../group/source.ts";

export interface PlainNames {
  /** the adopted Redis had no replicas, so no client depends on a name that leads to one */
  readonly wasAlone: boolean;
  /** the first pod has the name HOSTNAME.SERVICE */
  readonly hostname?: string | undefined;
  readonly service?: string | undefined;
}

export const UNKNOWN_NAMES: PlainNames = { wasAlone: false };

export const hostnameIn = (name: string, { hostname, service }: PlainNames): string | undefined =>
  name === service ? hostname : undefined;

/** Pure. A Deployment has the same fields as a StatefulSet, as far as it has them. */
export function plainNamesOf({ kind, metadata, spec }: StatefulSet, isCopy: boolean): PlainNames {
  const podsForAdoption = Number(/"pods":(\d+)/.exec(metadata?.annotations?.[ADOPTED] ?? "")?.[1]);
  const { hostname, subdomain } = spec?.template.spec ?? {};
  if (kind !== "StatefulSet") return { wasAlone: podsForAdoption === 1, hostname, service: subdomain };
  return {
    // A StatefulSet gets one more pod for the copy.
    wasAlone: podsForAdoption <= (isCopy ? 2 : 1),
    hostname: `${metadata?.name}-${spec?.ordinals?.start ?? 0}`,
    service: spec?.serviceName,
  };
}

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

/**
 * The DNS name of a plain pod, such as `cache-0.cache`, leads to the master of its group. Kubernetes gives that name to each pod
 * that the headless Service selects and that has this host name. So all pods get the host name, and the Service selects one. Pure.
 */
import { ADOPTED } from "../names.ts";

/** The fields of a StatefulSet that decide its names. A Deployment has the same fields, as far as it has them. */
export interface NamedWorkload {
  readonly kind?: string;
  readonly metadata?: { readonly name?: string; readonly annotations?: Readonly<Record<string, string>> };
  readonly spec?: {
    readonly serviceName?: string;
    readonly ordinals?: { readonly start?: number };
    readonly template?: { readonly spec?: { readonly hostname?: string; readonly subdomain?: string } };
  };
}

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

/** What a workload says about the names of its first pod. */
export interface WorkloadNames extends Omit<PlainNames, "wasAlone"> {
  readonly isStatefulSet: boolean;
  /** how many pods the workload was given for its adoption; NaN: it was not adopted */
  readonly podsForAdoption: number;
}

export function workloadNamesOf({ kind, metadata, spec }: NamedWorkload): WorkloadNames {
  const podsForAdoption = Number(/"pods":(\d+)/.exec(metadata?.annotations?.[ADOPTED] ?? "")?.[1]);
  const { hostname, subdomain } = spec?.template?.spec ?? {};
  if (kind !== "StatefulSet") return { isStatefulSet: false, podsForAdoption, hostname, service: subdomain };
  const firstPod = `${metadata?.name}-${spec?.ordinals?.start ?? 0}`;
  return { isStatefulSet: true, podsForAdoption, hostname: firstPod, service: spec?.serviceName };
}

export function asPlainNames({ isStatefulSet, podsForAdoption, hostname, service }: WorkloadNames, isCopy: boolean): PlainNames {
  // A StatefulSet gets one more pod for the copy.
  const wasAlone = isStatefulSet ? podsForAdoption <= (isCopy ? 2 : 1) : podsForAdoption === 1;
  return { wasAlone, hostname, service };
}

export const plainNamesOf = (workload: NamedWorkload, isCopy: boolean): PlainNames =>
  asPlainNames(workloadNamesOf(workload), isCopy);

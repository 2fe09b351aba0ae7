/**
 * The DNS name of a plain pod, such as `cache-0.cache`, leads to the master of its group. Kubernetes gives that name to each pod
 * that the headless Service selects and that has this host name. So all pods get the host name, and the Service selects one. Pure.
 */
import { ADOPTED } from "./names.ts";

/** The fields of a StatefulSet that decide its names. A Deployment has the same fields, as far as it has them. */
export interface NamedWorkload {
  readonly kind?: string;
  readonly metadata?: { readonly name?: string; readonly annotations?: Readonly<Record<string, string>> };
  readonly spec?: {
    readonly serviceName?: string;
    readonly ordinals?: { readonly start?: number };
    readonly template: { readonly spec?: { readonly hostname?: string; readonly subdomain?: string } };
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

export function plainNamesOf({ kind, metadata, spec }: NamedWorkload, isCopy: boolean): PlainNames {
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

/**
 * Finds the fields in which redis-ha overrides a manifest of Argo CD. By default Argo CD compares without the webhooks, so
 * no sync ends such a difference. Pure.
 */
import { parseJson } from "../limits/long-values.ts";
import { ANNOTATION, MAX_NAME_LENGTH } from "../names.ts";
import { short } from "../text/short.ts";

/** With this annotation of an Application, Argo CD compares the objects with what the webhooks make of its manifests. */
export const COMPARE_OPTIONS = {
  key: "argocd.argoproj.io/compare-options",
  value: "ServerSideDiff=true,IncludeMutationWebhook=true",
} as const;

const FIELD_MANAGER = "argocd-controller";
const LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

export interface ArgoApplication {
  readonly namespace: string;
  readonly name: string;
}

/** An object that Argo CD has applied on the client side. */
export interface ArgoTracking {
  /** the Application, as `NAME`, or as `NAMESPACE_NAME` if it is outside the namespace of Argo CD */
  readonly instance: string;
  /** such as `spec.strategy` */
  readonly overridden: readonly string[];
}

/** An Application that stays OutOfSync, and what redis-ha has overridden in its objects. */
export interface ArgoDrift {
  readonly application: ArgoApplication;
  /** such as `spec.strategy of Deployment cache` */
  readonly fields: readonly string[];
}

interface Metadata {
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly managedFields?: readonly { readonly manager?: string; readonly operation?: string }[];
}

interface Applied {
  readonly metadata?: Metadata;
  readonly spec?: object;
}

/**
 * The fields of the spec that redis-ha can override for good. What it merely adds, such as annotations, is no difference
 * for Argo CD.
 */
const OVERRIDABLE: Readonly<Record<string, readonly string[]>> = {
  Deployment: ["strategy", "replicas"],
  StatefulSet: ["updateStrategy", "replicas"],
  Service: ["selector", "publishNotReadyAddresses"],
};

/** undefined: Argo CD does not apply the object, or does so on the server side, which leaves no copy of the manifest */
export function argoTrackingOf(kind: string, { metadata = {}, spec }: Applied): ArgoTracking | undefined {
  const writes = (metadata.managedFields ?? []).filter(({ manager }) => manager === FIELD_MANAGER);
  const isClientSide = writes.length > 0 && writes.every(({ operation }) => operation === "Update");
  const instance = instanceOf(metadata);
  if (!isClientSide || instance === undefined) return undefined;

  const [wanted, live] = [appliedSpec(metadata), Object(spec)];
  // Any other number of pods that differs is the work of an autoscaler, or ends with a rollout.
  const setsReplicas = wanted.replicas === 1 && live.template?.metadata?.annotations?.[ANNOTATION.replicas] !== undefined;
  const candidates = (OVERRIDABLE[kind] ?? []).filter((field) => field !== "replicas" || setsReplicas);
  const overridden = candidates.filter((field) => !isPartOf(wanted[field], live[field])).map((field) => `spec.${field}`);
  return { instance: short(instance, 2 * MAX_NAME_LENGTH), overridden };
}

export const tracks = ({ namespace, name }: ArgoApplication, { instance }: ArgoTracking): boolean =>
  instance === name || instance === `${namespace}_${name}`;

/** Argo CD 3 tracks by an annotation. Argo CD 2 tracks by a label, for which many installations choose the first key. */
function instanceOf({ annotations = {}, labels = {} }: Metadata): string | undefined {
  const ofAnnotation = annotations["argocd.argoproj.io/tracking-id"]?.split(":", 1)[0];
  return ofAnnotation ?? labels["argocd.argoproj.io/instance"] ?? labels["app.kubernetes.io/instance"];
}

function appliedSpec({ annotations }: Metadata): Readonly<Record<string, unknown>> {
  try {
    return Object(Object(parseJson(annotations?.[LAST_APPLIED] ?? "{}")).spec);
  } catch {
    return {};
  }
}

function isPartOf(wanted: unknown, live: unknown): boolean {
  if (wanted === undefined || wanted === null) return true;
  // The API server leaves out a boolean that is false.
  if (typeof wanted !== "object") return wanted === (live ?? false);
  if (typeof live !== "object" || live === null) return false;
  return Object.entries(wanted).every(([key, value]) => isPartOf(value, Reflect.get(live, key)));
}

/** All groups share these answers. Nothing is read while no group asks. */
export interface ArgoCd {
  readonly mayBeInstalled: (at: number) => Promise<boolean>;
  /** Costly: to select some Events, the API server reads all from etcd. */
  readonly stuckApplications: (wallTime: number) => readonly ArgoApplication[];
}

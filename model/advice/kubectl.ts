/** Builds the kubectl commands of the catalogue from the facts of a workload. */
import type { Workload } from "../adoption/comparison.ts";
import { ADOPTED, ANNOTATION } from "../names.ts";
import { shell } from "../text/shell.ts";
import { command, type Wording } from "./advice.ts";

type Annotations = Readonly<Record<string, string>>;

export interface AdvisedWorkload extends Workload {
  readonly namespace: string;
  /** the annotations of the workload itself, and those of its pod template; absent: not known */
  readonly annotations?: { readonly own: Annotations; readonly template: Annotations } | undefined;
}

/** @param workload undefined: the pod has another kind of owner, so the user must fill in the name */
export const workloadIn = (namespace: string, workload: Workload = { kind: "deployment", name: "NAME" }): AdvisedWorkload => ({
  ...workload,
  namespace,
});

/** For a workload that is named as in the API, with the kind `Deployment` or `StatefulSet`. */
export const workloadNamed = (
  namespace: string,
  { kind, name }: { readonly kind: string; readonly name: string },
): AdvisedWorkload => ({
  namespace,
  kind: kind.toLowerCase() as Workload["kind"],
  name,
});

interface WithMetadata {
  readonly metadata?: { readonly namespace?: string; readonly name?: string; readonly annotations?: Annotations } | undefined;
}

interface WorkloadObject extends WithMetadata {
  readonly spec?: { readonly template?: WithMetadata } | undefined;
}

/** An `auth` that an adoption has derived gives way to an annotation of the workload, as if it were one. */
function withDerivedAuth(own: Annotations = {}): Annotations {
  const [, derived] = /"redis-ha\.io\/auth":"([^"]+)"/.exec(own[ADOPTED] ?? "") ?? [];
  return derived === undefined ? own : { [ANNOTATION.auth]: derived, ...own };
}

export const asAdvised = (kind: Workload["kind"], { metadata, spec }: WorkloadObject): AdvisedWorkload => ({
  kind,
  namespace: metadata?.namespace ?? "",
  name: metadata?.name ?? "",
  annotations: { own: withDerivedAuth(metadata?.annotations), template: spec?.template?.metadata?.annotations ?? {} },
});

export const inNamespace = (namespace: string, ...parts: readonly string[]): Wording =>
  command(shell`kubectl -n ${namespace}`, ...parts);

export const onWorkload = ({ namespace, kind, name }: AdvisedWorkload, verb: string, ...parts: readonly string[]): Wording =>
  inNamespace(namespace, verb, shell`${kind} ${name}`, ...parts);

/**
 * Waits until `counter` of the workload's status has the value `pods`. A Deployment has `rollout status` for that. For a
 * StatefulSet, that command does not wait for surplus pods to end, and fails with the strategy OnDelete.
 */
export const waitForScale = (workload: AdvisedWorkload, counter: "replicas" | "readyReplicas", pods: number): Wording =>
  workload.kind === "statefulset"
    ? onWorkload(workload, "wait", shell`--for=jsonpath=${`{.status.${counter}}`}=${pods} --timeout=1h`)
    : onWorkload(workload, "rollout status");

export const patchTemplate = (workload: AdvisedWorkload, template: object): Wording =>
  onWorkload(workload, "patch", shell`-p ${JSON.stringify({ spec: { template } })}`);

/**
 * Sets annotations where the user keeps them, in one change. The webhook copies those of the workload into the template, but
 * a value that the user has written into the template wins.
 * @param values null removes the annotation
 */
export function setAnnotations(workload: AdvisedWorkload, values: Readonly<Record<string, string | null>>): Wording {
  const { own = {}, template = {} } = workload.annotations ?? {};
  const entries = Object.entries(values);
  const isOnWorkload = (key: string): boolean =>
    own[key] === template[key] && (own[key] ?? own[ANNOTATION.cluster]) !== undefined;
  if (entries.every(([key]) => isOnWorkload(key))) {
    const words = entries.map(([key, value]) => shell`${value === null ? `${key}-` : `${key}=${value}`}`);
    return onWorkload(workload, "annotate", ...words, ...(entries.some(([, value]) => value !== null) ? ["--overwrite"] : []));
  }
  // The webhook would copy such an annotation of the workload into the template again.
  const ofWorkload = entries.filter(([key, value]) => own[key] !== undefined && own[key] !== value);
  const metadata = ofWorkload.length === 0 ? {} : { metadata: { annotations: Object.fromEntries(ofWorkload) } };
  const patch = { ...metadata, spec: { template: { metadata: { annotations: values } } } };
  return onWorkload(workload, "patch", shell`-p ${JSON.stringify(patch)}`);
}

export const setAnnotation = (workload: AdvisedWorkload, key: string, value: string | null): Wording =>
  setAnnotations(workload, { [key]: value });

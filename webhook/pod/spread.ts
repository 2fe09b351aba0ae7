/**
 * Spreads the group's pods over nodes and zones, unless the pod has its own topologySpreadConstraints or
 * podAntiAffinity (docs/design/kubernetes.md).
 */
import { ANNOTATION, LABEL, PREFIX } from "../../model/names.ts";
import { POD_NAME_LABEL, placeInStatefulSet } from "../../model/workloads/stateful-set.ts";
import { asArray, asObject, at, covers, field, type Json, type JsonObject, objects } from "../json.ts";
import type { Patch } from "./patch.ts";
import type { PodView } from "./view.ts";

const HOSTNAME = "kubernetes.io/hostname";
const ZONE = "topology.kubernetes.io/zone";
/** The label by which a Deployment marks the template of a pod. */
const TEMPLATE_HASH = "pod-template-hash";
/** The weight of each anti-affinity term. The scheduler compares only their sums, so the value does not matter. */
const WEIGHT = 100;
/** A pod avoids at most this many plain pods, so that its spec stays small. */
const MAX_PLAIN_PODS = 16;

/** A selector for the plain pod has at most this many of the pod's labels. */
const MAX_LABELS = 16;
/** The labels that a controller adds, and that differ between the pods of one workload. */
const OF_CONTROLLER = /^(pod-template-hash|controller-revision-hash|(statefulset|apps)\.kubernetes\.io\/.*)$/;

const CONSTRAINTS = ["spec", "topologySpreadConstraints"] as const;
const ANTI_AFFINITY = ["spec", "affinity", "podAntiAffinity"] as const;

export function injectSpread(view: PodView, patch: Patch, warnings: string[]): void {
  const { pod, settings, annotations, fresh } = view;
  // On a reinvocation in the same request, the webhook has already added its spread settings. If a pod has these
  // settings on the first call, they were copied from a running pod. They may select another group, so update them.
  const ours = isOurSpread(pod);
  if (ours && !fresh) return;
  const hasSpread = (asArray(at(pod, ...CONSTRAINTS)) ?? []).length > 0 || asObject(at(pod, ...ANTI_AFFINITY)) !== undefined;
  if (hasSpread && !ours) {
    if (annotations[ANNOTATION.spread] !== undefined && settings.spread !== "none")
      warnings.push(`${ANNOTATION.spread} has no effect: the pod has spread constraints or podAntiAffinity of its own`);
    return;
  }
  if (settings.spread === "none") {
    if (!ours) return;
    patch.remove(CONSTRAINTS);
    patch.remove(ANTI_AFFINITY);
    return;
  }
  const selector = selectorOf(view);
  const wanted = [hostConstraint(selector, settings.spread)];
  if (!same(at(pod, ...CONSTRAINTS), wanted)) patch.set(["spec"], at(pod, "spec"), "topologySpreadConstraints", wanted);
  const terms = [zoneTerm(selector), ...plainPodTerms(view), ...poolTerms(view)].map((podAffinityTerm) => ({
    weight: WEIGHT,
    podAffinityTerm,
  }));
  const antiAffinity = { preferredDuringSchedulingIgnoredDuringExecution: terms };
  if (!same(at(pod, ...ANTI_AFFINITY), antiAffinity))
    patch.set(["spec", "affinity"], at(pod, "spec", "affinity"), "podAntiAffinity", antiAffinity);
}

/**
 * Selects the group's Redis pods or its sentinels. In a Deployment, the template hash must match too, so that old pods
 * do not affect a roll-out. The hash is not used for the roles master and replica, whose pods belong to different
 * Deployments. A StatefulSet needs no hash: its roll-out adds no extra pods.
 * `matchLabelKeys` would do the same, but the API server merges it into the selector, and then refuses a copy of the pod.
 */
function selectorOf({ settings, redis, labels }: PodView): JsonObject {
  const matchLabels = { [LABEL.cluster]: settings.cluster, [redis ? LABEL.redis : LABEL.sentinel]: "true" };
  const isOneWorkload = settings.role === "auto" || settings.role === "sentinel";
  const hash = labels[TEMPLATE_HASH];
  const ofTemplate = isOneWorkload && hash !== undefined ? { [TEMPLATE_HASH]: hash } : {};
  return { labelSelector: { matchLabels: { ...matchLabels, ...ofTemplate } } };
}

function hostConstraint(selector: JsonObject, spread: "prefer" | "require"): JsonObject {
  const common = { maxSkew: 1, topologyKey: HOSTNAME };
  if (spread === "prefer") return { ...common, whenUnsatisfiable: "ScheduleAnyway", ...selector };
  // With `Honor`, nodes that accept no pod, such as control-plane or cordoned nodes, do not count for the skew.
  // Otherwise a pod could stay Pending for ever.
  return { ...common, whenUnsatisfiable: "DoNotSchedule", nodeTaintsPolicy: "Honor", ...selector };
}

/**
 * Spreads over zones with an anti-affinity, not a second constraint. The scheduler ignores nodes that lack the key of
 * any constraint (podtopologyspread, requireAllTopologies). So in a cluster without zone labels, a zone constraint
 * would also disable the constraint for nodes.
 */
const zoneTerm = (selector: JsonObject): JsonObject => ({ topologyKey: ZONE, ...selector });

/**
 * Keeps a new pod of an adopted StatefulSet away from the nodes and zones of the plain pods. Their successors will run there,
 * because the volumes stay. Plain pods lack the group's labels, so they are selected by name: a StatefulSet replaces its
 * pods from the last to the first, so only pods with a lower ordinal can still be plain.
 */
function plainPodTerms({ labels, settings }: PodView): JsonObject[] {
  const place = placeInStatefulSet(labels[POD_NAME_LABEL] ?? "");
  if (place === undefined || place.ordinal === 0 || settings.adoption === undefined) return [];
  const { set, ordinal } = place;
  const names = Array.from({ length: Math.min(ordinal, MAX_PLAIN_PODS) }, (_, index) => `${set}-${ordinal - 1 - index}`);
  const matchExpressions = [
    { key: POD_NAME_LABEL, operator: "In", values: names },
    { key: LABEL.cluster, operator: "DoesNotExist" },
  ];
  return [HOSTNAME, ZONE].map((topologyKey) => ({ topologyKey, labelSelector: { matchExpressions } }));
}

/**
 * Keeps a pod with a claim of a pool away from the plain pod, and from the pods of earlier templates. The constraint counts
 * neither, but a new volume stays where its first pod ran. A node affinity would be simpler, but Karpenter before 1.5 adds no
 * node for a pod that has one by node name, even as a preference.
 */
function poolTerms({ original, labels, settings }: PodView): JsonObject[] {
  if (original === undefined) return [];
  const ofGroup = { matchLabels: { [LABEL.cluster]: settings.cluster, [LABEL.redis]: "true" } };
  const ofUser = Object.entries(labels).filter(([key]) => !key.startsWith(PREFIX) && !OF_CONTROLLER.test(key));
  const plain = {
    matchLabels: Object.fromEntries(ofUser.slice(0, MAX_LABELS)),
    matchExpressions: [{ key: LABEL.cluster, operator: "DoesNotExist" }],
  };
  const selectors = ofUser.length === 0 ? [ofGroup] : [ofGroup, plain];
  return selectors.flatMap((labelSelector) => [HOSTNAME, ZONE].map((topologyKey) => ({ topologyKey, labelSelector })));
}

/**
 * Deep equality. `covers` alone would ignore extra fields, such as a stale template hash in a selector that was copied
 * from a running pod.
 */
const same = (existing: Json | undefined, wanted: Json): boolean => covers(existing, wanted) && covers(wanted, existing);

/**
 * Whether redis-ha made the pod's spread settings: one constraint and preferred anti-affinity terms, which all
 * select by LABEL.cluster. Users are not expected to select that label.
 */
export function isOurSpread(pod: JsonObject): boolean {
  const constraints = objects(at(pod, ...CONSTRAINTS));
  const antiAffinity = asObject(at(pod, ...ANTI_AFFINITY));
  const terms = objects(field(antiAffinity, "preferredDuringSchedulingIgnoredDuringExecution"));
  const selectors = [...constraints.map(({ object }) => object), ...terms.map(({ object }) => at(object, "podAffinityTerm"))];
  return (
    constraints.length === 1 &&
    terms.length > 0 &&
    (field(antiAffinity, "requiredDuringSchedulingIgnoredDuringExecution") ?? null) === null &&
    selectors.every(selectsByGroup)
  );
}

const selectsByGroup = (term: Json | undefined): boolean =>
  at(term, "labelSelector", "matchLabels", LABEL.cluster) !== undefined ||
  objects(at(term, "labelSelector", "matchExpressions")).some(
    ({ object }) => field(object, "key") === LABEL.cluster && field(object, "operator") === "DoesNotExist",
  );

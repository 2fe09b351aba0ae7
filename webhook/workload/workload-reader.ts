/**
 * Reads a Deployment or StatefulSet into a typed value. With template-reader.ts, this is the only place where the workload
 * rules look into raw JSON. The API server validates an object only after the webhook, so a field of a wrong type counts
 * as absent.
 */
import { isRollingOut, type Progress } from "../../model/adoption/growth.ts";
import { ADOPTED, ANNOTATION, AUTH_BEFORE, PREFIX } from "../../model/names.ts";
import { parseSettings } from "../../model/settings/settings.ts";
import { keysWithMistypedPrefix } from "../../model/settings/unknown-keys.ts";
import { asNumber, asObject, asString, at, field, objects, parseAnnotation, type StringMap, stringMap } from "../json.ts";
import { optsIn } from "../pod/opt-in.ts";
import { type PodTemplate, readTemplate } from "../pod/template-reader.ts";
import { type AdoptionRecord, DERIVED_SETTINGS } from "./adoption-record.ts";

export interface WorkloadFacts {
  readonly kind: "Deployment" | "StatefulSet";
  readonly name: string;
  readonly generation: number;
  readonly isBeingDeleted: boolean;
  /** the kinds of the objects that own it, such as the resource of an operator */
  readonly ownerKinds: readonly string[];

  /** the workload or its template has any annotation or label of redis-ha */
  readonly optsIn: boolean;
  /** the settings of redis-ha in the workload's own metadata, by annotation */
  readonly ownSettings: StringMap;
  /** the valid value of its own annotation `replicas` */
  readonly ownReplicas: number | undefined;
  /** the workload's own metadata names a valid group */
  readonly namesGroup: boolean;
  /** its own `redis-ha.io/` annotations that are no setting, such as typos */
  readonly unknownAnnotations: StringMap;
  readonly record: AdoptionRecord;
  /** the annotation from which `record` was read */
  readonly recordText: string | undefined;
  /** the annotation AUTH_BEFORE */
  readonly authBefore: string | undefined;

  readonly replicas: number;
  readonly isPaused: boolean;
  /** the label keys that `spec.selector` uses */
  readonly selectorKeys: readonly string[];
  readonly template: PodTemplate;
  /** a Deployment's `spec.strategy` */
  readonly strategy: DeploymentStrategy;
  /** a StatefulSet's `spec.updateStrategy`. "custom": a partition, or more than one pod at a time */
  readonly updateStrategy: "one-at-a-time" | "on-delete" | "custom";
  /** how many pods that strategy may end at once: a number, or a percentage */
  readonly endsAtOnce: number | string;
  /** that strategy has `rollingUpdate` beside another type, which the API server refuses */
  readonly hasStrayRollingUpdate: boolean;
  /** that strategy keeps the pods with a lower ordinal */
  readonly partition: number;
  /** it is a StatefulSet that deletes the PVCs of the pods that a scale-down removes */
  readonly deletesClaims: boolean;
  /** it is a StatefulSet that starts a pod only when the previous one is Ready */
  readonly startsPodsInOrder: boolean;
  readonly serviceName: string | undefined;
  /** the ordinal of a StatefulSet's first pod */
  readonly firstOrdinal: number;
  readonly hasClaimTemplates: boolean;

  /** how many pods exist, and how many of them have the present template */
  readonly pods: { readonly all: number; readonly updated: number };
  /** pods of an earlier template may still run */
  readonly isRollingOut: boolean;
  readonly progress: Progress;

  /** which objects exist in the JSON. A patch must create a missing one before it adds a key */
  readonly has: Readonly<Record<"metadata" | "annotations" | "template" | "templateMetadata" | "templateAnnotations", boolean>>;
}

export interface DeploymentStrategy {
  readonly type: string | undefined;
  /** `rollingUpdate` is set. A server-side apply of `type: Recreate` can leave it behind, which Kubernetes refuses */
  readonly hasRollingUpdate: boolean;
  /** a number of pods, or a percentage such as "25%" */
  readonly maxSurge: number | string;
  readonly maxUnavailable: number | string;
}

const SETTINGS: readonly string[] = Object.values(ANNOTATION);
/** Kubernetes' default of maxSurge and maxUnavailable. */
const DEFAULT_LIMIT = "25%";

export function readWorkload(value: unknown): WorkloadFacts {
  const count = (...path: string[]): number => asNumber(at(value, ...path)) ?? 0;
  const isObject = (...path: string[]): boolean => asObject(at(value, ...path)) !== undefined;
  const kind = at(value, "kind") === "StatefulSet" ? "StatefulSet" : "Deployment";
  const annotations = stringMap(at(value, "metadata", "annotations"));
  const labels = stringMap(at(value, "metadata", "labels"));
  const template = readTemplate(at(value, "spec", "template"));
  const generation = count("metadata", "generation");
  const replicas = asNumber(at(value, "spec", "replicas")) ?? 1;
  const pods = { all: count("status", "replicas"), updated: count("status", "updatedReplicas") };
  const progress: Progress = {
    metadata: { generation, annotations },
    spec: { replicas },
    status: { observedGeneration: count("status", "observedGeneration"), replicas: pods.all, updatedReplicas: pods.updated },
  };
  const isRolling = isRollingOut(progress);
  const hasRolledOut = (needed: number): boolean => !isRolling && count("status", "readyReplicas") >= Math.min(needed, replicas);
  const mistyped = new Set(keysWithMistypedPrefix(annotations));
  const isUnknown = (key: string): boolean =>
    key.startsWith(PREFIX) && key !== ADOPTED && key !== AUTH_BEFORE && !SETTINGS.includes(key);
  const own = parseSettings(annotations, labels).settings;
  return {
    kind,
    name: asString(at(value, "metadata", "name")) ?? "",
    generation,
    isBeingDeleted: at(value, "metadata", "deletionTimestamp") !== undefined,
    ownerKinds: objects(at(value, "metadata", "ownerReferences")).flatMap(({ object }) => asString(field(object, "kind")) ?? []),
    optsIn: optsIn(annotations, labels) || template.optsIn,
    ownSettings: readOwnSettings(annotations, labels),
    ownReplicas: own.replicas,
    namesGroup: own.cluster !== "",
    unknownAnnotations: Object.fromEntries(Object.entries(annotations).filter(([key]) => isUnknown(key) || mistyped.has(key))),
    record: readRecord(annotations[ADOPTED], hasRolledOut),
    recordText: annotations[ADOPTED],
    authBefore: annotations[AUTH_BEFORE],
    replicas,
    isPaused: at(value, "spec", "paused") === true,
    selectorKeys: readSelectorKeys(at(value, "spec", "selector")),
    template,
    strategy: readStrategy(at(value, "spec", "strategy")),
    updateStrategy: readUpdateStrategy(at(value, "spec", "updateStrategy")),
    endsAtOnce: readEndsAtOnce(at(value, "spec", "updateStrategy")),
    hasStrayRollingUpdate:
      isObject("spec", "updateStrategy", "rollingUpdate") &&
      (at(value, "spec", "updateStrategy", "type") ?? "RollingUpdate") !== "RollingUpdate",
    partition: count("spec", "updateStrategy", "rollingUpdate", "partition"),
    deletesClaims: at(value, "spec", "persistentVolumeClaimRetentionPolicy", "whenScaled") === "Delete",
    startsPodsInOrder: kind === "StatefulSet" && at(value, "spec", "podManagementPolicy") !== "Parallel",
    serviceName: asString(at(value, "spec", "serviceName")),
    firstOrdinal: count("spec", "ordinals", "start"),
    hasClaimTemplates: objects(at(value, "spec", "volumeClaimTemplates")).length > 0,
    pods,
    isRollingOut: isRolling,
    progress,
    has: {
      metadata: isObject("metadata"),
      annotations: isObject("metadata", "annotations"),
      template: isObject("spec", "template"),
      templateMetadata: isObject("spec", "template", "metadata"),
      templateAnnotations: isObject("spec", "template", "metadata", "annotations"),
    },
  };
}

/** Reads the `oldObject` of a request; undefined if it has none. */
export const readStoredWorkload = (value: unknown): WorkloadFacts | undefined =>
  asObject(value) === undefined ? undefined : readWorkload(value);

export function readStrategy(strategy: unknown): DeploymentStrategy {
  const limit = (name: string): number | string => {
    const value = at(strategy, "rollingUpdate", name);
    return asNumber(value) ?? asString(value) ?? DEFAULT_LIMIT;
  };
  return {
    type: asString(at(strategy, "type")),
    hasRollingUpdate: Boolean(at(strategy, "rollingUpdate")),
    maxSurge: limit("maxSurge"),
    maxUnavailable: limit("maxUnavailable"),
  };
}

function readUpdateStrategy(strategy: unknown): WorkloadFacts["updateStrategy"] {
  if (at(strategy, "type") === "OnDelete") return "on-delete";
  const partition = at(strategy, "rollingUpdate", "partition") ?? 0;
  return partition === 0 && readEndsAtOnce(strategy) === 1 ? "one-at-a-time" : "custom";
}

function readEndsAtOnce(strategy: unknown): number | string {
  if (at(strategy, "type") === "Recreate") return "100%";
  const maxUnavailable = at(strategy, "rollingUpdate", "maxUnavailable");
  return asNumber(maxUnavailable) ?? asString(maxUnavailable) ?? 1;
}

/** `cluster` and `role` may also be labels. */
function readOwnSettings(annotations: StringMap, labels: StringMap): StringMap {
  const settings: Record<string, string> = {};
  for (const key of SETTINGS) {
    const mayBeLabel = key === ANNOTATION.cluster || key === ANNOTATION.role;
    const value = annotations[key] ?? (mayBeLabel ? labels[key] : undefined);
    if (value !== undefined) settings[key] = value;
  }
  return settings;
}

/** @param hasRolledOut whether only new pods are left, and this many of them are Ready. That ends the adoption */
function readRecord(text: string | undefined, hasRolledOut: (pods: number) => boolean): AdoptionRecord {
  const record = parseAnnotation(text ?? "{}");
  const settings = Object.entries(stringMap(at(record, "settings"))).filter(([key]) => DERIVED_SETTINGS.includes(key));
  const pods = asNumber(at(record, "pods"));
  return { settings: Object.fromEntries(settings), pods: pods === undefined || hasRolledOut(pods) ? undefined : pods };
}

function readSelectorKeys(selector: unknown): string[] {
  const expressions = objects(at(selector, "matchExpressions"));
  return [
    ...Object.keys(stringMap(at(selector, "matchLabels"))),
    ...expressions.map(({ object }) => asString(field(object, "key")) ?? ""),
  ];
}

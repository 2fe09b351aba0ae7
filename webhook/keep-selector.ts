/**
 * Stops an UPDATE from breaking the selector of a group's master Service (docs/design/kubernetes.md). For example, `helm upgrade` adds
 * the chart's selector keys to those of redis-ha, and the Service would then select no pod.
 */
import { LABEL, MARK, MAX_ORIGINAL_LABELS, PREFIX } from "../model/names.ts";
import { at, type Json, parseAnnotation, stringMap } from "./json.ts";
import type { InjectResult } from "./pod/pod.ts";

type StringMap = Readonly<Record<string, string>>;

const selectorOf = (service: unknown): StringMap => stringMap(at(service, "spec", "selector"));
const annotationsOf = (service: unknown): StringMap => stringMap(at(service, "metadata", "annotations"));
const labelOf = (service: unknown): string | undefined => stringMap(at(service, "metadata", "labels"))[LABEL.cluster];

/**
 * Returns a patch that restores the old selector, with only `cluster`, `instance` and the user's original keys. A new
 * selector is allowed if it adds no key and selects the pod in the master record. Never refuses the request.
 */
export function keepSelector(service: unknown, old: unknown, isByHandlers = false): InjectResult {
  const group = labelOf(service);
  const record = annotationsOf(service)[MARK.master];
  const { [LABEL.cluster]: cluster, [LABEL.instance]: instance } = selectorOf(old);
  // Allow any selector if the Service leaves the group, that is, loses its group label or its master annotation.
  // redis-ha itself removes the annotation when it stops managing a Service.
  if (group === undefined || group !== labelOf(old) || record === undefined) return none();
  if (cluster === undefined || instance === undefined) return none();
  const wanted = selectorOf(service);
  const asked = wanted[LABEL.instance];
  const followsRecord = wanted[LABEL.cluster] === group && asked !== undefined && asked === instanceOf(record);
  const marks = isByHandlers ? {} : marksOfChange(service, old);
  const original = stringMap(parseAnnotation({ ...annotationsOf(old), ...marks }[MARK.originalSelector] ?? "{}"));
  const recording = Object.entries(marks).map(([key, value]) => ({
    op: "add" as const,
    path: `/metadata/annotations/${key.replace("/", "~1")}`,
    value,
  }));
  // Only the handlers know which of the user's keys the master has, so a key can go here, but none can come.
  const own = Object.entries(selectorOf(old)).filter(
    ([key, value]) => original[key] === value && (!followsRecord || key in wanted),
  );
  const kept = {
    ...Object.fromEntries(own),
    [LABEL.cluster]: followsRecord ? group : cluster,
    [LABEL.instance]: followsRecord ? asked : instance,
  };
  if (isSame(wanted, kept)) return { ...none(), operations: recording };
  // Some charts write `publishNotReadyAddresses: false`, which would hide a new master until its pod is Ready.
  const publishes = (one: unknown): boolean => at(one, "spec", "publishNotReadyAddresses") === true;
  const publish = { op: "add", path: "/spec/publishNotReadyAddresses", value: true } as const;
  return {
    operations: [
      { op: "add", path: "/spec/selector", value: kept },
      ...(publishes(old) && !publishes(service) ? [publish] : []),
      ...recording,
    ],
    warnings: [
      `spec.selector was not changed: redis-ha leads this Service to the master of group ${group}`,
      ...(recording.length > 0 ? ["the Service gets your new selector when its workload leaves the group"] : []),
      `to take the Service back, remove its label ${LABEL.cluster} in the same change`,
    ],
    errors: [],
    auditAnnotations: { cluster: group },
  };
}

/** The annotations that record the user's new selector, which the Service gets when it is given back. Empty if there is none. */
function marksOfChange(service: unknown, old: unknown): StringMap {
  const { [MARK.originalSelector]: recorded, [MARK.firstSelector]: first } = annotationsOf(old);
  if (recorded === undefined || annotationsOf(service)[MARK.originalSelector] !== recorded) return {};
  const labels = Object.entries(selectorOf(service)).filter(([key]) => !key.startsWith(PREFIX));
  const selector = Object.fromEntries(labels);
  // A label that is only added does not outdate the record, which still selects the pods.
  const isOutdated = Object.entries(stringMap(parseAnnotation(recorded))).some(([key, value]) =>
    key in selector ? selector[key] !== value : key in selectorOf(old),
  );
  // The way back to the first selector only adds labels too, if the abandoned one had other keys.
  const firstKeys = Object.keys(stringMap(parseAnnotation(first ?? "{}")));
  const isChangedBack = firstKeys.every((key) => key in selector) && firstKeys.some((key) => !(key in selectorOf(old)));
  if (!(isOutdated || isChangedBack) || labels.length === 0 || labels.length > MAX_ORIGINAL_LABELS) return {};
  return { [MARK.originalSelector]: JSON.stringify(selector), [MARK.firstSelector]: first ?? recorded };
}

/** Reads the master pod's instance label from the JSON in the annotation `redis-ha.io/master`. */
function instanceOf(record: string): Json | undefined {
  return at(parseAnnotation(record), "instance");
}

function isSame(one: StringMap, other: Readonly<Record<string, Json | undefined>>): boolean {
  const keys = Object.keys(one);
  return keys.length === Object.keys(other).length && keys.every((key) => one[key] === other[key]);
}

const none = (): InjectResult => ({ operations: [], warnings: [], errors: [], auditAnnotations: {} });

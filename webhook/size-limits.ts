/** Finds oversized objects, which would take the webhook seconds to check or would exhaust its memory. Pure. */
import { MAX_NAME_LENGTH } from "../model/names.ts";
import { asArray, asObject, asString, at, field, type Json, objects } from "./json.ts";

/**
 * The maximum number of entries in a map or list, such as labels, containers or mounts. No real object has this many.
 * The API server validates an object only after the mutating webhooks, so this webhook needs its own limit.
 */
const MAX_ENTRIES = 2000;

/** The maximum number of JSON values to parse in one object. A typical pod has a few hundred. */
export const MAX_VALUES = 20_000;
/** bodies.ts puts this string into a review in place of an object that has more than MAX_VALUES values. */
export const OVERSIZED = "oversized";

const MAPS: readonly (readonly string[])[] = [
  ["metadata", "annotations"],
  ["metadata", "labels"],
  ["spec", "template", "metadata", "annotations"],
  ["spec", "template", "metadata", "labels"],
  ["spec", "selector"],
  ["spec", "selector", "matchLabels"],
];

const LISTS: readonly string[] = ["containers", "initContainers", "volumes"];
const LISTS_OF_CONTAINER: readonly string[] = ["env", "volumeMounts", "ports"];

/** Returns which size limit the object exceeds, and what to change. undefined: the object is within all limits. */
export function sizeProblem(object: unknown, kind: string): string | undefined {
  if (object === OVERSIZED) return `the ${kind} has more than ${MAX_VALUES} values. Shorten its longest lists and maps`;
  if (asObject(object) === undefined) return undefined;
  const many = oversizedField(object);
  if (many !== undefined) return `the ${kind} has thousands of entries in ${many}. Remove most of them`;
  if (hasLongName(object)) return "the name of a container or volume is too long. Shorten it";
  return hasLongAnnotations(object) ? `the annotations of the ${kind} exceed 256 KiB. Shorten them` : undefined;
}

/** The name of a map or list with more than MAX_ENTRIES entries; undefined: there is none. */
function oversizedField(object: unknown): string | undefined {
  const found = MAPS.find((path) => hasMany(at(object, ...path)));
  if (found !== undefined) return found.join(".");
  return podSpecsOf(object)
    .map(longListOf)
    .find((name) => name !== undefined);
}

function longListOf(spec: unknown): string | undefined {
  const list = LISTS.find((name) => hasMany(at(spec, name)));
  if (list !== undefined) return `spec.${list}`;
  const containers = [...objects(at(spec, "containers")), ...objects(at(spec, "initContainers"))];
  return LISTS_OF_CONTAINER.find((name) => containers.some((container) => hasMany(field(container.object, name))));
}

/** The maximum total size of an object's annotations. The API server checks this only after the mutating webhooks. */
const ANNOTATIONS_BYTES = 256 * 1024;

/**
 * Whether the object or its template has longer annotations than Kubernetes allows. Parsing them could exhaust the
 * memory.
 */
function hasLongAnnotations(object: unknown): boolean {
  return [at(object, "metadata"), at(object, "spec", "template", "metadata")].some(
    (metadata) =>
      Object.values(asObject(at(metadata, "annotations")) ?? {}).reduce(
        (sum: number, text) => sum + (asString(text)?.length ?? 0),
        0,
      ) > ANNOTATIONS_BYTES,
  );
}

/**
 * Whether a container or volume has a name longer than MAX_NAME_LENGTH. Error messages quote these names, so a huge
 * name could be copied thousands of times.
 */
function hasLongName(object: unknown): boolean {
  // The API server checks the length of names only after the webhooks.
  const isLong = (entry: Json): boolean => (asString(asObject(entry)?.name)?.length ?? 0) > MAX_NAME_LENGTH;
  return podSpecsOf(object).some((spec) => LISTS.some((list) => asArray(at(spec, list))?.some(isLong)));
}

/** Returns the pod specs: `spec.template.spec` for a workload, `spec` for a pod. A forged object can use both. */
const podSpecsOf = (object: unknown): unknown[] =>
  [at(object, "spec", "template", "spec"), at(object, "spec")].filter((spec) => spec !== undefined);

/** Whether a map or list has more than MAX_ENTRIES entries. Counts in a loop, because Object.keys() is slow. */
function hasMany(map: Json | undefined): boolean {
  if (Array.isArray(map)) return map.length > MAX_ENTRIES;
  let count = 0;
  for (const _ in asObject(map)) {
    count += 1;
    if (count > MAX_ENTRIES) return true;
  }
  return false;
}

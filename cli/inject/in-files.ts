/** Finds the objects of the files that matter for a workload, without a search through all of them. Pure. */
import { POD_NAME_LABEL } from "../../model/workloads/stateful-set.ts";
import { asString, at, type JsonObject, stringMap } from "../../webhook/json.ts";
import type { KeyReference } from "../../webhook/pod/password-source.ts";
import { mountsClaim } from "../../webhook/workload/backup-jobs.ts";
import type { Source } from "./documents.ts";

/** Returns the objects of one namespace that are filed under a term: `KIND/NAME`, `pod KEY=VALUE`, `selects KEY=VALUE` or JOBS. */
export type InFiles = (term: string) => readonly JsonObject[];

/** The term of the Jobs and CronJobs that mount a PVC. */
export const JOBS = "jobs";

/** A Service may select any one pod of a StatefulSet, so the number in the pod's name does not count. */
export const termsOf = (labels: unknown): string[] =>
  Object.entries(stringMap(labels)).map(
    ([key, value]) => `${key}=${key === POD_NAME_LABEL ? value.replace(/-\d+$/, "") : value}`,
  );

export const podIn = (object: JsonObject): unknown => (object.kind === "Pod" ? object : at(object, "spec", "template"));

/** A Service is filed under the label of its selector that the fewest pods have. An object without a namespace is in each. */
export function indexObjects(files: readonly Source[]): (namespace: string) => InFiles {
  const objects = files.flatMap(({ items }) => items.map(({ object }) => object));
  const labelsOf = (object: JsonObject): string[] => termsOf(at(podIn(object), "metadata", "labels"));
  const uses = Map.groupBy(objects.flatMap(labelsOf), String);
  const entries = objects.flatMap((object) => {
    const selector = object.kind === "Service" ? termsOf(at(object, "spec", "selector")) : [];
    const [rarest] = selector.sort((a, b) => (uses.get(a)?.length ?? 0) - (uses.get(b)?.length ?? 0));
    const terms = [
      `${object.kind}/${at(object, "metadata", "name")}`,
      `selects ${rarest}`,
      ...((object.kind === "Job" || object.kind === "CronJob") && mountsClaim(object) ? [JOBS] : []),
      ...labelsOf(object).map((one) => `pod ${one}`),
    ];
    return terms.map((term) => ({ object, key: `${at(object, "metadata", "namespace") ?? ""} ${term}` }));
  });
  const index = Map.groupBy(entries, ({ key }) => key);
  return (namespace) => (term) => ["", namespace].flatMap((one) => index.get(`${one} ${term}`) ?? []).map(({ object }) => object);
}

export const objectOf = ({ kind, name }: KeyReference, objects: InFiles): JsonObject | undefined =>
  objects(`${kind}/${name}`).at(-1);

/** Returns undefined if the object or its key is missing. */
export function keyOf(reference: KeyReference, objects: InFiles): string | undefined {
  const object = objectOf(reference, objects);
  // A key without a value is stored as an empty text.
  const textIn = (part: string): string | undefined =>
    at(object, part, reference.key) === null ? "" : asString(at(object, part, reference.key));
  const stored = textIn("data");
  if (reference.kind === "ConfigMap") return stored;
  return textIn("stringData") ?? (stored === undefined ? undefined : Buffer.from(stored, "base64").toString("utf8"));
}

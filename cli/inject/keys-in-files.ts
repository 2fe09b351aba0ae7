/** Reads Secrets and ConfigMaps from manifests, as the API server would store them. Pure. */
import { asString, at, type JsonObject } from "../../webhook/json.ts";
import type { KeyReference } from "../../webhook/pod/password-source.ts";

export const objectOf = ({ kind, name }: KeyReference, objects: readonly JsonObject[]): JsonObject | undefined =>
  objects.findLast((object) => object.kind === kind && at(object, "metadata", "name") === name);

/** Returns undefined if the object or its key is missing. */
export function keyOf(reference: KeyReference, objects: readonly JsonObject[]): string | undefined {
  const object = objectOf(reference, objects);
  // A key without a value is stored as an empty text.
  const textIn = (part: string): string | undefined =>
    at(object, part, reference.key) === null ? "" : asString(at(object, part, reference.key));
  const stored = textIn("data");
  if (reference.kind === "ConfigMap") return stored;
  return textIn("stringData") ?? (stored === undefined ? undefined : Buffer.from(stored, "base64").toString("utf8"));
}

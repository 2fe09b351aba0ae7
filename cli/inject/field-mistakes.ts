/** Finds the fields whose type Kubernetes refuses, such as a number as an annotation. So the webhook never sees one. Pure. */
import FIELD_TYPES from "../../kube/field-types.json" with { type: "json" };
import { asArray, asObject, asString, at, type Json } from "../../webhook/json.ts";

export type Mistake = readonly [path: readonly string[], cause: string];

const SCALARS = new Map<string, readonly [fits: (value: Json) => boolean, advice: string]>([
  ["string", [(value) => typeof value === "string", "write text in quotes"]],
  ["number", [Number.isInteger, "write a whole number without quotes"]],
  ["boolean", [(value) => typeof value === "boolean", "write true or false without quotes"]],
  ["IntOrString", [(value) => typeof value === "string" || Number.isInteger(value), "write a whole number or text"]],
  ["Quantity", [(value) => typeof value === "string" || typeof value === "number", "write an amount, such as 500m or 1Gi"]],
]);

/**
 * Skips unknown fields, which a newer Kubernetes may have.
 * @param type one of field-types.json. `[]` before it means a list, and `{}` a mapping with any keys
 */
export function fieldMistakes(value: Json | undefined, type: string | undefined, path: readonly string[] = []): Mistake[] {
  if (value === undefined || value === null || type === undefined) return [];
  const shown = typeof value === "object" ? `a ${asArray(value) ? "list" : "mapping"}` : JSON.stringify(value).slice(0, 60);
  const mistake = (advice: string): Mistake[] => [[path, `${path.join(".")} is ${shown}, which Kubernetes refuses: ${advice}`]];
  const [fits, advice = ""] = SCALARS.get(type) ?? [];
  if (fits !== undefined) return fits(value) ? [] : mistake(advice);
  const entries = type.startsWith("[]") ? asArray(value) : asObject(value);
  if (entries === undefined) return mistake(`write a ${type.startsWith("[]") ? "list" : "mapping"}`);
  const typeOf = (key: string): string | undefined => (/^\w/.test(type) ? asString(at(FIELD_TYPES, type, key)) : type.slice(2));
  return Object.entries(entries).flatMap(([key, one]) => fieldMistakes(one, typeOf(key), [...path, key]));
}

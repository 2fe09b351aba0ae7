/**
 * Removes the parts of a watched object that redis-ha does not use. A tenant decides how large an object is, and
 * redis-ha keeps the objects of all tenants in memory.
 */
import { PREFIX } from "../model/names.ts";
import type { KubeObject } from "./types.ts";

/** The most characters to keep of an object's annotations. All annotations of redis-ha together are shorter. */
const MOST_CHARACTERS = 32_768;

/** The longest text to keep outside of the annotations. What redis-ha writes or reads there is shorter. */
const LONGEST_TEXT = 4096;
/** The most JSON values to keep of an object. Its status is counted separately. Usual objects have a few hundred. */
const MOST_VALUES = 10_000;

/**
 * Trims in place: drops foreign annotations and (by default) managed fields, and empties oversized texts, lists and
 * maps. An emptied selector of a user's PodDisruptionBudget or NetworkPolicy matches every pod. That is safe: redis-ha
 * then adds no budget, and opens no ports that the policy closes.
 */
export function trim(object: KubeObject, { keepManagedFields }: { readonly keepManagedFields: boolean }): void {
  const { metadata } = object;
  if (!keepManagedFields) delete metadata?.managedFields;
  const annotations = metadata?.annotations;
  delete metadata?.annotations;
  shorten(object);
  if (metadata === undefined || annotations === undefined) return;
  let remaining = MOST_CHARACTERS;
  metadata.annotations = Object.fromEntries(
    Object.entries(annotations).filter(([key, text]) => {
      if (!key.startsWith(PREFIX) || key.length + text.length > remaining) return false;
      remaining -= key.length + text.length;
      return true;
    }),
  );
}

function shorten(object: object): void {
  let remaining = MOST_VALUES;
  const walk = (parent: Record<string, unknown>): void => {
    for (const [key, value] of Object.entries(parent)) {
      if (typeof value === "string" && value.length > LONGEST_TEXT) parent[key] = "";
      if (typeof value !== "object" || value === null) continue;
      // Count the status separately, because it shows whether a pod has ended. Otherwise a pod with many labels could
      // use up MOST_VALUES, and its status would be emptied.
      if (parent === object && key === "status") remaining = MOST_VALUES;
      const size = Object.keys(value).length;
      if (size > remaining) parent[key] = Array.isArray(value) ? [] : {};
      else {
        remaining -= size;
        walk(value as Record<string, unknown>);
      }
    }
  };
  walk(object as Record<string, unknown>);
}

/**
 * Removes the parts of a watched object that redis-ha does not use. A tenant decides how large an object is, and
 * redis-ha keeps the objects of all tenants in memory.
 */

import { PREFIX } from "../../model/names.ts";
import { AMBIENT_ANNOTATION } from "../../model/workloads/mesh.ts";
import type { KubeObject } from "../types.ts";

/** Longer strings are emptied, except in annotations. The strings that redis-ha uses are all shorter. */
const MAX_TEXT_LENGTH = 4096;
/**
 * The maximum number of JSON values that an object keeps. The object's status is counted separately. A typical object
 * has a few hundred values.
 */
const MAX_VALUES = 10_000;

/**
 * Drops the annotations of other programs and, optionally, `managedFields` from `object`. Empties oversized values.
 * This may empty a huge selector in our copy of a user's PodDisruptionBudget or NetworkPolicy. That errs on the safe
 * side: the copy matches every pod, so redis-ha adds no budget and opens no ports that the policy closes.
 */
export function trim(object: KubeObject, { keepManagedFields }: { readonly keepManagedFields: boolean }): void {
  const { metadata } = object;
  if (!keepManagedFields) delete metadata?.managedFields;
  const annotations = metadata?.annotations;
  delete metadata?.annotations;
  shorten(object);
  if (metadata === undefined || annotations === undefined) return;
  // They have a group's state, so none may be dropped. The API server allows 256 KiB for all of them.
  metadata.annotations = Object.fromEntries(
    Object.entries(annotations).filter(([key]) => key.startsWith(PREFIX) || key === AMBIENT_ANNOTATION),
  );
}

function shorten(object: object): void {
  let remaining = MAX_VALUES;
  const walk = (parent: Record<string, unknown>): void => {
    for (const [key, value] of Object.entries(parent)) {
      if (typeof value === "string" && value.length > MAX_TEXT_LENGTH) parent[key] = "";
      if (typeof value !== "object" || value === null) continue;
      // Give the status its own limit. Otherwise a pod with many labels could use up MAX_VALUES and lose its status.
      // redis-ha needs the status to see whether the pod has ended.
      if (parent === object && key === "status") remaining = MAX_VALUES;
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

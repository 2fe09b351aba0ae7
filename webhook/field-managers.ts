/** Keeps kubectl from managing fields that the webhook overrides. Pure. */

import { asString, at, objects } from "./json.ts";
import type { Operation } from "./pod/patch.ts";

/**
 * Returns the operations that take the overridden fields of the spec from a client-side kubectl. As their manager, it
 * would make a later server-side apply of the same manifest fail with a conflict.
 * @param overrides the webhook's changes of `object`
 */
export function disownOverridden(object: unknown, overrides: readonly Operation[]): Operation[] {
  const fields = new Set(overrides.flatMap(({ path }) => /^\/spec\/(\w+)$/.exec(path)?.[1] ?? []));
  return objects(at(object, "metadata", "managedFields"))
    .filter(({ object: entry }) => at(entry, "operation") === "Update" && asString(at(entry, "manager"))?.startsWith("kubectl"))
    .flatMap(({ object: entry, index }) =>
      [...fields]
        .filter((name) => at(entry, "fieldsV1", "f:spec", `f:${name}`) !== undefined)
        .map((name): Operation => ({ op: "remove", path: `/metadata/managedFields/${index}/fieldsV1/f:spec/f:${name}` })),
    );
}

/** Inserts the init containers of redis-ha before those of the user. */
import { INJECTED } from "../../model/names.ts";
import { at, covers, field, type JsonObject, named } from "../json.ts";
import { bootContainer } from "./boot-container.ts";
import type { Patch } from "./patch.ts";
import { sentinelSidecar } from "./sentinel-container.ts";
import type { PodView } from "./view.ts";

/**
 * The boot container goes first: it needs no network, and the user's init containers may take long. The sentinel is
 * second, so that it already watches while the user's init containers run. It retries until a service mesh lets it
 * connect.
 */
export function injectInitContainers(view: PodView, patch: Patch): void {
  const path = ["spec", "initContainers"];
  const list = at(view.pod, "spec", "initContainers");
  let next = 0;
  /** the number of inserted containers, by which the indexes of the existing containers have grown */
  let inserted = 0;
  for (const container of [bootContainer(view), ...(view.sidecar ? [sentinelSidecar(view)] : [])]) {
    const found = named(list, String(field(container, "name")));
    if (found === undefined) {
      patch.insert(path, list, next, container);
      inserted += 1;
      next += 1;
    } else {
      const index = found.index + inserted;
      if (view.fresh && !covers(found.object, container)) patch.replace([...path, index], container);
      next = index + 1;
    }
  }
  if (!view.sidecar && view.fresh) removeStaleSentinel(view, patch, inserted);
}

/**
 * Removes a sentinel that was copied with its template, if the pod now has `sentinel: none` or the role sentinel.
 * Otherwise the group would have an additional voter.
 */
function removeStaleSentinel(view: PodView, patch: Patch, inserted: number): void {
  const stale: { readonly index: number; readonly object: JsonObject } | undefined = named(
    at(view.pod, "spec", "initContainers"),
    INJECTED.sentinelContainer,
  );
  if (stale !== undefined) patch.remove(["spec", "initContainers", stale.index + inserted]);
}

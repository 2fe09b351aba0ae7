/**
 * Makes room for the injected containers in the pod-level resources (`spec.resources`). The API server refuses a pod
 * whose containers together request more than the pod does.
 */

import { thousandths } from "../../model/settings/quantity.ts";
import { MIB } from "../../model/text/amounts.ts";
import { at, field, type JsonObject } from "../json.ts";
import type { Patch } from "./patch.ts";

type Resource = "cpu" | "memory";

/**
 * Raises the pod's requests and limits as far as the injected containers make it necessary. A pod with enough room
 * stays as it is, and equal requests and limits stay equal.
 * @param own the containers of the user
 * @param all the same with the injected containers
 */
export function makeRoom(pod: JsonObject, own: Containers, all: Containers, patch: Patch, warnings: string[]): void {
  for (const resource of ["cpu", "memory"] as const) {
    const given = (kind: string): number => thousandths(at(pod, "spec", "resources", kind, resource));
    const set = (kind: string, amount: number): void =>
      patch.set(["spec", "resources", kind], at(pod, "spec", "resources", kind), resource, quantity(resource, amount));
    const [before, needed] = [requestOf(own, resource), requestOf(all, resource)];
    // A pod that is invalid without redis-ha stays so, and the API server says why.
    if (before > given("requests") || before > given("limits")) continue;
    const tooSmall = ["requests", "limits"].filter((kind) => given(kind) < needed);
    for (const kind of tooSmall) set(kind, needed);
    if (tooSmall.length > 0)
      warnings.push(`spec.resources: ${resource} is raised to ${quantity(resource, needed)} for the containers of redis-ha`);
    // A missing request defaults to the limit only while no container has a request. It would shrink to ours.
    if (before === 0 && needed > 0 && Number.isNaN(given("requests")) && given("limits") > 0)
      set("requests", Math.max(given("limits"), needed));
  }
}

export interface Containers {
  readonly init: readonly JsonObject[];
  readonly main: readonly JsonObject[];
}

/** What the containers request together, in thousandths. Sidecars keep running; other init containers run one by one. */
function requestOf({ init, main }: Containers, resource: Resource): number {
  const of = (container: JsonObject): number =>
    thousandths(at(container, "resources", "requests", resource) ?? at(container, "resources", "limits", resource)) || 0;
  let [sidecars, peak] = [0, 0];
  for (const container of init) {
    peak = Math.max(peak, sidecars + of(container));
    if (field(container, "restartPolicy") === "Always") sidecars += of(container);
  }
  return Math.max(
    peak,
    main.reduce((sum, container) => sum + of(container), sidecars),
  );
}

function quantity(resource: Resource, amount: number): string {
  if (resource === "cpu") return `${Math.ceil(amount)}m`;
  const bytes = Math.ceil(amount / 1000);
  return bytes % MIB === 0 ? `${bytes / MIB}Mi` : String(bytes);
}

/** A Deployment's fact outlasts the round that writes to it, so a policy must remember what it has planned. */
import type { GrowAction, PlannedWrites, RenewDeadlineAction } from "../../../model/workloads/workloads.ts";

/**
 * Keeps those of the wanted writes that are not planned yet for this version of their Deployment, or were planned `againMs` ago.
 * `planned` is for the next round.
 */
export function oncePerVersion<Write extends GrowAction | RenewDeadlineAction>(
  wanted: readonly Write[],
  before: PlannedWrites | undefined,
  { at, againMs }: { readonly at: number; readonly againMs: number },
): { readonly actions: Write[]; readonly planned: PlannedWrites } {
  const planned = new Map([...(before ?? [])].filter(([, write]) => at - write.at < againMs));
  const actions = wanted.filter(({ deployment: { name, resourceVersion } }) => {
    const last = planned.get(name);
    return last === undefined || last.resourceVersion !== resourceVersion;
  });
  for (const { deployment } of actions) planned.set(deployment.name, { resourceVersion: deployment.resourceVersion, at });
  return { actions, planned };
}

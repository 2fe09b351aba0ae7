/** Writes what the workload rules have decided as a JSON patch. */
import { ADOPTED, AUTH_BEFORE } from "../../model/names.ts";
import { type Operation, Patch } from "../pod/patch.ts";
import type { CopiedSettings } from "./copied-settings.ts";
import type { RollOutPlan } from "./roll-out.ts";
import type { WorkloadFacts } from "./workload-reader.ts";

const TEMPLATE_ANNOTATIONS = ["spec", "template", "metadata", "annotations"];

/** `Patch.set` takes the map that exists at its path, and creates a missing one. */
const mapIf = (exists: boolean): object | undefined => (exists ? {} : undefined);

/** The new values of the annotations in which the webhook remembers something. undefined removes one. */
interface Remembered {
  readonly record: string | undefined;
  readonly authBefore: string | undefined;
}

export function workloadPatch(
  workload: WorkloadFacts,
  { copied, removed }: CopiedSettings,
  plan: RollOutPlan,
  { record, authBefore }: Remembered,
): readonly Operation[] {
  const { has, template } = workload;
  const patch = new Patch();
  if (!has.templateMetadata && Object.keys(copied).length > 0) patch.set(["spec", "template"], {}, "metadata", {});
  for (const [key, value] of Object.entries(copied))
    if (template.annotations[key] !== value) patch.set(TEMPLATE_ANNOTATIONS, mapIf(has.templateAnnotations), key, value);

  patch.operations.push(...rollOutPatch(workload, plan));

  const remember = (key: string, present: string | undefined, next: string | undefined): void => {
    if (next === undefined && present !== undefined) patch.remove(["metadata", "annotations", key]);
    if (next !== undefined && next !== present && has.metadata)
      patch.set(["metadata", "annotations"], mapIf(has.annotations), key, next);
  };
  remember(ADOPTED, workload.recordText, record);
  remember(AUTH_BEFORE, workload.authBefore, authBefore);
  for (const key of removed) patch.remove([...TEMPLATE_ANNOTATIONS, key]);
  return patch.operations;
}

export function rollOutPatch(workload: WorkloadFacts, { replicas, strategy }: RollOutPlan): readonly Operation[] {
  const patch = new Patch();
  if (strategy !== undefined && workload.kind === "StatefulSet") patch.set(["spec"], {}, "updateStrategy", strategy);
  // An apply of a manifest with OnDelete leaves the `rollingUpdate` of an earlier override. A Deployment's is removed by the apply.
  if (strategy === undefined && workload.hasStrayRollingUpdate) patch.remove(["spec", "updateStrategy", "rollingUpdate"]);
  if (replicas !== workload.replicas) patch.set(["spec"], {}, "replicas", replicas);
  if (strategy !== undefined && workload.kind === "Deployment") patch.set(["spec"], {}, "strategy", strategy);
  return patch.operations;
}

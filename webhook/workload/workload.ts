/**
 * Admits a Deployment or StatefulSet. These are the steps, each in its own file:
 *
 * 1. Read the old and the new workload (workload-reader.ts).
 * 2. Derive the settings of a plain Redis that is adopted (adoption.ts).
 * 3. Copy the workload's settings into its pod template (copied-settings.ts).
 * 4. Compare old and new, and name the transition (transition.ts).
 * 5. Choose the number of pods and the strategy (roll-out.ts).
 * 6. Refuse what would lose data (own-failover.ts, and the table in checks.ts), or write the patch (workload-patch.ts).
 *
 * It also checks the pods that the workload would create, so that kubectl shows their errors at once.
 */
import { type InjectContext, type InjectResult, injectPod, skip } from "../pod/pod.ts";
import { type Adoption, NO_ADOPTION, planAdoption } from "./adoption.ts";
import { recordText } from "./adoption-record.ts";
import { howToFollow, whatWillHappen } from "./adoption-summary.ts";
import { type Findings, NO_FINDINGS, type PlannedChange, runChecks } from "./checks.ts";
import { copySettings, removalWarnings } from "./copied-settings.ts";
import { ownFailoverRefusal } from "./own-failover.ts";
import { nextAuthBefore } from "./password-steps.ts";
import { planRollOut, type RollOutPlan } from "./roll-out.ts";
import { describeChange, runsPlain, type WorkloadChange } from "./transition.ts";
import { rollOutPatch, workloadPatch } from "./workload-patch.ts";
import { readStoredWorkload, readWorkload, type WorkloadFacts } from "./workload-reader.ts";

export interface WorkloadContext extends InjectContext {
  /** the object before an UPDATE */
  readonly oldObject?: unknown;
}

const HAS_OLD_ERRORS = "redis-ha: this object had errors before this change, and still has them. Its new pods will be refused";

export function injectWorkload(value: unknown, context: WorkloadContext): InjectResult {
  const workload = readWorkload(value);
  const old = readStoredWorkload(context.oldObject);
  if (!workload.optsIn) return admitWithoutAnnotations(old, workload, context);
  // An update of an object that is being deleted usually removes a finalizer, so a refusal would block the deletion.
  if (workload.isBeingDeleted) return skip("being-deleted");

  const adoption = planAdoption(old, workload, context);
  const settings = copySettings(old, workload, adoption.settings);
  const change = describeChange(old, workload, settings.template, context.pool);
  const plan = planRollOut(change, adoption);
  const { auditAnnotations, ...pod } = injectPod(change.template.json, context);

  // This refusal stands alone, because the advice of the others would lead further into the adoption.
  const refusal = ownFailoverRefusal(change);
  if (refusal !== undefined) return { operations: [], warnings: [], errors: [refusal], auditAnnotations };

  const planned: PlannedChange = { change, adoption, plan, settings, pod, context };
  const ofObject = runChecks(planned, ({ about }) => about === "object");
  const ofChange = runChecks(planned, ({ about }) => about === "change");
  const errors = [...ofObject.errors, ...ofChange.errors];
  const stored = ofObject.errors.length + ofObject.warnings.length > 0 ? checkStored(old, context) : NO_FINDINGS;
  // Errors that the object already had do not prevent an update, such as scaling. Kubernetes' own validation does the same.
  // A refusal changes nothing, so it has only the warnings that may explain it, such as a mistyped annotation.
  if (errors.some((error) => !stored.errors.includes(error)))
    return { operations: [], warnings: change.template.settingWarnings, errors, auditAnnotations };

  const isAdoption = change.transition === "adopt" && adoption.pods !== undefined;
  const warnings = [
    ...(isAdoption ? whatWillHappen(change, adoption, plan, context.config.forbidden) : plan.corrections),
    ...ofChange.warnings,
    ...ofObject.warnings.filter((warning) => !stored.warnings.includes(warning)),
    ...(errors.length > 0 ? [HAS_OLD_ERRORS] : []),
    ...(isAdoption ? howToFollow(change, adoption, plan, context.namespace) : []),
  ];
  // The API server itself refuses a workload without a pod template.
  if (!workload.has.template) return { operations: [], warnings, errors: [], auditAnnotations };

  const remembered = { record: nextRecord(change, adoption, plan), authBefore: nextAuthBefore(change) };
  const operations = workloadPatch(workload, settings, plan, remembered);
  return { operations, warnings: [...warnings, ...removalWarnings(settings)], errors: [], auditAnnotations };
}

/** A workload without annotations matters only if it had some: `rollout undo` or `kubectl replace` can end a group. */
function admitWithoutAnnotations(old: WorkloadFacts | undefined, workload: WorkloadFacts, context: InjectContext): InjectResult {
  if (old === undefined || !old.template.optsIn) return skip("not-annotated");
  const change = describeChange(old, workload, workload.template, context.pool);
  const plan = planRollOut(change, NO_ADOPTION);
  const planned: PlannedChange = { change, adoption: NO_ADOPTION, plan, settings: NO_FINDINGS, pod: NO_FINDINGS, context };
  const { errors, warnings } = runChecks(planned, ({ withoutAnnotations }) => withoutAnnotations === true);
  if (errors.length > 0) return { ...skip("not-annotated"), errors };
  if (plan.strategy === undefined && !workload.hasStrayRollingUpdate) return { ...skip("not-annotated"), warnings };
  return {
    operations: rollOutPatch(workload, plan),
    warnings: [...plan.corrections, ...plan.warnings, ...warnings],
    errors: [],
    auditAnnotations: {},
  };
}

/**
 * What the stored workload would be told if it were created now. Its user has seen those warnings, so they do not return at
 * each apply. A plain Redis has been told nothing.
 */
function checkStored(old: WorkloadFacts | undefined, context: InjectContext): Findings {
  if (old === undefined || runsPlain(old)) return NO_FINDINGS;
  const settings = copySettings(undefined, old, old.record.settings);
  const change = describeChange(undefined, old, settings.template, context.pool);
  const plan = planRollOut(change, NO_ADOPTION);
  const pod = injectPod(change.template.json, context);
  const planned: PlannedChange = { change, adoption: NO_ADOPTION, plan, settings, pod, context };
  const { errors, warnings } = runChecks(planned, ({ about }) => about === "object");
  return { errors, warnings: old.template.isInGroup ? warnings : [] };
}

/**
 * The new value of the annotation `redis-ha.io/adopted`. After a roll-out its number of pods and its growth no longer
 * count. They are removed only with the next change of the pods, because a GitOps tool would report the removal as drift.
 */
function nextRecord({ old, changesTemplate }: WorkloadChange, adoption: Adoption, { growth }: RollOutPlan): string | undefined {
  const text = recordText(adoption, growth);
  const saysTheSame = old !== undefined && text === recordText(old.record);
  return saysTheSame && !changesTemplate ? old.recordText : text;
}

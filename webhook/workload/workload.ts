/**
 * Admits a Deployment or StatefulSet. These are the steps, each in its own file:
 *
 * 1. Read the old and the new workload (workload-reader.ts).
 * 2. Derive the settings of a plain Redis that is adopted (adoption.ts).
 * 3. Copy the workload's settings into its pod template (copied-settings.ts).
 * 4. Compare old and new, and name the transition (transition.ts).
 * 5. Choose the number of pods and the strategy (roll-out.ts).
 * 6. Refuse what would lose data (own-failover.ts, running.ts, leaving.ts), or write the patch (workload-patch.ts).
 *
 * It also checks the pods that the workload would create, so that kubectl shows their errors at once.
 */
import { LABEL } from "../../model/names.ts";
import { type InjectContext, type InjectResult, injectPod, skip } from "../pod/pod.ts";
import { serverIn } from "../pod/template-reader.ts";
import { type Adoption, NO_ADOPTION, planAdoption } from "./adoption.ts";
import { recordText } from "./adoption-record.ts";
import { sharedFolderRefusal } from "./adoption-refusal.ts";
import { howToFollow, whatWillHappen } from "./adoption-summary.ts";
import { checkClaimPerPod } from "./claim-per-pod.ts";
import { copySettings, removalWarnings } from "./copied-settings.ts";
import { checkImages } from "./image-change.ts";
import { checkLeaving, leavingWarnings } from "./leaving.ts";
import { ownFailoverRefusal } from "./own-failover.ts";
import { checkRelease } from "./release-tag.ts";
import { planRollOut, type RollOutPlan } from "./roll-out.ts";
import { checkRunning } from "./running.ts";
import { describeChange, runsPlain, type WorkloadChange } from "./transition.ts";
import { rollOutPatch, workloadPatch } from "./workload-patch.ts";
import { readStoredWorkload, readWorkload, type WorkloadFacts } from "./workload-reader.ts";
import { changeWarnings, standingWarnings } from "./workload-warnings.ts";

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

  const errors = [
    ...checkSelector(workload),
    ...pod.errors,
    ...releaseErrors(change, context),
    // The refusal of an adoption covers a shared folder too, and has the commands.
    ...(adoption.errors.length > 0 ? adoption.errors : volumeErrors(change, plan, context)),
    ...settings.errors,
    ...checkRunning(change),
    ...checkLeaving(change, plan),
  ];
  const standing = [...settings.warnings, ...pod.warnings, ...standingWarnings(change, plan.target)];
  const stored = errors.length + standing.length > 0 ? checkStored(old, context) : NOTHING_STORED;
  // Errors that the object already had do not prevent an update, such as scaling. Kubernetes' own validation does the same.
  // A refusal changes nothing, so it has only the warnings that may explain it, such as a mistyped annotation.
  if (errors.some((error) => !stored.errors.includes(error)))
    return { operations: [], warnings: change.template.settingWarnings, errors, auditAnnotations };

  const isAdoption = change.transition === "adopt" && adoption.pods !== undefined;
  const warnings = [
    ...(isAdoption ? [whatWillHappen(change, adoption, plan)] : plan.corrections),
    ...adoption.warnings,
    ...plan.warnings,
    ...changeWarnings(change, plan.target),
    ...leavingWarnings(change),
    ...checkImages(old?.template, change.template),
    ...standing.filter((warning) => !stored.warnings.includes(warning)),
    ...(errors.length > 0 ? [HAS_OLD_ERRORS] : []),
    ...(isAdoption ? [howToFollow(change, adoption, plan, context.namespace)] : []),
  ];
  // The API server itself refuses a workload without a pod template.
  if (!workload.has.template) return { operations: [], warnings, errors: [], auditAnnotations };

  const operations = workloadPatch(workload, settings, plan, nextRecord(change, adoption, plan));
  return { operations, warnings: [...warnings, ...removalWarnings(settings)], errors: [], auditAnnotations };
}

/** A workload without annotations matters only if it had some: `rollout undo` or `kubectl replace` can end a group. */
function admitWithoutAnnotations(old: WorkloadFacts | undefined, workload: WorkloadFacts, context: InjectContext): InjectResult {
  if (old === undefined || !old.template.optsIn) return skip("not-annotated");
  const change = describeChange(old, workload, workload.template, context.pool);
  const plan = planRollOut(change, NO_ADOPTION);
  const errors = [...checkRunning(change), ...checkLeaving(change, plan)];
  if (errors.length > 0) return { ...skip("not-annotated"), errors };
  const warnings = leavingWarnings(change);
  if (plan.strategy === undefined) return { ...skip("not-annotated"), warnings };
  return {
    operations: rollOutPatch(workload, plan),
    warnings: [...plan.corrections, ...plan.warnings, ...warnings],
    errors: [],
    auditAnnotations: {},
  };
}

/** An adoption also needs a supported version in the plain pod, which takes part in the hand-over. */
function releaseErrors(
  { transition, old, workload, template, settings, isInGroup }: WorkloadChange,
  context: InjectContext,
): string[] {
  const isCopied = transition === "adopt" && (settings.adoption ?? "copy") === "copy";
  const running = isCopied && old !== undefined ? serverIn(old.template, settings) : undefined;
  const ofRunning = running === undefined ? [] : checkRelease(running, workload, context.namespace, true);
  const server = isInGroup ? serverIn(template) : undefined;
  if (ofRunning.length > 0 || server === undefined) return ofRunning;
  return checkRelease(server, workload, context.namespace, transition === "adopt");
}

/** Refuses several pods on one claim, unless each gets its own instead. */
function volumeErrors(change: WorkloadChange, plan: RollOutPlan, { namespace }: InjectContext): readonly string[] {
  const ofAnnotation = checkClaimPerPod(change);
  if (ofAnnotation.length > 0) return ofAnnotation;
  const { storage, pool, hasOrdinalClaims } = change;
  const namesClaim = storage.shared.some(({ source }) => source === "persistentVolumeClaim");
  const sharesClaim = namesClaim && pool === undefined && !hasOrdinalClaims;
  return sharesClaim && plan.target > 1 ? [sharedFolderRefusal(change, namespace)] : plan.errors;
}

type Findings = Pick<InjectResult, "errors" | "warnings">;
const NOTHING_STORED: Findings = { errors: [], warnings: [] };

/**
 * What the stored workload would be told if it were created now. Its user has seen those warnings, so they do not return at
 * each apply. A plain Redis has been told nothing.
 */
function checkStored(old: WorkloadFacts | undefined, context: InjectContext): Findings {
  if (old === undefined || runsPlain(old)) return NOTHING_STORED;
  const settings = copySettings(undefined, old, old.record.settings);
  const change = describeChange(undefined, old, settings.template, context.pool);
  const plan = planRollOut(change, NO_ADOPTION);
  const pod = injectPod(change.template.json, context);
  return {
    errors: [...checkSelector(old), ...pod.errors, ...releaseErrors(change, context), ...volumeErrors(change, plan, context)],
    warnings: old.template.isInGroup ? [...settings.warnings, ...pod.warnings, ...standingWarnings(change, plan.target)] : [],
  };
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

/**
 * Refuses a selector that uses the instance label or the role label, because redis-ha changes these labels on pods. The
 * pods would stop matching the selector, and the controller would create new pods for ever.
 */
function checkSelector({ selectorKeys }: WorkloadFacts): string[] {
  return [LABEL.role, LABEL.instance]
    .filter((key) => selectorKeys.includes(key))
    .map(
      (key) =>
        `spec.selector: ${key} is not allowed here, because redis-ha changes this label on running pods; use a label of your own`,
    );
}

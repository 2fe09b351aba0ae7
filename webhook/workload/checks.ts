/** The table of all that the webhook refuses in a workload, or warns of. `kubectl` prints the messages in its order. Pure. */
import { ANNOTATION, LABEL } from "../../model/names.ts";
import { optionsOf } from "../pod/configuration.ts";
import type { InjectContext, InjectResult } from "../pod/pod.ts";
import { runsServer } from "../pod/server-container.ts";
import { serverIn } from "../pod/template-reader.ts";
import { unfitSettings } from "../pod/unfit-settings.ts";
import type { Adoption } from "./adoption.ts";
import { sharedFolderRefusal } from "./adoption-refusal.ts";
import { backupJobErrors, backupJobWarnings } from "./backup-jobs.ts";
import { checkClaimPerPod } from "./claim-per-pod.ts";
import type { CopiedSettings } from "./copied-settings.ts";
import { checkImages } from "./image-change.ts";
import { checkLeaving } from "./leaving.ts";
import { oneNodeWarnings } from "./one-node.ts";
import { checkPasswordStep, passwordStepWarnings } from "./password-steps.ts";
import { probeLoginWarnings } from "./probe-login.ts";
import { checkRelease } from "./release-tag.ts";
import type { RollOutPlan } from "./roll-out.ts";
import { checkRunning } from "./running.ts";
import type { Transition, WorkloadChange } from "./transition.ts";
import type { WorkloadFacts } from "./workload-reader.ts";
import { changeWarnings, standingWarnings } from "./workload-warnings.ts";

export type Findings = Pick<InjectResult, "errors" | "warnings">;
export const NO_FINDINGS: Findings = { errors: [], warnings: [] };

/** A change, and what the webhook has planned for it. */
export interface PlannedChange {
  readonly change: WorkloadChange;
  readonly adoption: Adoption;
  readonly plan: RollOutPlan;
  readonly settings: Pick<CopiedSettings, "errors" | "warnings">;
  /** what a pod of the new template would be told */
  readonly pod: Findings;
  readonly context: InjectContext;
}

interface WorkloadCheck {
  readonly on: readonly Transition[];
  /**
   * - "object": the result follows from the new workload alone. If the stored one has the same result, an error does not
   *   prevent the update, and a warning is not repeated.
   * - "change": the result is about this request, and always counts.
   */
  readonly about: "object" | "change";
  /** it also applies if the request removes all annotations of redis-ha, as `rollout undo` or `kubectl replace` can */
  readonly withoutAnnotations?: true;
  readonly errors?: (planned: PlannedChange) => readonly string[];
  readonly warnings?: (planned: PlannedChange) => readonly string[];
}

const UPDATES: readonly Transition[] = ["adopt", "continue", "update", "leave"];
const ALL: readonly Transition[] = ["create", ...UPDATES];

const CHECKS: readonly WorkloadCheck[] = [
  { on: ALL, about: "object", errors: ({ change }) => checkSelector(change.workload) },
  { on: ALL, about: "object", errors: ({ change }) => checkServer(change) },
  { on: ALL, about: "object", errors: ({ pod }) => pod.errors },
  { on: ALL, about: "object", errors: ({ change, context }) => releaseErrors(change, context) },
  { on: ALL, about: "object", errors: ({ change }) => checkOptions(change) },
  { on: ALL, about: "object", errors: volumeErrors },
  { on: UPDATES, about: "change", errors: ({ adoption }) => adoption.errors },
  { on: UPDATES, about: "change", errors: ({ change, plan, context }) => backupJobErrors(change, plan.target, context) },
  { on: UPDATES, about: "change", errors: ({ settings }) => settings.errors },
  {
    on: UPDATES,
    about: "change",
    withoutAnnotations: true,
    errors: ({ change, context }) => checkRunning(change, context.namespace),
  },
  { on: UPDATES, about: "change", errors: ({ change, context }) => checkPasswordStep(change, context.namespace) },
  {
    on: ["leave"],
    about: "change",
    withoutAnnotations: true,
    errors: ({ change, plan, context }) => checkLeaving(change, plan, context.namespace),
  },

  { on: UPDATES, about: "change", warnings: ({ adoption }) => adoption.warnings },
  { on: ALL, about: "change", warnings: ({ change }) => passwordStepWarnings(change) },
  { on: ALL, about: "change", warnings: ({ plan }) => plan.warnings },
  { on: ALL, about: "change", warnings: ({ change, plan, context }) => backupJobWarnings(change, plan.target, context) },
  { on: ALL, about: "change", warnings: ({ change, plan }) => changeWarnings(change, plan.target) },
  { on: ["leave"], about: "change", withoutAnnotations: true, warnings: ({ change }) => probeLoginWarnings(change) },
  { on: UPDATES, about: "change", warnings: ({ change }) => checkImages(change.old?.template, change.template) },
  { on: ALL, about: "object", warnings: ({ settings }) => settings.warnings },
  { on: ALL, about: "object", warnings: ({ pod }) => pod.warnings },
  { on: ALL, about: "object", warnings: ({ change, plan }) => standingWarnings(change, plan.target) },
  { on: ALL, about: "object", warnings: ({ change, plan }) => oneNodeWarnings(change, plan.target) },
];

/** Runs the checks that apply to the transition, and that `isWanted` selects. */
export function runChecks(planned: PlannedChange, isWanted: (check: WorkloadCheck) => boolean): Findings {
  const checks = CHECKS.filter((check) => check.on.includes(planned.change.transition) && isWanted(check));
  return {
    errors: checks.flatMap(({ errors }) => errors?.(planned) ?? []),
    warnings: checks.flatMap(({ warnings }) => warnings?.(planned) ?? []),
  };
}

function checkOptions({ template, settings, isInGroup, transition }: WorkloadChange): string[] {
  const server = isInGroup && settings.role !== "sentinel" ? serverIn(template) : undefined;
  const unfit = server === undefined ? [] : unfitSettings(server, settings, optionsOf(server.container));
  // An adoption has its own refusal for TLS, with commands.
  return unfit.filter(({ name }) => name !== "tls-port" || transition !== "adopt").map(({ text }) => text);
}

/** Another program would not start in a member, and its Service would lead to the group's master. */
function checkServer({ isInGroup, template, settings }: WorkloadChange): string[] {
  const container = isInGroup && settings.container === undefined ? serverIn(template)?.container : undefined;
  if (container === undefined || runsServer(container) !== false) return [];
  return [
    `container "${String(container.name)}" does not seem to run Redis or Valkey, so it cannot join a group. Annotate only the workload of your Redis. If it does run one, name it in ${ANNOTATION.container}`,
  ];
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
function volumeErrors({ change, adoption, plan, context: { namespace } }: PlannedChange): readonly string[] {
  // The refusal of an adoption covers a shared folder too, and has the commands.
  if (adoption.errors.length > 0) return [];
  const ofAnnotation = checkClaimPerPod(change);
  if (ofAnnotation.length > 0) return ofAnnotation;
  const { storage, pool, hasOrdinalClaims } = change;
  const namesClaim = storage.shared.some(({ source }) => source === "persistentVolumeClaim");
  const sharesClaim = namesClaim && pool === undefined && !hasOrdinalClaims;
  return sharesClaim && plan.target > 1 ? [sharedFolderRefusal(change, namespace)] : plan.errors;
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

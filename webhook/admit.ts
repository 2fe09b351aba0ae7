/** Answers one admission request. Pure, except for the context's random numbers and clock. */
import { MAX_NAME_LENGTH } from "../model/names.ts";
import { isInline } from "../model/volumes/pool.ts";
import { disownOverridden } from "./field-managers.ts";
import { asObject, asString, at, type JsonObject } from "./json.ts";
import { isPodDeletion, whyPodStays } from "./keep-last-pod.ts";
import { keepSelector } from "./keep-selector.ts";
import { outdatedVolumeErrors } from "./outdated-volume.ts";
import { type InjectResult, injectPod } from "./pod/pod.ts";
import { mayShareVolume, originalClaimOf } from "./pod/pool.ts";
import type { InjectContext } from "./pod/view.ts";
import type { ReviewRequest, ReviewVerdict } from "./review.ts";
import { checkScale, HANDLERS, scaledResource } from "./scale.ts";
import { sizeProblem } from "./size-limits.ts";
import { injectWorkload } from "./workload/workload.ts";
import { readWorkload } from "./workload/workload-reader.ts";

export type AdmissionOutcome = "injected" | "selector-kept" | "unchanged" | "skipped" | "denied";

export interface Admission extends ReviewVerdict {
  readonly outcome: AdmissionOutcome;
  /** the object of the request, for logs and messages: `Pod cache/cache-7d4-…` */
  readonly subject: string;
}

/** @param scaled for a request to the subresource `scale`, or the deletion of a pod: the stored workload, if it could be read */
export function admit(request: ReviewRequest, context: Omit<InjectContext, "namespace">, scaled?: JsonObject): Admission {
  const subject = subjectOf(request);
  if (isPodDeletion(request)) return admitDeletion(subject, whyPodStays(request, scaled));
  const inNamespace = { ...context, namespace: request.namespace ?? "" };
  const result = scaledResource(request) === undefined ? decide(request, inNamespace) : checkScale(request, scaled, inNamespace);
  if (result === undefined) return { ...nothing("other-request"), subject };
  if ("problem" in result) {
    return {
      ...nothing("malformed", "denied"),
      subject,
      denied: { code: 400, reason: "BadRequest", message: result.problem },
    };
  }
  const { operations, warnings, errors } = result;
  const outcome = outcomeOf(request, result);
  return {
    operations: [...operations, ...(request.kind.kind === "Pod" ? [] : disownOverridden(request.object, operations))],
    warnings,
    auditAnnotations: { ...result.auditAnnotations, outcome },
    outcome,
    subject,
    // Not 422: `kubectl apply --force` and Flux take that for an immutable field, and delete the workload.
    ...(errors.length > 0 ? { denied: { code: 403, reason: "Forbidden", message: refusalMessage(subject, errors) } } : {}),
  };
}

function admitDeletion(subject: string, refusal: string | undefined): Admission {
  if (refusal === undefined) return { ...nothing("other-request"), subject };
  const denied = { code: 403, reason: "Forbidden", message: refusal };
  return { operations: [], warnings: [], auditAnnotations: { outcome: "denied" }, outcome: "denied", subject, denied };
}

/** The claim whose pool `admit` needs for this request. */
export function claimToRead({ object, oldObject, kind }: ReviewRequest, scaled?: JsonObject): string | undefined {
  if (scaled !== undefined && !readWorkload(scaled).template.isInGroup) return undefined;
  const originalOf = (subject: unknown): string | undefined => {
    if (!mayShareVolume(at(subject, "spec", "template") ?? subject)) return undefined;
    return sizeProblem(subject, kind.kind) === undefined ? originalClaimOf(subject) : undefined;
  };
  const ofObject = originalOf(scaled ?? object);
  if (ofObject !== undefined || scaled !== undefined) return ofObject;
  // The pool for an inline volume is named after the group, which a workload no longer names when it leaves.
  const ofOld = readWorkload(object).optsIn ? undefined : originalOf(oldObject);
  return ofOld !== undefined && isInline(ofOld) ? ofOld : undefined;
}

/** Whether the request needs the Jobs and CronJobs of its namespace. */
export function needsJobs({ kind, object, oldObject }: ReviewRequest): boolean {
  if ((kind.kind !== "Deployment" && kind.kind !== "StatefulSet") || oldObject == null) return false;
  if ([object, oldObject].some((one) => sizeProblem(one, kind.kind) !== undefined)) return false;
  const { optsIn, template, hasClaimTemplates } = readWorkload(object);
  return optsIn && (template.namesClaim || hasClaimTemplates) && !readWorkload(oldObject).optsIn;
}

function decide(request: ReviewRequest, context: InjectContext): InjectResult | { readonly problem: string } | undefined {
  const { kind, operation, subResource, object, oldObject } = request;
  if (subResource !== undefined && subResource !== "") return undefined;
  const isPod = kind.group === "" && kind.kind === "Pod";
  const isWorkload = kind.group === "apps" && (kind.kind === "Deployment" || kind.kind === "StatefulSet");
  const isService = isServiceRequest(request);
  const applies =
    (isPod && operation === "CREATE") ||
    (isWorkload && (operation === "CREATE" || operation === "UPDATE")) ||
    (isService && operation === "UPDATE");
  if (!applies) return undefined;
  const problem = sizeProblem(object, kind.kind);
  if (problem !== undefined) return { problem: `redis-ha: ${problem}` };
  if (asObject(object) === undefined) return { problem: `redis-ha: the request to ${operation} a ${kind.kind} has no object` };
  if (context.namespace === "") return { problem: `redis-ha: the request to ${operation} a ${kind.kind} has no namespace` };
  const before = sizeProblem(oldObject, kind.kind) === undefined ? oldObject : undefined;
  if (isService) return keepSelector(object, before, HANDLERS.test(request.userInfo?.username ?? ""));
  const errors = outdatedVolumeErrors(request, context.pools ?? []);
  if (errors.length > 0) return { operations: [], warnings: [], errors, auditAnnotations: {} };
  return isPod ? injectPod(object, context) : injectWorkload(object, { ...context, oldObject: before });
}

const isServiceRequest = ({ kind }: ReviewRequest): boolean => kind.group === "" && kind.kind === "Service";

function outcomeOf(request: ReviewRequest, { errors, skipped, operations }: InjectResult): AdmissionOutcome {
  if (errors.length > 0) return "denied";
  if (skipped !== undefined) return "skipped";
  if (operations.length === 0) return "unchanged";
  return isServiceRequest(request) ? "selector-kept" : "injected";
}

function nothing(skipped: string, outcome: AdmissionOutcome = "skipped"): Omit<Admission, "subject"> {
  return { operations: [], warnings: [], auditAnnotations: { skipped, outcome }, outcome };
}

const MAX_ERRORS = 20;
/** The maximum length of one error, in characters. An error can quote a text of any length from the request. */
const ERROR_LENGTH = 1500;

/** Lists the errors of the object together, up to MAX_ERRORS, so that a person can correct them in one step. */
export function refusalMessage(subject: string, errors: readonly string[]): string {
  const count = errors.length === 1 ? "one thing" : `${errors.length} things`;
  return [
    `redis-ha refuses ${subject}; ${count} to change:`,
    ...errors.slice(0, MAX_ERRORS).map((error) => `- ${error.slice(0, ERROR_LENGTH)}`),
  ].join("\n");
}

/** Names the object of a request. A pod that a controller creates has no name yet, only the prefix `generateName`. */
function subjectOf({ kind, namespace, name, object }: ReviewRequest): string {
  const metadata = at(object, "metadata");
  const generated = asString(at(metadata, "generateName"));
  const shown = [name, asString(at(metadata, "name")), generated === undefined ? undefined : `${generated}…`].find(
    (text) => text !== undefined && text !== "",
  );
  return `${kind.kind} ${namespace ?? ""}/${shown?.slice(0, MAX_NAME_LENGTH) ?? "?"}`;
}

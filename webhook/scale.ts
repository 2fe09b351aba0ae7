/**
 * Answers a request to the subresource `scale`, as from `kubectl scale` or an autoscaler. Such a request has only the
 * number of pods, so the server reads the workload first. Pure.
 */

import { pendingReplicas } from "../model/adoption/growth.ts";
import { ADVICE } from "../model/advice/catalogue.ts";
import { workloadNamed } from "../model/advice/kubectl.ts";
import { ANNOTATION, HANDLERS_ACCOUNT, handlersName, MANAGED_BY, SCALE_ROLE } from "../model/names.ts";
import { asNumber, asObject, asString, at, field, type JsonObject, objects } from "./json.ts";
import type { Operation } from "./pod/patch.ts";
import type { InjectResult } from "./pod/pod.ts";
import type { InjectContext } from "./pod/view.ts";
import type { ReviewRequest } from "./review.ts";
import { sizeProblem } from "./size-limits.ts";
import { oneNodeWarnings } from "./workload/one-node.ts";
import { describeChange } from "./workload/transition.ts";
import { injectWorkload } from "./workload/workload.ts";
import { readWorkload, type WorkloadFacts } from "./workload/workload-reader.ts";
import { newClaimWarnings, shrinkWarnings } from "./workload/workload-warnings.ts";

export type ScaledResource = "deployments" | "statefulsets";

/** The resource whose number of pods this request changes; undefined for any other request. */
export function scaledResource({ resource, subResource, operation }: ReviewRequest): ScaledResource | undefined {
  if (subResource !== "scale" || operation !== "UPDATE" || resource.group !== "apps") return undefined;
  return resource.resource === "deployments" || resource.resource === "statefulsets" ? resource.resource : undefined;
}

const NOTHING: InjectResult = { operations: [], warnings: [], errors: [], auditAnnotations: {} };
const UNCHECKED = `redis-ha could not read the workload, so it checked nothing. Its webhook needs the role ${SCALE_ROLE} here`;
const NOT_ASKED =
  "the handlers of redis-ha can scale only an annotated Deployment, to the number that it waits for, or for a move to its PVC";
export const HANDLERS = new RegExp(`^system:serviceaccount:[^:]+:(${HANDLERS_ACCOUNT}$|${handlersName(undefined)}-)`);

/** @param stored the Deployment or StatefulSet; undefined if it could not be read */
export function checkScale(request: ReviewRequest, stored: JsonObject | undefined, context: InjectContext): InjectResult {
  const { object: scale, userInfo } = request;
  const replicas = asNumber(at(scale, "spec", "replicas")) ?? 0;
  const workload = readWorkload(stored);
  // An admission policy cannot check this, because it does not see the workload.
  const isByHandlers = HANDLERS.test(userInfo?.username ?? "");
  // A second pod brings the only server back to the PVC in the manifest (handlers/decide/placement/original.ts).
  const isSecondPod = (workload.replicas === 1 && replicas === 2) || (workload.replicas === 2 && replicas === 1);
  const isForMove = isSecondPod && context.pool?.claims.has(context.pool.original) === true;
  if (isByHandlers && !isForMove && replicas !== pendingReplicas(workload.progress))
    return { ...NOTHING, errors: [stored === undefined ? UNCHECKED : NOT_ASKED] };
  if (stored === undefined) return { ...NOTHING, warnings: [UNCHECKED] };
  if (!workload.template.optsIn) return { ...NOTHING, skipped: "not-annotated" };
  // Leave an object alone that is too large to check.
  if (sizeProblem(stored, "workload") !== undefined || sizeProblem(scale, "Scale") !== undefined) return NOTHING;
  const errors = errorsOf(stored, workload, replicas, context);
  if (errors.length > 0) return { ...NOTHING, errors };
  const change = describeChange(workload, workload, workload.template, context.pool);
  const warnings = [
    ...shrinkWarnings(change, replicas, "scaling"),
    ...belowAnnotation(change.settings.replicas, replicas),
    ...newClaimWarnings(change, replicas),
    ...(workload.replicas > 1 ? [] : oneNodeWarnings(change, replicas)),
  ];
  return { ...NOTHING, warnings, operations: disownReplicas(scale) };
}

/** The annotation replaces a 1 only in an update of the workload. A scaling keeps its effect, because the way back needs it. */
function belowAnnotation(annotated: number | undefined, replicas: number): string[] {
  if (annotated === undefined || replicas === 0 || replicas >= annotated) return [];
  return [
    `${ANNOTATION.replicas}=${annotated} does not override a scaling: the group stays at ${replicas} until you scale it to ${annotated}`,
  ];
}

/** Applies the rules for an update of the workload. Fewer pods, or a single one, are allowed unless a copy needs them. */
function errorsOf(stored: JsonObject, workload: WorkloadFacts, replicas: number, context: InjectContext): readonly string[] {
  const wait = ADVICE.watchRollOut(workloadNamed(context.namespace, workload)).text;
  if (replicas > 0 && replicas < podsForCopy(workload))
    return [
      `spec.replicas: Kubernetes would replace the pod with the data before it is copied. Scale again after: ${wait}. To undo the annotation instead, see docs/adoption.md, "Rollback"`,
    ];
  if (replicas <= Math.max(1, workload.replicas)) return [];
  const scaled = { ...stored, spec: { ...asObject(field(stored, "spec")), replicas } };
  const { errors, operations } = injectWorkload(scaled, { ...context, oldObject: stored });
  // An update would be accepted with fewer pods. Here the number is the whole request, so it is refused.
  if (!operations.some((one) => one.path === "/spec/replicas" && "value" in one && Number(one.value) < replicas)) return errors;
  return [`spec.replicas: Kubernetes would add pods of the old template, which can be empty masters. Scale again after: ${wait}`];
}

/** How many pods a StatefulSet must keep while its plain pods are copied; 0: no such copy is under way. */
function podsForCopy({ kind, template, isRollingOut, record, replicas }: WorkloadFacts): number {
  const isCopying = kind === "StatefulSet" && template.annotations[ANNOTATION.adoption] === "copy" && isRollingOut;
  return isCopying ? Math.min(record.pods ?? 0, replicas) : 0;
}

/**
 * Keeps kubectl and the handlers from managing `spec.replicas`, which would fail each later server-side apply of
 * the manifest (docs/design/kubernetes.md). An autoscaler stays the manager, so that no manifest overrides it unnoticed.
 */
function disownReplicas(scale: unknown): Operation[] {
  const managers = objects(at(scale, "metadata", "managedFields")).map(({ object }) => object);
  const others = managers.filter(
    (entry) => !["kubectl", MANAGED_BY].some((name) => asString(field(entry, "manager"))?.startsWith(name)),
  );
  return others.length === managers.length ? [] : [{ op: "replace", path: "/metadata/managedFields", value: others }];
}

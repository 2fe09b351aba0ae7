/** Reads and writes the AdmissionReview of admission.k8s.io/v1. */

import * as v from "valibot";
import { fields, type Read } from "../model/limits/schema.ts";
import { MAX_NAME_LENGTH } from "../model/names.ts";
import { WARNING_LENGTH } from "./config.ts";
import type { Operation } from "./pod/patch.ts";

const NAME = v.pipe(v.string(), v.maxLength(MAX_NAME_LENGTH));

/** Has the fields that the webhook uses. */
const ADMISSION_REVIEW = fields({
  apiVersion: v.literal("admission.k8s.io/v1"),
  kind: v.literal("AdmissionReview"),
  request: fields({
    uid: v.pipe(v.string(), v.nonEmpty(), v.maxLength(128)),
    kind: fields({ group: NAME, version: NAME, kind: NAME }),
    resource: fields({ group: NAME, version: NAME, resource: NAME }),
    subResource: v.optional(v.string()),
    operation: v.picklist(["CREATE", "UPDATE", "DELETE", "CONNECT"]),
    namespace: v.optional(NAME),
    name: v.optional(NAME),
    dryRun: v.optional(v.boolean()),
    userInfo: v.optional(fields({ username: v.optional(v.pipe(v.string(), v.maxLength(4096))) })),
    object: v.optional(v.unknown()),
    oldObject: v.optional(v.unknown()),
    // `parseReview` returns errors as `{ problem }`, so a request with this key would look like an error.
    problem: v.optional(v.never()),
  }),
});

export type ReviewRequest = Omit<Read<typeof ADMISSION_REVIEW>["request"], "problem">;

/** The decision about an admission, without the AdmissionReview around it. */
export interface ReviewVerdict {
  readonly operations: readonly Operation[];
  readonly warnings: readonly string[];
  readonly auditAnnotations: Readonly<Record<string, string>>;
  readonly denied?: { readonly code: number; readonly reason: string; readonly message: string };
}

/** Returns the request, or what is wrong with the AdmissionReview. */
export function parseReview(body: unknown): ReviewRequest | { readonly problem: string } {
  const review = v.safeParse(ADMISSION_REVIEW, body, { abortEarly: true });
  if (review.success) return review.output.request;
  // The library's message would repeat the caller's text.
  const path = review.issues[0].path?.map(({ key }) => key).join("/") ?? "";
  return { problem: `not an AdmissionReview of admission.k8s.io/v1: /${path} is missing or invalid` };
}

/** Kubernetes accepts 4096 characters of warnings in total. This many warnings of WARNING_LENGTH fit into that. */
const MAX_WARNINGS = 30;

/** Returns the AdmissionReview that answers the request with this `uid`, as JSON text. */
export function answer(uid: string, { denied, operations, warnings, auditAnnotations }: ReviewVerdict): string {
  const fields = JSON.stringify({
    uid,
    allowed: denied === undefined,
    status: denied === undefined ? undefined : { status: "Failure", ...denied },
    warnings: warnings.length > 0 ? shortWarnings(warnings) : undefined,
    auditAnnotations,
  }).slice(1, -1);
  // For speed, append the large patch as text, outside the JSON.stringify call above. Base64 needs no escaping.
  const patch =
    denied === undefined && operations.length > 0
      ? `,"patchType":"JSONPatch","patch":"${Buffer.from(JSON.stringify(operations)).toString("base64")}"`
      : "";
  return `{"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview","response":{${fields}${patch}}}`;
}

/** The warnings within the limits of Kubernetes. */
export const shortWarnings = (warnings: readonly string[]): string[] => warnings.slice(0, MAX_WARNINGS).map(cut);

function cut(warning: string): string {
  return warning.length > WARNING_LENGTH ? `${warning.slice(0, WARNING_LENGTH - 3)}...` : warning;
}

/** Reads and writes the AdmissionReview of admission.k8s.io/v1. */

import type { Static } from "typebox";
import { Compile } from "typebox/schema";
import { MAX_NAME_LENGTH } from "../model/names.ts";
import { WARNING_LENGTH } from "./config.ts";
import type { Operation } from "./pod/patch.ts";

const text = { type: "string", maxLength: MAX_NAME_LENGTH } as const;
const GROUP_VERSION_KIND = {
  type: "object",
  required: ["group", "version", "kind"],
  properties: { group: text, version: text, kind: text },
} as const;
const GROUP_VERSION_RESOURCE = {
  type: "object",
  required: ["group", "version", "resource"],
  properties: { group: text, version: text, resource: text },
} as const;

/**
 * The JSON Schema of a review. It checks the fields that the webhook uses, and allows unknown fields. It avoids
 * typebox's builder functions, because importing one of them would load them all.
 */
const ADMISSION_REVIEW = {
  type: "object",
  required: ["apiVersion", "kind", "request"],
  properties: {
    apiVersion: { const: "admission.k8s.io/v1" },
    kind: { const: "AdmissionReview" },
    request: {
      type: "object",
      required: ["uid", "kind", "resource", "operation"],
      properties: {
        uid: { type: "string", minLength: 1, maxLength: 128 },
        kind: GROUP_VERSION_KIND,
        resource: GROUP_VERSION_RESOURCE,
        subResource: { type: "string" },
        operation: { enum: ["CREATE", "UPDATE", "DELETE", "CONNECT"] },
        namespace: { type: "string", maxLength: MAX_NAME_LENGTH },
        name: { type: "string", maxLength: MAX_NAME_LENGTH },
        dryRun: { type: "boolean" },
        userInfo: { type: "object", properties: { username: { type: "string", maxLength: 4096 } } },
        object: {},
        oldObject: {},
        // Forbid the key `problem`. `parseReview` returns errors as `{ problem }`, so a request with this key would
        // look like an error.
        problem: false,
      },
    },
  },
} as const;

const validator = Compile(ADMISSION_REVIEW);

export type ReviewRequest = Omit<Static<typeof ADMISSION_REVIEW>["request"], "problem">;

/** The decision about an admission, without the AdmissionReview around it. */
export interface ReviewVerdict {
  readonly operations: readonly Operation[];
  readonly warnings: readonly string[];
  readonly auditAnnotations: Readonly<Record<string, string>>;
  readonly denied?: { readonly code: number; readonly reason: string; readonly message: string };
}

/** Returns the request, or what is wrong with the AdmissionReview. */
export function parseReview(body: unknown): ReviewRequest | { readonly problem: string } {
  if (validator.Check(body)) return body.request;
  const [, [first]] = validator.Errors(body);
  const where = first === undefined ? "" : `: ${first.instancePath === "" ? "/" : first.instancePath} ${first.message}`;
  return { problem: `not an AdmissionReview of admission.k8s.io/v1${where.slice(0, 200)}` };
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

/** The error of failed requests to the API server, and functions to classify it. */

/**
 * A failed request. If no complete answer arrived, `status` is 0 and `reason` is Timeout, ConnectionFailed, Stopped or
 * TooLarge. Otherwise `reason` comes from the Status object in the answer. If the answer has no Status object, `reason`
 * is built from the HTTP status, for example Http503.
 */
export class KubeError extends Error {
  override readonly name = "KubeError";
  readonly status: number;
  readonly reason: string;
  /** How long the server asks to wait, from Retry-After or Status.details; undefined: not given. */
  readonly retryAfterMs: number | undefined;

  constructor(fields: { status: number; reason: string; message: string; retryAfterMs?: number | undefined; cause?: unknown }) {
    super(fields.message, fields.cause === undefined ? undefined : { cause: fields.cause });
    this.status = fields.status;
    this.reason = fields.reason;
    this.retryAfterMs = fields.retryAfterMs;
  }
}

/** The reason of an error when an answer was longer than allowed. */
export const TOO_LARGE = "TooLarge";

const hasStatus = (error: unknown, status: number): boolean => error instanceof KubeError && error.status === status;

/** Whether RBAC forbids the request. A quota or an admission policy also answers with 403, but with another text. */
export const lacksRight = (error: unknown): error is KubeError =>
  error instanceof KubeError && error.status === 403 && / cannot \w+ resource "/.test(error.message);

/** Whether the object does not exist. */
export const isNotFound = (error: unknown): boolean => hasStatus(error, 404);

/** A `catch` callback for an object that may be missing. */
export function undefinedIfNotFound(error: unknown): undefined {
  if (!isNotFound(error)) throw error;
}

/** Like `undefinedIfNotFound`, but an object that this process may not read counts as missing too. */
export function undefinedIfUnreadable(error: unknown): undefined {
  if (!isNotFound(error) && !lacksRight(error)) throw error;
}

/**
 * Whether a write conflicts with the stored object. Status 409 means that the resourceVersion has changed or the name
 * exists. Status 422 counts if a JSON patch did not apply, because a `test` operation failed or a path is missing.
 */
export const isConflict = (error: unknown): boolean => hasStatus(error, 409) || isFailedTest(error);

/** Whether the resourceVersion of the watch or list is too old. */
export const isGone = (error: unknown): boolean => hasStatus(error, 410);

/** Whether the server asks for fewer requests; see retryAfterMs. */
export const isThrottled = (error: unknown): boolean => hasStatus(error, 429);

/**
 * Whether the server is unavailable or sent no complete answer. A retry may succeed. The failed request may have taken
 * effect.
 */
export const isUnavailable = (error: unknown): boolean =>
  error instanceof KubeError && (error.status === 0 || error.status === 502 || error.status === 503 || error.status === 504);

/**
 * Detects a JSON patch that did not apply (a failed `test`, a missing path). The server also returns 422 for an invalid
 * object, so only the generic message below tells the two cases apart.
 */
const isFailedTest = (error: unknown): boolean =>
  error instanceof KubeError &&
  error.status === 422 &&
  error.message.endsWith("the server rejected our request due to an error in our request");

/** Converts a failed answer (a Status object, or the text of a proxy) to a KubeError. */
export function errorFromAnswer(what: string, status: number, body: string, retryAfter: string | undefined): KubeError {
  let reason = `Http${status}`;
  let message = body.slice(0, 500).trim();
  let retryAfterMs = retryAfter !== undefined && /^\d+$/.test(retryAfter) ? Number(retryAfter) * 1000 : undefined;
  try {
    const parsed = JSON.parse(body) as { reason?: string; message?: string; details?: { retryAfterSeconds?: number } };
    reason = parsed.reason || reason;
    message = parsed.message || message;
    if (parsed.details?.retryAfterSeconds !== undefined) retryAfterMs = parsed.details.retryAfterSeconds * 1000;
  } catch {
    // Not a Status object: use the raw text as the message.
  }
  return new KubeError({ status, reason, message: `${what}: ${status} ${message || reason}`, retryAfterMs });
}

/** Whether an admission policy refused the request. */
export const isDenied = (error: unknown): boolean => error instanceof KubeError && error.status === 403 && !lacksRight(error);

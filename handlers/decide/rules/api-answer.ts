/** Reads the API server's answer to a write that has failed. Pure. */
import { isConflict, isNotFound, isThrottled, isUnavailable, KubeError } from "../../../kube/error.ts";
import { short } from "../../../model/text/short.ts";

/** Policy engines list each broken rule, which can fill pages. */
const MAX_ANSWER_LENGTH = 600;

/** The words of an API server that has just started, or whose policies lack their parameters so far. */
const IS_STARTING = /not yet ready to handle request|not yet synced/;

/** Whether the API server itself is overloaded, starting or away. That ends without a person. */
export const isPassing = (error: KubeError): boolean =>
  isThrottled(error) || isUnavailable(error) || IS_STARTING.test(error.message);

/** Whether an old webhook has refused a dry run as such. The real write may pass. */
export const refusesDryRuns = ({ message }: KubeError): boolean => message.includes("does not support dry run");

/** Whether a policy, a quota or RBAC has refused the write. Unlike after a conflict or an outage, a retry changes nothing. */
export function isVerdict(error: unknown): error is KubeError {
  const isClientError = error instanceof KubeError && error.status >= 400 && error.status < 500;
  return isClientError && error.status !== 401 && !isConflict(error) && !isNotFound(error) && !isPassing(error);
}

/** The words of the API server on one line, without the request and the status before them. */
export function answerOf({ message }: KubeError): string {
  const words = message.replace(/^[A-Z]+ \S+: (\d{3} )?/, "");
  return short(words.replace(/\s+/g, " ").trim(), MAX_ANSWER_LENGTH);
}

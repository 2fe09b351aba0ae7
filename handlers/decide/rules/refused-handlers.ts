/** Words the halt of all groups whose handlers may not write their Lease. Pure. */
import type { KubeError } from "../../../kube/error.ts";
import { ADVICE } from "../../../model/advice/catalogue.ts";
import type { Notice } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { withHelp } from "../../../model/status/causes.ts";
import { answerOf } from "./api-answer.ts";

export function refusedHandlersNotice(error: KubeError, system: string, deployment: string): Notice {
  const cause = `the handlers cannot write their Lease, so no group fails over. The API server says: ${answerOf(error)}`;
  const help =
    error.status === 401
      ? `their token is invalid, as after their ServiceAccount was made again. They get a new one within 10 minutes, or at once with: ${ADVICE.renewOwnPods(system, deployment).text}`
      : `give them their rights back: ${ADVICE.install().text}`;
  return { reason: REASON.HaltedHandlersRefused, message: withHelp(cause, help) };
}

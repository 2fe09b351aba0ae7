/** Takes a running group from one password to another, and says what the change waits for. password.ts finds the steps. */
import { ADVICE } from "../../../model/advice/catalogue.ts";
import type { Action, Notice } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { listed } from "../../../model/text/short.ts";
import type { PasswordChange, PasswordMemory, ServerLogins } from "../../../model/users/passwords.ts";
import type { Context, Policy, Step } from "../policy.ts";
import { type PasswordPlan, planPassword } from "./password.ts";

export const passwordChange: Policy = (context): Step => {
  const { facts, memory } = context;
  const change = facts.passwordChange;
  const before = change === undefined ? undefined : memory.password;
  const step = change?.servers === undefined ? withoutReading(before) : afterReading(context, change, change.servers);
  if (facts.passwordProblem === undefined) return step;
  return { ...step, notices: [{ reason: REASON.PasswordNotChanged, message: facts.passwordProblem }] };
};

const withoutReading = (password: PasswordMemory | undefined): Step => ({
  actions: [],
  notices: password?.notice === undefined ? [] : [password.notice],
  memory: { password },
});

function afterReading(context: Context, change: PasswordChange, servers: ServerLogins): Step {
  const { facts, memory, state = "ok" } = context;
  const plan = planPassword({ ...change, ...servers, calm: state === "ok" || state === "degraded" });
  const actions: Action[] = plan.steps.map((step) => ({ kind: "change-password", step }));
  if (plan.inUse !== change.inUse || plan.over.length > 0)
    actions.unshift({ kind: "settle-passwords", inUse: plan.inUse, over: plan.over });
  const hadSteps = plan.steps.length > 0;
  const isUnderWay = memory.password?.isUnderWay === true || hadSteps || plan.postponed || plan.waitingFor.length > 0;
  if (plan.over.length === change.others.length) {
    const message = `the group accepts only the password in Secret ${change.secret.name} from now on`;
    return { actions, notices: isUnderWay ? [{ reason: REASON.PasswordChanged, message }] : [], memory: { password: undefined } };
  }
  // A notice invites clients to use the new password, so it changes only when no steps are left, or when ACL rules block them.
  const isSettled = !hadSteps || plan.blockedBy.length > 0;
  const notice = isSettled ? noticeOf(plan, change, facts.group.namespace) : memory.password?.notice;
  return { ...withoutReading({ hadSteps, hasPostponed: plan.postponed, isUnderWay, notice }), actions };
}

/** Either the user's own ACL rules block the change, or pods must be restarted. */
function noticeOf({ blockedBy, waitingFor }: PasswordPlan, change: PasswordChange, namespace: string): Notice | undefined {
  const { secret, workloads } = change;
  if (blockedBy.length > 0) {
    const pods = listed([...new Set(blockedBy.map(({ pod }) => pod))].sort());
    const message =
      `Secret ${secret.name} has a new password, but the ACL rules of ${pods} define the user default without the new password. ` +
      `The former password stays in use. Add #HASH to the rule of the user default, and run ACL LOAD or restart the pods. HASH is the output of: ${ADVICE.hashPassword(namespace, secret).text}`;
    return { reason: REASON.PasswordNotChanged, message };
  }
  if (waitingFor.length === 0) return undefined;
  const message =
    `the group accepts the new password in Secret ${secret.name}. The former one stays valid until all pods that were started with it have been restarted. ` +
    ADVICE.endFormerPassword(workloads).text;
  return { reason: REASON.PasswordChanging, message };
}

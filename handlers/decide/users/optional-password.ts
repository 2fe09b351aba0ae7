/** Accompanies a group that gains or loses its password (docs/design/security.md). Pure. */
import { ADVICE } from "../../../model/advice/catalogue.ts";
import { hasOptionalPassword } from "../../../model/advice/password-steps.ts";
import type { GroupFacts, PodFact } from "../../../model/facts.ts";
import { ifRead } from "../../../model/lookup.ts";
import { redisUp } from "../../../model/members.ts";
import { ANNOTATION, MASTER_USER } from "../../../model/names.ts";
import type { Action, Notice } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { mayBeOpen } from "../../../model/settings/annotation-values.ts";
import { withHelp } from "../../../model/status/causes.ts";
import { listed } from "../../../model/text/short.ts";
import { DEFAULT_USER } from "../../../model/users/acl-users.ts";
import type { Policy, Step } from "../policy.ts";
import { countRefusals, refusedLogins } from "./refused-logins.ts";

export const optionalPassword: Policy = ({ facts, memory }): Step => {
  const pods = facts.members.map(({ pod }) => pod).filter(({ ended }) => !ended);
  const withoutPassword = pods.filter(({ settings }) => settings.auth.kind === "none");
  const refusals = countRefusals(facts, memory.refusals);
  const notice = skippedStep(pods, withoutPassword) ?? refusedLogins(facts, refusals) ?? stillOpen(facts);
  return {
    actions: facts.leading ? masterUsers(facts, withoutPassword.length > 0) : [],
    notices: notice === undefined ? [] : [notice],
    memory: { refusals },
  };
};

const demandsPassword = ({ settings }: PodFact): boolean => settings.auth.kind !== "none" && settings.authOptional !== true;

/**
 * An open master accepts a password only with a user name. A pod that demands the password has that name only while the
 * group has open pods, because with it the pod would also sync from an open stranger at a master's former address.
 */
function masterUsers(facts: GroupFacts, hasPodWithoutPassword: boolean): Action[] {
  const isOpen = facts.settings.authOptional === true;
  return redisUp(facts).flatMap(({ member, redis }): Action[] => {
    const { pod } = member;
    const present = redis.parameters[MASTER_USER];
    if (!demandsPassword(pod) || pod.settings.users !== undefined) return [];
    // A pod that has come a step too early stays unready, so its rollout waits.
    const needsName = isOpen && present === "" && (!hasPodWithoutPassword || pod.inSync === true);
    const hasNeedlessName = !isOpen && !hasPodWithoutPassword && present === DEFAULT_USER;
    if (!needsName && !hasNeedlessName) return [];
    return [{ kind: "configure-redis", member, parameters: { [MASTER_USER]: needsName ? DEFAULT_USER : "" } }];
  });
}

/** The webhook sees one workload at a time, so it cannot prevent this in a group of several. */
function skippedStep(pods: readonly PodFact[], withoutPassword: readonly PodFact[]): Notice | undefined {
  const names = (some: readonly PodFact[]): string[] => some.filter(({ terminating }) => !terminating).map(({ name }) => name);
  const [open, locked] = [names(withoutPassword), names(pods.filter(({ settings }) => !mayBeOpen(settings)))];
  if (open.length === 0 || locked.length === 0) return undefined;
  const message =
    `${listed(locked)} demand a password and ${listed(open)} have none, so they cannot work together. ` +
    `Give all workloads of the group the same ${ANNOTATION.auth} with ${ANNOTATION.authOptional}=true, and wait for those rollouts before the next step`;
  return { reason: REASON.SettingsDiffer, message };
}

function stillOpen({ settings, passwordWorkloads, runTimePassword }: GroupFacts): Notice | undefined {
  const workloads = ifRead(passwordWorkloads);
  if (settings.authOptional !== true || workloads === undefined || runTimePassword !== undefined) return undefined;
  const optional = workloads.filter(hasOptionalPassword);
  const haveAllPassword = workloads.every(({ annotations }) => annotations?.template[ANNOTATION.auth] !== "none");
  // The rollout of the next step runs already.
  if (optional.length === 0 && workloads.length > 0) return undefined;
  const advice = haveAllPassword && optional.length > 0 ? ADVICE.demandPassword(optional) : ADVICE.readAboutPasswordChange();
  const cause = "the password is optional, so the group is still open to everybody";
  return { reason: REASON.PasswordOptional, message: withHelp(cause, advice.text) };
}

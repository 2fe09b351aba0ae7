/** Accompanies a group that gains or loses its password (docs/design/passwords.md). Pure. */
import { ADVICE } from "../../../model/advice/catalogue.ts";
import { hasOptionalPassword } from "../../../model/advice/password-steps.ts";
import type { GroupFacts, MemberFact, PodFact } from "../../../model/facts.ts";
import { ifRead } from "../../../model/lookup.ts";
import { redisUp } from "../../../model/members.ts";
import { ANNOTATION, MASTER_USER } from "../../../model/names.ts";
import type { Action, Notice } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import type { SinceOpen } from "../../../model/servers/client-errors.ts";
import { mayBeOpen } from "../../../model/settings/annotation-values.ts";
import { withHelp } from "../../../model/status/causes.ts";
import { listed } from "../../../model/text/short.ts";
import { LOGINS } from "../../../model/timing.ts";
import { DEFAULT_USER } from "../../../model/users/acl-users.ts";
import type { Policy, Step } from "../policy.ts";

export const optionalPassword: Policy = ({ facts, memory }): Step => {
  const pods = facts.members.map(({ pod }) => pod).filter(({ ended }) => !ended);
  const withoutPassword = pods.filter(({ settings }) => settings.auth.kind === "none");
  const sinceOpen = countRefusals(facts, memory.sinceOpen);
  const notice = skippedStep(pods, withoutPassword) ?? refusedLogins(facts, sinceOpen) ?? stillOpen(facts);
  return {
    actions: facts.leading ? masterUsers(facts, withoutPassword.length > 0) : [],
    notices: notice === undefined ? [] : [notice],
    memory: { sinceOpen },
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

function stillOpen({ settings, passwordWorkloads }: GroupFacts): Notice | undefined {
  const workloads = ifRead(passwordWorkloads);
  if (settings.authOptional !== true || workloads === undefined) return undefined;
  const optional = workloads.filter(hasOptionalPassword);
  const haveAllPassword = workloads.every(({ annotations }) => annotations?.template[ANNOTATION.auth] !== "none");
  // The rollout of the next step runs already.
  if (optional.length === 0 && workloads.length > 0) return undefined;
  const advice = haveAllPassword && optional.length > 0 ? ADVICE.demandPassword(optional) : ADVICE.readAboutPasswordChange();
  const cause = "the password is optional, so the group is still open to everybody";
  return { reason: REASON.PasswordOptional, message: withHelp(cause, advice.text) };
}

/** Only a group that was open lately is watched. Elsewhere a refused login is more likely an intruder than a forgotten client. */
function countRefusals(facts: GroupFacts, before: SinceOpen | undefined): SinceOpen | undefined {
  const { at, settings, members } = facts;
  const openAt = settings.authOptional === true ? at : before?.openAt;
  if (openAt === undefined || at - Math.max(openAt, before?.refusedAt ?? openAt) > LOGINS.watchedMs) return undefined;
  const counts = new Map<string, number>();
  let rise = 0;
  for (const { pod, redis } of members.filter(({ pod }) => demandsPassword(pod))) {
    const earlier = before?.counts.get(pod.uid);
    const count = redis?.state === "up" ? (redis.usage?.loginErrors ?? 0) : earlier;
    if (count !== undefined) counts.set(pod.uid, count);
    rise += Math.max(0, (count ?? 0) - (earlier ?? Number.POSITIVE_INFINITY));
  }
  const connecting = members.filter(mayBeConnecting).length;
  const now = { openAt, counts, readAt: at, connecting };
  // Refusals from before the group was opened say nothing about the next try.
  if (before === undefined || counts.size === 0) return now;
  // A replica without a link tries at once and then each second, and each try begins with a refused PING.
  const triesOfEach = 1 + Math.ceil((at - before.readAt) / 1000);
  const byReplicas = Math.max(connecting, before.connecting) * triesOfEach;
  // While the password changes, redis-ha and the sentinels try both.
  const isByClient = rise > byReplicas && facts.passwordChange === undefined;
  return { ...now, refusedAt: isByClient ? at : before.refusedAt };
}

function mayBeConnecting({ pod, redis }: MemberFact): boolean {
  if (redis?.state === "up") return redis.role === "replica" && !redis.linkUp;
  return pod.hasRedis && redis !== undefined && !pod.ended;
}

export const refusesLogins = (at: number, sinceOpen: SinceOpen | undefined): boolean =>
  sinceOpen?.refusedAt !== undefined && at - sinceOpen.refusedAt < LOGINS.reportedMs;

function refusedLogins({ at, passwordWorkloads }: GroupFacts, sinceOpen: SinceOpen | undefined): Notice | undefined {
  const workloads = ifRead(passwordWorkloads);
  if (!refusesLogins(at, sinceOpen) || workloads === undefined) return undefined;
  const locked = workloads.filter((workload) => !hasOptionalPassword(workload));
  // The user has opened the group again.
  if (locked.length === 0 && workloads.length > 0) return undefined;
  const advice = locked.length > 0 ? ADVICE.openAgain(locked) : ADVICE.readAboutPasswordChange();
  const cause = "the group has begun to demand its password, and refuses clients that send none or a wrong one";
  return { reason: REASON.LoginsRefused, message: withHelp(cause, `give them the password, or ${advice.text}`) };
}

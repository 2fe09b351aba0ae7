/**
 * Decides the next steps of a password change in a running group, without side effects (docs/design/security.md). The steps depend
 * only on the current state of the servers, so the handlers can restart at any point. All passwords are given as
 * SHA-256 hashes, as `ACL GETUSER` shows them.
 */
import type { Login, PasswordChange, PasswordStep, ServerLogins } from "../../../model/users/passwords.ts";

interface Situation<L extends Login> extends Pick<PasswordChange, "wanted" | "others" | "inUse">, ServerLogins {
  readonly logins: readonly L[];
  /** the group has a master, and no change of master is under way */
  readonly calm: boolean;
}

export interface PasswordPlan<L extends Login = Login> {
  readonly steps: readonly PasswordStep<L>[];
  /** true: some steps wait until the group is `calm`, because they make sentinels reconnect */
  readonly postponed: boolean;
  /** the password with which all servers and sentinels can log in now */
  readonly inUse: string;
  /** old passwords that can be forgotten: they are unused, and revoked on all servers whose ACL redis-ha manages */
  readonly over: readonly string[];
  /** servers whose container started with an old password, which stays valid until the container restarts */
  readonly waitingFor: readonly L[];
  /** servers that refuse the wanted password; redis-ha must not change them, because a person set their ACL rules */
  readonly blockedBy: readonly L[];
}

/**
 * Returns the next steps. The order is always the same. First, all servers accept every password that is still in use.
 * Then all servers log in with the wanted password. Last, they refuse each old password that no container has in its
 * environment any more.
 */
export function planPassword<L extends Login>(facts: Situation<L>): PasswordPlan<L> {
  const { wanted, others, logins, complete, calm } = facts;
  const acceptedByAll = (password: string): boolean => logins.every(({ accepts }) => accepts.includes(password));
  const asDefault = logins.filter(({ hasOwnUser }) => !hasOwnUser);
  const usedByAll = complete && acceptedByAll(wanted) && asDefault.every(({ uses }) => uses === wanted);
  const needed = others.filter((one) => !usedByAll || logins.some(({ startedWith }) => startedWith === one));
  const unneeded = others.filter((one) => !needed.includes(one));
  // Add an old password only if a server still accepts it or was started with it. `others` may contain a revoked
  // password, because that list is stored on the Service, where a user can roll it back.
  const present = needed.filter((one) => logins.some(({ accepts, startedWith }) => accepts.includes(one) || startedWith === one));
  const managed = logins.filter(({ userDecides }) => !userDecides);
  const steps: PasswordStep<L>[] = [];
  for (const login of managed) {
    const missing = [wanted, ...present].filter((one) => !login.accepts.includes(one));
    if (missing.length > 0) steps.push({ kind: "accept", login, passwords: missing });
    const superfluous = unneeded.filter((one) => login.accepts.includes(one));
    // This step closes the connections of the sentinels too, which could disturb an election.
    if (superfluous.length > 0 && calm) steps.push({ kind: "refuse", login, passwords: superfluous });
  }
  // A pod that has started with the new password shows that the user's own rules have it now. The old pods must accept it
  // too, or the rollout that brings them those rules could not go on.
  const withOwnRules = logins.filter(({ userDecides }) => userDecides);
  const isRollingOut = withOwnRules.some(({ startedWith, accepts }) => startedWith === wanted && accepts.includes(wanted));
  const refusing = withOwnRules.filter(({ accepts }) => !accepts.includes(wanted));
  const outdated = refusing.filter(({ startedWith }) => isRollingOut && startedWith !== wanted);
  for (const login of outdated) steps.push({ kind: "accept", login, passwords: [wanted] });
  // The newest password first.
  const byAge = [wanted, ...others];
  // Switch to a newer password only when all servers answer, because an unreachable server might not accept it.
  // Exception: switch at once if every reachable server refuses the current password. The sentinels could otherwise not
  // log in to the master.
  const refusedByAll = (password: string): boolean =>
    logins.length > 0 && logins.every(({ accepts }) => !accepts.includes(password));
  const inUse = (complete || refusedByAll(facts.inUse) ? byAge.find(acceptedByAll) : undefined) ?? facts.inUse;
  const canSwitch = ({ uses }: L): boolean => uses !== inUse && acceptedByAll(inUse);
  // Switch a container back to the current password if it started with a newer one. Other servers may still refuse the
  // newer password, and sentinels that cannot log in would elect another master.
  const isAhead = ({ uses, startedWith = inUse }: L): boolean => byAge.indexOf(uses ?? startedWith) < byAge.indexOf(inUse);
  // A container starts with one password, and Sentinel never repeats a refused login. So a sentinel stays locked out of
  // such a container until it reconnects, and would replace it as master although it works.
  const wasRefused = (password: string): boolean =>
    logins.some(({ accepts, startedWith = password }) => startedWith !== password || !accepts.includes(password));
  const mayBeLockedOut = ({ part, uses }: L): boolean => {
    const possiblePasswords = uses === undefined ? others : [uses];
    return possiblePasswords.some(part === "sentinel" ? wasRefused : refusedByAll);
  };
  const urgent = asDefault.filter((login) => (!complete && isAhead(login)) || (canSwitch(login) && mayBeLockedOut(login)));
  // The others wait until the group is calm: a password change makes a sentinel reconnect, which can disturb an election.
  const behind = complete ? asDefault.filter((login) => canSwitch(login) && !urgent.includes(login)) : [];
  for (const login of calm ? [...urgent, ...behind] : urgent) steps.push({ kind: "use", login, password: inUse });
  return {
    steps,
    postponed: !calm && (behind.length > 0 || unneeded.length > 0),
    inUse,
    over: unneeded.filter((one) => managed.every(({ accepts }) => !accepts.includes(one))),
    waitingFor: logins.filter(({ startedWith }) => startedWith !== undefined && needed.includes(startedWith)),
    blockedBy: refusing.filter((login) => !outdated.includes(login)),
  };
}

/**
 * Decides the next steps of a password change in a running group (ADR 0062). Pure. Each step follows from what the
 * servers accept and use now, so a restart in between does no harm. All passwords are given as SHA-256 hashes, as `ACL
 * GETUSER` shows them.
 */
import type { Login } from "../../model/login.ts";

export interface PasswordFacts<L extends Login> {
  /** the password in the group's Secret */
  readonly wanted: string;
  /** other passwords with which a container of the group may have been started, newest first */
  readonly others: readonly string[];
  /** the password with which servers and sentinels currently log in to each other */
  readonly inUse: string;
  readonly logins: readonly L[];
  /** every Redis and Sentinel that may run has reported its login */
  readonly complete: boolean;
  /** the group has a master, and no change of master is under way */
  readonly calm: boolean;
}

export type PasswordStep<L extends Login> =
  /** make the user `default` accept these passwords too */
  | { readonly kind: "accept"; readonly login: L; readonly passwords: readonly string[] }
  /** make the server or sentinel log in to the others with this password */
  | { readonly kind: "use"; readonly login: L; readonly password: string }
  /** make the user `default` refuse these passwords */
  | { readonly kind: "refuse"; readonly login: L; readonly passwords: readonly string[] };

export interface PasswordPlan<L extends Login = Login> {
  readonly steps: readonly PasswordStep<L>[];
  /** true: some `use` steps wait until the group is `calm`, because they make sentinels reconnect */
  readonly postponed: boolean;
  /** the password with which all servers and sentinels can log in now */
  readonly inUse: string;
  /**
   * the passwords in `others` that can be forgotten: they are no longer needed, and every server whose rules redis-ha
   * manages refuses them
   */
  readonly over: readonly string[];
  /**
   * logins whose container was started with an older password; that password stays valid until the container restarts
   */
  readonly waitingFor: readonly L[];
  /**
   * logins that do not accept the wanted password, and that redis-ha must not change because a person set their rules
   */
  readonly blockedBy: readonly L[];
}

/**
 * Returns the next steps. The order is always the same. First, all servers accept every password that is still in use.
 * Then all servers log in with the wanted password. Last, they refuse each old password that no container has in its
 * environment any more.
 */
export function planPassword<L extends Login>(facts: PasswordFacts<L>): PasswordPlan<L> {
  const { wanted, others, logins, complete, calm } = facts;
  const acceptedByAll = (password: string): boolean => logins.every(({ accepts }) => accepts.includes(password));
  const asDefault = logins.filter(({ hasOwnUser }) => !hasOwnUser);
  const usedByAll = complete && acceptedByAll(wanted) && asDefault.every(({ uses }) => uses === wanted);
  const needed = others.filter((one) => !usedByAll || logins.some(({ startedWith }) => startedWith === one));
  const unneeded = others.filter((one) => !needed.includes(one));
  // A user can write an old list of passwords back to the Service. To keep a revoked password from becoming valid
  // again, add a former password only if some server still accepts it or was started with it.
  const present = needed.filter((one) => logins.some(({ accepts, startedWith }) => accepts.includes(one) || startedWith === one));
  const managed = logins.filter(({ userDecides }) => !userDecides);
  const steps: PasswordStep<L>[] = [];
  for (const login of managed) {
    const missing = [wanted, ...present].filter((one) => !login.accepts.includes(one));
    if (missing.length > 0) steps.push({ kind: "accept", login, passwords: missing });
    const superfluous = unneeded.filter((one) => login.accepts.includes(one));
    if (superfluous.length > 0) steps.push({ kind: "refuse", login, passwords: superfluous });
  }
  // The newest password first.
  const byAge = [wanted, ...others];
  // While a server does not answer, keep the current password: that server might not accept a newer one. But change the
  // password if all servers that answer refuse it, because the sentinels could not log in to the master with it.
  const isRefusedByAll = logins.length > 0 && logins.every(({ accepts }) => !accepts.includes(facts.inUse));
  const inUse = (complete || isRefusedByAll ? byAge.find(acceptedByAll) : undefined) ?? facts.inUse;
  const behind = complete && acceptedByAll(inUse) ? asDefault.filter(({ uses }) => uses !== inUse) : [];
  // A container that started with a newer password cannot log in to a server that does not accept that password yet.
  // Make that container use the older password, because sentinels that cannot log in would elect another master.
  const isAhead = ({ uses, startedWith = inUse }: L): boolean => byAge.indexOf(uses ?? startedWith) < byAge.indexOf(inUse);
  const ahead = complete ? [] : asDefault.filter(isAhead);
  // A sentinel reconnects when it gets another password, which can disturb an election. So logins with an older
  // password (`behind`) wait until the group is calm. Logins with a newer one (`ahead`) may be
  // unable to log in, so they are changed at once.
  for (const login of calm ? [...behind, ...ahead] : ahead) steps.push({ kind: "use", login, password: inUse });
  return {
    steps,
    postponed: !calm && behind.length > 0,
    inUse,
    over: unneeded.filter((one) => managed.every(({ accepts }) => !accepts.includes(one))),
    waitingFor: logins.filter(({ startedWith }) => startedWith !== undefined && needed.includes(startedWith)),
    blockedBy: logins.filter(({ userDecides, accepts }) => userDecides && !accepts.includes(wanted)),
  };
}

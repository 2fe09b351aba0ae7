/** The parts of one user's rules, and which of them mean the same on servers of different versions. Pure. */

/** Rules as ACL LIST has printed them, with the version of that server. */
export interface PrintedRules {
  /** undefined: there is no such user */
  readonly rules: string | undefined;
  readonly version: string;
}

const OF_LOGIN = /^(on|off|nopass|#.*)$/;
const OF_KEYS = /^[~%]/;
const OF_COMMANDS = /^[+-]/;
/** Redis 6.2 prints these commands, and later versions refuse their names. */
const OF_REMOVED_COMMANDS = /^[+-](host:|post|stralgo)$/;

const wordsOf = (rules: string): string[] => rules.split(" ").filter((word) => word !== "");

/** Without the parentheses of selectors. */
const bareWordsOf = (rules: string): string[] => wordsOf(rules).map((word) => word.replace(/^\(|\)$/g, ""));

/** The rules that decide who can log in. */
export const loginOf = (rules: string): string[] => wordsOf(rules).filter((word) => OF_LOGIN.test(word));

const permissionsOf = (rules: string): string[] => wordsOf(rules).filter((word) => !OF_LOGIN.test(word));

/** Two absent users have the same login. */
export function haveSameLogin(one: string | undefined, other: string | undefined): boolean {
  if (one === undefined || other === undefined) return one === other;
  return loginOf(one).sort().join(" ") === loginOf(other).sort().join(" ");
}

/** False if a user is absent. */
export function haveSamePermissions(one: string | undefined, other: string | undefined): boolean {
  return one !== undefined && other !== undefined && permissionsOf(one).join(" ") === permissionsOf(other).join(" ");
}

/** The permissions of `rules` with the login of `other`. */
export const withLoginOf = (other: string, rules: string): string => [...loginOf(other), ...permissionsOf(rules)].join(" ");

/** The hashes of a user's passwords, each with its `#`. */
export const passwordsOf = (rules: string): string[] => wordsOf(rules).filter((word) => word.startsWith("#"));

/** Lets a user accept these passwords too. One with `nopass` does so already. */
export function withPasswords(rules: string, passwords: readonly string[]): string {
  const login = new Set(loginOf(rules));
  const missing = passwords.filter((password) => !login.has(password));
  return missing.length === 0 || login.has("nopass") ? rules : [...login, ...missing, ...permissionsOf(rules)].join(" ");
}

/** Redis 6.2 and 7.0 do not print the commands as they were given. They compute rules that fit only their own commands. */
export const recomputesCommands = (version: string): boolean => /^redis (6\.|7\.0\.)/.test(version);

/**
 * Whether both may come from the same line of a configuration. Between versions, only the login and the keys are compared,
 * and the commands if both servers print them as they were given.
 */
export function areAlike(one: PrintedRules, other: PrintedRules): boolean {
  if (one.rules === undefined || other.rules === undefined || one.rules === other.rules) return one.rules === other.rules;
  // Each process prints recomputed rules in an order of its own.
  const sorted = (rules: string): string => bareWordsOf(rules).sort().join(" ");
  if (one.version === other.version) return recomputesCommands(one.version) && sorted(one.rules) === sorted(other.rules);
  const withCommands = !recomputesCommands(one.version) && !recomputesCommands(other.version);
  const portable = (rules: string): string =>
    bareWordsOf(rules)
      .filter((word) => OF_KEYS.test(word) || (withCommands && OF_COMMANDS.test(word)))
      .join(" ");
  return haveSameLogin(one.rules, other.rules) && portable(one.rules) === portable(other.rules);
}

export const withoutRemovedCommands = (rules: string): string =>
  wordsOf(rules)
    .filter((word) => !OF_REMOVED_COMMANDS.test(word))
    .join(" ");

/** Whether the user or one of its selectors may run a subcommand that is in the categories admin, dangerous and slow. */
function allows(rules: string, command: string, subcommand: string): boolean {
  const names = ["@all", "@admin", "@dangerous", "@slow", command, `${command}|${subcommand}`];
  const lastRule = (part: string): string | undefined => bareWordsOf(part).findLast((word) => names.includes(word.slice(1)));
  return rules.split(" (").some((part) => lastRule(part)?.startsWith("+"));
}

/** Whether CONFIG GET gives this user more rights than it could give itself. docker/boot/access.sh has the same rule. */
export const mayReadPassword = (rules: string): boolean =>
  loginOf(rules).includes("on") && allows(rules, "config", "get") && !allows(rules, "acl", "setuser");

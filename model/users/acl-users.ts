/** The ACL users of a Redis, and the rules for copying them to another server. Pure. */

import type { Declarations } from "../servers/start-checksums.ts";
import { short } from "../text/short.ts";
import { loginOf } from "./acl-rules.ts";

/**
 * The rules of each user, as ACL LIST prints them. They contain password hashes, so no message may show them. A role of
 * Valkey 9.2 counts as a user whose name begins with ROLE.
 */
export type UserRules = ReadonlyMap<string, string>;

export interface UserChange {
  readonly name: string;
  /** undefined: the user is to be deleted */
  readonly rules: string | undefined;
  /** the server has the right permissions already. They are not sent, because some versions do not print all of them */
  readonly isLoginOnly?: boolean;
}

/** No name of a user has a space. */
export const ROLE = "role ";

export const isRole = (name: string): boolean => name.startsWith(ROLE);

/** Why redis-ha does not know the users of a server. */
export type UsersProblem = "denied" | "too-many";

export interface UsersFact {
  readonly rules: UserRules;
  /** somebody has changed users since the server started, so they may differ from its configuration */
  readonly isChanged: boolean;
  /** the user `default` needs no password */
  readonly isOpen?: boolean;
  /** somebody has run ACL SAVE, so the ACL file is no longer only the manifest's */
  readonly isSaved: boolean;
  /** undefined: a pod of an earlier release, whose boot report has only `declaredUsers` */
  readonly declarations?: Declarations | undefined;
  /** the first words of the lines of ACL LIST that are neither users nor roles */
  readonly unknownKinds: readonly string[];
  /** the rules that redis-ha has last sent for each user. The server may have refused them, or print them in other words */
  readonly settled: ReadonlyMap<string, string | undefined>;
}

/** The users that each pod sets by itself from the Secret of the annotation `users-from`. */
export interface SecretUsers {
  readonly names: ReadonlySet<string>;
  /** "outdated": the Secret is being read again. "forbidden": redis-ha has no right to read it */
  readonly state: "current" | "outdated" | "forbidden";
}

/** Limits for the users of one server. The list is read every second, and a hostile server could send a megabyte. */
export const MAX_USERS = { count: 2000, characters: 512 * 1024 } as const;

export const DEFAULT_USER = "default";

/**
 * The commands that Sentinel, the replicas and redis-ha send as the user `default`, each with enough arguments for ACL
 * DRYRUN. `needed_commands` in docker/boot/acl.sh checks the same ones at the start, except those of ACL.
 */
export const NEEDED_COMMANDS: readonly string[] = [
  ...["ping", "info", "role", "multi", "exec", "config get save", "config set save x", "config rewrite", "client setname x"],
  ...["client kill type normal", "client pause 1", "client unpause", "script kill", "subscribe __sentinel__:hello"],
  ...["publish __sentinel__:hello x", "slaveof no one", "replicaof no one", "replconf ack 0", "psync ? -1"],
  ...["acl list", "acl setuser x"],
];

/** The changes that turn `present` into `wanted`. */
export function userChanges(wanted: UserRules, present: UserRules): UserChange[] {
  const changes: UserChange[] = [];
  for (const name of present.keys()) if (!wanted.has(name) && name !== DEFAULT_USER) changes.push({ name, rules: undefined });
  for (const [name, rules] of wanted) if (present.get(name) !== rules) changes.push({ name, rules });
  return changes;
}

/** Deleted users come first, because they are the most urgent. A role must exist before its users, and outlast them. */
export function inOrderOfSending<C extends UserChange>(changes: readonly C[]): C[] {
  const rank = ({ name, rules }: UserChange): number => {
    if (isRole(name)) return rules === undefined ? 3 : 1;
    return rules === undefined ? 0 : 2;
  };
  return changes.toSorted((a, b) => rank(a) - rank(b));
}

/** `reset` would also remove the login, and a role refuses it. */
const RESET_PERMISSIONS = ["resetkeys", "resetchannels", "clearselectors", "-@all"];

/** The command for one change. It replaces all rules at once, so a refusal leaves the user as it was. */
export function commandFor({ name, rules, isLoginOnly }: UserChange): string[] {
  if (isRole(name)) {
    const role = name.slice(ROLE.length);
    return rules === undefined
      ? ["ACL", "DELROLE", role]
      : ["ACL", "SETROLE", role, ...RESET_PERMISSIONS, "alldbs", ...rules.split(" ")];
  }
  if (rules === undefined) return ["ACL", "DELUSER", name];
  if (name === DEFAULT_USER) return ["ACL", "SETUSER", name, ...RESET_PERMISSIONS, ...rules.split(" ")];
  if (isLoginOnly === true) return ["ACL", "SETUSER", name, "resetpass", ...loginOf(rules)];
  return ["ACL", "SETUSER", name, "reset", "resetchannels", ...rules.split(" ")];
}

/** A user's name for a message. A name can have any length, and almost any character. */
export const printableName = (name: string): string => short(name, 64).replace(/[^\x20-\x7e…]/g, "?");

/** Gives a Redis or a Sentinel the users that policies/users/needed-users.ts has chosen. */
import { RULES, replicaPassword, USER, type Users } from "../../model/users/separate-users.ts";
import type { Link } from "../redis/link.ts";
import { hashOf } from "./logins.ts";

export interface UsersStep {
  readonly part: "redis" | "sentinel";
  /** the container was started with `redis-ha.io/users: separate`, so its configuration defines these ACL users */
  readonly startedSeparate: boolean;
  readonly users: Users;
  /** the passwords of redis-ha's own user (`USER.system`); the current password comes first */
  readonly passwords: readonly string[];
  /** whether to make a Redis log in to its master as `USER.replica`; false during an adoption or a release */
  readonly setsMasterUser: boolean;
}

const setUser = (name: string, rules: string, passwords: readonly string[] = []): string[] => [
  ...["ACL", "SETUSER", name, "on", ...passwords.map((one) => `#${hashOf(one)}`)],
  ...rules.split(" "),
];

/**
 * Returns the commands that set the ACL users of one server, without sending them. The commands are idempotent. They
 * disconnect a client only if they delete its user.
 */
export function aclCommands({ part, startedSeparate, users, passwords, setsMasterUser }: UsersStep): string[][] {
  if (!startedSeparate && users === "shared") return [["ACL", "DELUSER", USER.system, USER.replica]];
  const commands = [setUser(USER.system, RULES.system, passwords)];
  if (part === "redis") commands.push(setUser(USER.replica, RULES.replica, passwords.map(replicaPassword)));
  if (!startedSeparate) return commands;
  const limited = part === "redis" ? RULES.application : RULES.discovery;
  commands.push(setUser("default", users === "separate" ? limited : RULES.everything));
  const [password] = passwords;
  if (part === "redis" && setsMasterUser && password !== undefined)
    commands.push(["CONFIG", "SET", "masteruser", USER.replica, "masterauth", replicaPassword(password)]);
  return commands;
}

/** Sets the ACL users of one server. If any commands fail, rejects with the first error. */
export async function setUsers(link: Link, step: UsersStep): Promise<void> {
  for (const answer of await link.all(aclCommands(step))) if (answer instanceof Error) throw answer;
}

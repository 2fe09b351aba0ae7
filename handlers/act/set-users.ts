/** Gives a Redis or a Sentinel the users that decide/users/separate-users.ts has chosen. */
import { REASON } from "../../model/reasons.ts";
import { messageOf } from "../../model/text/error.ts";
import { hashOf } from "../../model/users/password-hash.ts";
import { replicaPassword } from "../../model/users/replica-password.ts";
import { RULES, type SetUsersAction, USER, type Users } from "../../model/users/separate-users.ts";
import { mustLogInAgain, noteGivenUsers } from "../observe/servers/given-users.ts";
import { type ActContext, type ActResult, DONE, failed } from "./context.ts";
import { use } from "./passwords.ts";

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

export async function setUsers(context: ActContext, action: SetUsersAction): Promise<ActResult> {
  const given = await Promise.all(action.servers.map((server) => giveUsers(context, action, server)));
  const loggedIn = await Promise.all(action.separate.map((uid) => logInAgain(context, uid)));
  return [...given, ...loggedIn].find(({ outcome }) => outcome === "failed") ?? DONE;
}

async function giveUsers(
  { links, log }: ActContext,
  { users, separate, setsMasterUser }: SetUsersAction,
  { pod, uid, part, startedSeparate, lastTry, lacksUsers }: SetUsersAction["servers"][number],
): Promise<ActResult> {
  const link = links.linkTo(uid, part);
  if (link === undefined) return DONE;
  const answers = await link.all(aclCommands({ part, startedSeparate, users, passwords: links.ownPasswords, setsMasterUser }));
  const error = answers.find((answer) => answer instanceof Error);
  noteGivenUsers(link, error === undefined ? users : undefined);
  if (error !== undefined) return failed(`the users of the ${part} of ${pod}: ${messageOf(error)}`);
  if (lastTry?.users !== users) log(REASON.UsersChanged, "the server has the users that the group needs", { pod, part, users });
  if (lacksUsers) for (const sentinel of separate.flatMap((one) => links.sentinelLink(one) ?? [])) mustLogInAgain.add(sentinel);
  return DONE;
}

/** A sentinel never repeats a refused login by itself, and would report that server as down for good. */
async function logInAgain({ links }: ActContext, uid: string): Promise<ActResult> {
  const link = links.sentinelLink(uid);
  if (link?.state !== "up" || links.own === undefined || !mustLogInAgain.has(link)) return DONE;
  try {
    await use(link, "sentinel", links.own.password, links.masterName);
  } catch (error) {
    return failed(`a sentinel could not log in again: ${messageOf(error)}`);
  }
  mustLogInAgain.delete(link);
  return DONE;
}

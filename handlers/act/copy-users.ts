/** Gives a server the ACL users of another one. No message shows a user's rules, because they contain password hashes. */

import type { RedisUp } from "../../model/facts.ts";
import { ownRedis } from "../../model/members.ts";
import type { CopyUsersAction } from "../../model/plan.ts";
import { REASON } from "../../model/reasons.ts";
import { listed, short } from "../../model/text/short.ts";
import { haveSamePermissions, withoutRemovedCommands } from "../../model/users/acl-rules.ts";
import {
  commandFor,
  DEFAULT_USER,
  inOrderOfSending,
  isRole,
  NEEDED_COMMANDS,
  printableName,
  type UserChange,
  type UserRules,
  userChanges,
} from "../../model/users/acl-users.ts";
import { isManagedUser } from "../decide/rules/managed-users.ts";
import { isRefusal } from "../observe/servers/refusal.ts";
import { ALL_USERS, readUsers } from "../observe/servers/users-reader.ts";
import type { Link } from "../redis/link.ts";
import { type ActContext, type ActResult, DONE, failed, refused, type Server, serverOf } from "./context.ts";

/** The number of commands in one write. A connection ends if one batch of replies has more than 128 errors. */
export const BATCH = 100;

export interface AnsweredChange extends UserChange {
  /** absent: the server has accepted the change */
  readonly refusal?: string;
}

export async function copyUsers(context: ActContext, { from, member, changes, save }: CopyUsersAction): Promise<ActResult> {
  const { name, link, address } = serverOf(context, member);
  if (link === undefined) return refused(`redis-ha is not connected to ${name}`);
  const answered = await sendUsers(serverOf(context, from).link, link, changes);
  await sendLogins(link, answered, ownRedis(member)?.users);
  const answeredNames = new Set(answered.map((change) => change.name));
  const unanswered = changes.filter((change) => !answeredNames.has(change.name));
  const isComplete = unanswered.length === 0;
  // Read the result at once: whatever differs in a later reading is the work of a client.
  const [list, saved] = await link.all(save && isComplete ? [ALL_USERS, ["ACL", "SAVE"]] : [ALL_USERS]);
  const isSaveAnswered = saved !== undefined && (!(saved instanceof Error) || isRefusal(saved));
  const reader = context.links.usersAt(address);
  reader?.readAgain(answered, isSaveAnswered, unanswered);
  reader?.take(link, list, ownRedis(member)?.runId);
  reportUsers(context, "the group", name, answered);
  if (saved instanceof Error && isSaveAnswered)
    context.say(
      REASON.UserRefused,
      `ACL SAVE has run in this group, but ${name} cannot write its ACL file. Make that file writable in every pod`,
    );
  return isComplete ? DONE : failed(`${name} has not answered all changes of users`);
}

/** A server that refuses a user's permissions must not keep that user's former password. */
async function sendLogins(target: Link, answered: readonly AnsweredChange[], present: RedisUp["users"]): Promise<void> {
  const hasLogin = (name: string): boolean =>
    typeof present === "object" && present.rules.has(name) && name !== DEFAULT_USER && !isRole(name);
  const refusals = answered.filter(({ name, rules, refusal }) => refusal !== undefined && rules !== undefined && hasLogin(name));
  const logins = refusals.map(({ name, rules }) => ({ name, rules, isLoginOnly: true }));
  await sendInBatches(target, logins);
}

/** Sends the changes to `target`, and returns those that it has accepted or refused. Stops when it no longer answers. */
export async function sendUsers(
  source: Link | undefined,
  target: Link,
  changes: readonly UserChange[],
): Promise<AnsweredChange[]> {
  const ofDefault = changes.find(({ name }) => name === DEFAULT_USER);
  const verdict = ofDefault === undefined ? "fit" : await checkDefault(source);
  const unfit = ofDefault !== undefined && typeof verdict === "object" ? [{ ...ofDefault, ...verdict }] : [];
  const open = changes.filter(({ name }) => name !== DEFAULT_USER || verdict === "fit");
  return [...unfit, ...(await sendInBatches(target, inOrderOfSending(open)))];
}

async function sendInBatches(target: Link, changes: readonly UserChange[]): Promise<AnsweredChange[]> {
  const answered: AnsweredChange[] = [];
  for (let at = 0; at < changes.length; at += BATCH) {
    const batch = changes.slice(at, at + BATCH);
    const replies = await target.all(batch.map(commandFor));
    for (const [index, change] of batch.entries()) {
      const reply = await withSecondTry(target, change, replies[index]);
      if (!(reply instanceof Error)) answered.push(change);
      else if (isRefusal(reply)) answered.push({ ...change, refusal: withoutHashes(reply.message) });
      else return answered;
    }
  }
  return answered;
}

/** Sends refused rules again without the commands that newer servers no longer have. Returns the last reply. */
async function withSecondTry(target: Link, change: UserChange, reply: unknown): Promise<unknown> {
  if (!(reply instanceof Error) || !isRefusal(reply) || change.rules === undefined) return reply;
  const rules = withoutRemovedCommands(change.rules);
  return rules === change.rules ? reply : (await target.all([commandFor({ ...change, rules })]))[0];
}

const withoutHashes = (message: string): string => short(message.replace(/[0-9a-f]{16,}/gi, "(secret)"), 200);

/** Whether a group still works with the permissions that the user `default` has on this server. */
async function checkDefault(source: Link | undefined): Promise<"fit" | "silent" | { readonly refusal: string }> {
  const replies = await source?.all(NEEDED_COMMANDS.map((command) => ["ACL", "DRYRUN", DEFAULT_USER, ...command.split(" ")]));
  if (replies === undefined || replies.some((reply) => reply instanceof Error && !isRefusal(reply))) return "silent";
  if (replies.some((reply) => reply instanceof Error)) return { refusal: "redis-ha needs ACL DRYRUN to check its permissions" };
  const lacking = NEEDED_COMMANDS.filter((_, at) => replies[at] !== "OK").map((command) => command.replace(/ x$/, ""));
  return lacking.length === 0 ? "fit" : { refusal: `its permissions forbid commands that a group needs: ${listed(lacking, 5)}` };
}

export function reportUsers(context: ActContext, from: string, to: string, answered: readonly AnsweredChange[]): void {
  const done = answered.filter(({ refusal }) => refusal === undefined);
  const names = done.map(({ name, rules }) => `${printableName(name)}${rules === undefined ? " (deleted)" : ""}`);
  if (done.length > 0) context.say(REASON.UsersCopied, `${to} got the changes of users from ${from}: ${listed(names)}`);
  const refusals = answered.flatMap(({ name, refusal }) => (refusal === undefined ? [] : `${printableName(name)} (${refusal})`));
  if (refusals.length > 0)
    context.say(
      REASON.UserRefused,
      `${to} cannot take these users from ${from}: ${listed(refusals, 3)}. Change their rules on the master: ${to} keeps its former permissions for them`,
    );
}

/**
 * Copies what has changed on `old` since its users were `known`, and returns its users. A pause of writes does not stop
 * ACL commands, so a planned change of master calls this when the clients have left the old master. Never rejects.
 */
export async function copyLateUsers(
  context: ActContext,
  old: Server,
  known: UserRules | undefined,
  targets: readonly Server[],
): Promise<UserRules | undefined> {
  const users = known === undefined || old.link === undefined ? undefined : await readUsers(old.link);
  if (known === undefined || typeof users !== "object") return known;
  const reader = context.links.usersAt(old.address);
  const changes = userChanges(users, known)
    .filter((change) => !isManagedUser(context.facts, change.name) && reader?.isCopy(change) !== true)
    .map((change) => ({ ...change, isLoginOnly: haveSamePermissions(change.rules, known.get(change.name)) }));
  if (changes.length === 0) return users;
  reader?.readAgain();
  const copyTo = async ({ name, link, address }: Server): Promise<boolean> => {
    const answered = link === undefined ? [] : await sendUsers(old.link, link, changes);
    // The group's record does not have these changes yet, so they must look like those of a client.
    context.links.usersAt(address)?.readAgain();
    reportUsers(context, old.name, name, answered);
    return answered.length === changes.length;
  };
  return (await Promise.all(targets.map(copyTo))).includes(false) ? known : users;
}

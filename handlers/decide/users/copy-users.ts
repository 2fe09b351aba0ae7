/** Gives each server the users that are in force in its group (judge-user.ts, docs/design/security.md). */

import type { GroupFacts } from "../../../model/facts.ts";
import type { Action, Notice } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { listed } from "../../../model/text/short.ts";
import { haveSamePermissions } from "../../../model/users/acl-rules.ts";
import { DEFAULT_USER, MAX_USERS, type UserChange, type UsersProblem } from "../../../model/users/acl-users.ts";
import { rulesInForce, type UserRecord } from "../../../model/users/user-record.ts";
import { NOTHING, type Policy, type Step } from "../policy.ts";
import { rulesFor } from "./judge-user.ts";
import { atStartOf, lineOn, mayBeSaved, type ReadServer, readServers } from "./update-user-record.ts";

/** The maximum number of servers that one round updates. Later rounds update the rest. */
const MAX_SERVERS = 16;

/** For the master, and while there is none for each server that may become it. A restart has brought revoked passwords back. */
export const restoreUsers: Policy = ({ facts, found }) => {
  const isDue = ({ member }: ReadServer): boolean => found.kind !== "confirmed" || member.pod.uid === found.member.pod.uid;
  return { actions: actionsFor(facts, isDue) };
};

/** A replica gets the users even while it copies the data, so that it never serves without them. */
export const copyUsers: Policy = ({ facts, found }) => {
  if (found.kind !== "confirmed" || !facts.leading) return NOTHING;
  const { users } = found.redis;
  if (users === undefined || !facts.members.some(({ pod }) => pod.hasRedis && pod.uid !== found.member.pod.uid)) return NOTHING;
  if (typeof users === "string") return notCopied(WHY[users]);
  if (facts.secretUsers?.state === "forbidden") return notCopied(forbiddenSecret(facts));
  if (facts.secretUsers?.state === "outdated") return NOTHING;
  const actions = actionsFor(facts, ({ redis }) => redis.role === "replica");
  return users.unknownKinds.length === 0 ? { actions } : { actions, notices: [unknownLines(users.unknownKinds)] };
};

function actionsFor(facts: GroupFacts, isDue: (server: ReadServer) => boolean): Action[] {
  const record = facts.userRecord;
  if (record === undefined) return [];
  const servers = readServers(facts);
  const hasSaved = servers.some(({ users }) => users.isSaved);
  // The permissions of `default` are first tried on a server that has them.
  const ofDefault = record.users.get(DEFAULT_USER);
  const source = ofDefault && servers.find(({ users }) => users.rules.get(DEFAULT_USER) === rulesInForce(ofDefault).rules);
  const actions = servers.filter(isDue).flatMap((server): Action[] => {
    const { member, redis, users } = server;
    const changes = changesFor(record, server).filter(({ name }) => name !== DEFAULT_USER || source !== undefined);
    const isSaveDue = changes.length > 0 ? hasSaved : hasSaved && !users.isSaved && redis.role === "replica";
    const save = isSaveDue && redis.report?.defaultUser === "aclfile";
    return changes.length === 0 && !save ? [] : [{ kind: "copy-users", from: source?.member ?? member, member, changes, save }];
  });
  return actions.slice(0, MAX_SERVERS);
}

function changesFor(record: UserRecord, server: ReadServer): UserChange[] {
  const { member, redis, users } = server;
  const seen = record.servers.get(member.pod.uid);
  if (seen?.runId !== redis.runId) return [];
  const isFileSaved = mayBeSaved(server, record.isSaved);
  const hasOwnProbe = member.pod.hasOwnProbe === true;
  return [...record.users].flatMap(([name, entry]) => {
    const present = users.rules.get(name);
    const isUpToDate = present === rulesInForce(entry).rules && (entry.change !== undefined || !seen.atStart.has(name));
    if (isUpToDate) return [];
    const user = { line: lineOn(server, name), version: redis.version, mayBeSaved: isFileSaved, hasOwnProbe, rules: present };
    const rules = rulesFor(entry, user, atStartOf(seen, name));
    const wasSent = users.settled.has(name) && users.settled.get(name) === rules;
    return rules === present || wasSent ? [] : [{ name, rules, isLoginOnly: haveSamePermissions(rules, present) }];
  });
}

const unknownLines = (kinds: readonly string[]): Notice => ({
  reason: REASON.UsersNotCopied,
  message: `ACL LIST on the master has lines of a kind that this release of redis-ha does not know, and does not copy: ${listed(kinds)}. Put them into the configuration of all pods`,
});

const WHY: Readonly<Record<UsersProblem, string>> = {
  denied: "the master refuses ACL LIST. If you change users at run time, add +acl to the rules of the user default",
  "too-many": `the master has more than ${MAX_USERS.count} users, or more than ${MAX_USERS.characters / 1024} KiB of rules. Delete some, or make each change on every pod`,
};

const forbiddenSecret = ({ settings }: GroupFacts): string =>
  `redis-ha may not read the Secret ${settings.usersFromSecret ?? "of the annotation users-from"}, so it cannot tell that Secret's users from the others. If you change users at run time, let the handlers get that Secret`;

const notCopied = (why: string): Step => ({
  actions: [],
  notices: [{ reason: REASON.UsersNotCopied, message: `changes with ACL do not reach the replicas, because ${why}` }],
});

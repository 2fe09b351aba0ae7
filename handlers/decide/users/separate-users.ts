/**
 * Gives all servers and sentinels the ACL users that the group needs (docs/design/security.md), and removes these users when no pod
 * has `redis-ha.io/users: separate` any more. Does nothing for a group that never had this annotation.
 */

import type { Action } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { SECRETS } from "../../../model/timing.ts";
import type { GivenUsers, Users } from "../../../model/users/separate-users.ts";
import { type Context, NOTHING, type Policy, type Step } from "../policy.ts";
import { usersOf } from "./needed-users.ts";

const MESSAGE = {
  separate: "all pods have separate users now: applications can no longer change replication, users or modules, or stop a server",
  shared: "no pod has separate users any more: applications have all rights again",
} as const;

export const separateUsers: Policy = (context): Step => {
  const { facts, memory } = context;
  if (!facts.leading) return { actions: [], memory: { usersOfAll: undefined } };
  const pods = [...facts.members, ...(facts.lost ?? [])].map(({ pod }) => pod).filter(({ ended }) => !ended);
  const hasOutsiders = facts.outsiders.length > 0;
  const users = usersOf({ pods, outsiders: hasOutsiders });
  const all = facts.givenUsers;
  if (all === undefined || (users === "shared" && (memory.usersOfAll ?? "shared") === "shared")) return NOTHING;

  const servers = all
    .filter((server) => server.isConnected && isDue(context, server, users))
    .map((server) => ({ ...server, lacksUsers: !server.startedSeparate && !has(context, server, users) }));
  const separate = pods.filter(({ settings }) => settings.users !== undefined).map(({ uid }) => uid);
  const isNeeded = servers.length > 0 || all.some(({ isConnected, mustLogInAgain }) => isConnected && mustLogInAgain);
  const actions: Action[] = isNeeded ? [{ kind: "set-users", users, servers, separate, setsMasterUser: !hasOutsiders }] : [];

  const haveAll = all.every((server) => server.isConnected && has(context, server, users));
  if (!haveAll || users === memory.usersOfAll) return { actions };
  const isNews = memory.usersOfAll !== undefined && users !== "both";
  const notices = isNews ? [{ reason: REASON.UsersChanged, message: MESSAGE[users] }] : [];
  return { actions, notices, memory: { usersOfAll: users } };
};

/** The last try, unless the server may have restarted since, or another leader may have changed its users. */
function currentTry({ memory }: Context, { lastTry }: GivenUsers): GivenUsers["lastTry"] {
  const isCurrent = lastTry !== undefined && !lastTry.isOlderThanLink && lastTry.at >= (memory.leadingSince ?? 0);
  return isCurrent ? lastTry : undefined;
}

const has = (context: Context, server: GivenUsers, users: Users): boolean => currentTry(context, server)?.users === users;

function isDue(context: Context, server: GivenUsers, users: Users): boolean {
  const last = currentTry(context, server);
  if (last === undefined || (last.users !== undefined && last.users !== users)) return true;
  const isUnsettled = last.users === undefined || (context.state ?? "ok") !== "ok";
  return isUnsettled && context.facts.at - last.at > SECRETS.usersAgainMs;
}

/**
 * Reports a running group that admits somebody whom its configuration keeps out. A new group refuses such a configuration
 * (docker/boot/access.sh). Pure.
 */
import { ADVICE } from "../../../model/advice/catalogue.ts";
import { workloadIn } from "../../../model/advice/kubectl.ts";
import { serverOf } from "../../../model/advice/servers.ts";
import type { GroupFacts } from "../../../model/facts.ts";
import { redisUp } from "../../../model/members.ts";
import type { Action, Notice } from "../../../model/plan.ts";
import { isClaim, REASON } from "../../../model/reasons.ts";
import type { BootReport } from "../../../model/servers/boot-report.ts";
import { isNamed } from "../../../model/servers/start-checksums.ts";
import { withHelp } from "../../../model/status/causes.ts";
import { listed } from "../../../model/text/short.ts";
import { mayReadPassword } from "../../../model/users/acl-rules.ts";
import { DEFAULT_USER, isRole, printableName } from "../../../model/users/acl-users.ts";
import type { Context, Policy, Step } from "../policy.ts";

export const widerAccess: Policy = (context): Step => {
  const notice = openToPods(context.facts) ?? passwordShown(context);
  return { actions: letStart(context.facts), notices: notice === undefined ? [] : [notice] };
};

/** After a total outage no sentinel can tell a pod that its group is not new. */
function letStart({ leading, masterService, members }: GroupFacts): Action[] {
  const record = masterService?.record;
  if (!leading || record === undefined || isClaim(record)) return [];
  return members
    .filter(({ pod }) => pod.wasTakenForNew === true && !pod.terminating && !pod.ended)
    .map(({ pod }) => ({ kind: "mark-pod", pod, role: undefined, inSync: undefined, groupRuns: true }));
}

function openToPods(facts: GroupFacts): Notice | undefined {
  const server = redisUp(facts).find(({ member, redis }) => redis.report?.overridden !== undefined && !member.pod.terminating);
  if (server === undefined) return undefined;
  const cause = `the configuration's line '${server.redis.report?.overridden}' would keep other pods out, but they can connect to the servers of a group`;
  const advice = ADVICE.removeRestriction(workloadIn(facts.group.namespace, server.member.pod.workload));
  return { reason: REASON.AccessWidened, message: withHelp(cause, advice.text) };
}

/** Whether the user's configuration has the password only in an ACL rule, where CONFIG GET does not show it. */
export const hidesPassword = (report: BootReport | undefined): boolean =>
  report?.named !== undefined && report.defaultUser !== "requirepass" && !isNamed(report.named, "requirepass");

function passwordShown({ facts, found }: Context): Notice | undefined {
  if (found.kind !== "confirmed" || facts.hasPassword !== true) return undefined;
  const { report, users } = found.redis;
  if (!hidesPassword(report) || typeof users !== "object") return undefined;
  const readers = [...users.rules].filter(([name, rules]) => name !== DEFAULT_USER && !isRole(name) && mayReadPassword(rules));
  const names = readers.map(([name]) => printableName(name)).sort();
  if (names[0] === undefined) return undefined;
  const cause = `these users can read the password of the user default with CONFIG GET, because replicas need it in a setting: ${listed(names)}`;
  const advice = ADVICE.denyConfigGet(serverOf(facts, found.member.pod.name), names[0]);
  return { reason: REASON.AccessWidened, message: withHelp(cause, advice.text) };
}

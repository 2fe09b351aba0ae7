/** Gives the server that is to take over the settings and users of the old one, and reports what is lost. */
import { PATH } from "../../kube/paths.ts";
import type { Service } from "../../kube/types.ts";
import { type CarriedRecord, configurationLine, MAX_CARRIED } from "../../model/adoption/carried.ts";
import type { Difference } from "../../model/adoption/comparison.ts";
import { MARK } from "../../model/names.ts";
import type { CarryOverAction } from "../../model/plan.ts";
import { REASON } from "../../model/reasons.ts";
import { messageOf } from "../../model/text/error.ts";
import { listed, short } from "../../model/text/short.ts";
import { isRole, printableName } from "../../model/users/acl-users.ts";
import { attemptsAt, type CarryAttempts } from "../observe/servers/carry-attempts.ts";
import { isRefusal } from "../observe/servers/refusal.ts";
import type { Link } from "../redis/link.ts";
import { type ActContext, type ActResult, DONE, failed, refused } from "./context.ts";
import { BATCH, sendUsers } from "./copy-users.ts";

type Setting = Extract<Difference, { readonly kind: "setting" }>;

export async function carryOver(context: ActContext, action: CarryOverAction): Promise<ActResult> {
  const { from, to, differences } = action;
  const target = context.links.anyLinkAt(to.address);
  if (target === undefined) return refused(`redis-ha is not connected to ${to.name}`);
  const attempts = attemptsAt(target, to.redis.runId);
  const carried = differences.filter(({ verdict }) => verdict === "carry");
  const settings = await sendSettings(
    target,
    attempts,
    carried.filter((one) => one.kind === "setting"),
  );
  const users = await sendUsers(
    context.links.anyLinkAt(from.address),
    target,
    carried.filter((one) => one.kind === "user"),
  );
  for (const { name, rules, refusal } of users) attempts.note({ kind: "user", name, rules, verdict: "carry" }, { refusal });
  const got = [
    ...settings.map(({ name, old }) => configurationLine(name, printableName(old))),
    ...users
      .filter(({ refusal }) => refusal === undefined)
      .map(({ name, rules }) => `${isRole(name) ? "" : "user "}${printableName(name)}${rules === undefined ? " (deleted)" : ""}`),
  ];
  if (got.length > 0) {
    const advice =
      to.redis.report === undefined ? "They end with its next restart" : "redis-ha doctor says how to make them last";
    context.say(REASON.CarriedOver, `${to.name} got from ${from.name} what its manifest lacks: ${listed(got)}. ${advice}`);
  }
  reportLosses(context, action, attempts);
  return await record(context, action, settings);
}

/** Returns the settings that the server has accepted. */
async function sendSettings(target: Link, attempts: CarryAttempts, settings: readonly Setting[]): Promise<Setting[]> {
  const accepted: Setting[] = [];
  for (let at = 0; at < settings.length; at += BATCH) {
    const batch = settings.slice(at, at + BATCH);
    // One command for each setting: a combined command fails as a whole if the server refuses one.
    const replies = await target.all(batch.map(({ name, old }) => ["CONFIG", "SET", name, old]));
    for (const [index, setting] of batch.entries()) {
      const reply = replies[index];
      if (reply instanceof Error && !isRefusal(reply)) return accepted;
      attempts.note(setting, { refusal: reply instanceof Error ? short(reply.message, 200) : undefined });
      if (!(reply instanceof Error)) accepted.push(setting);
    }
  }
  return accepted;
}

function reportLosses(context: ActContext, { from, to, differences }: CarryOverAction, attempts: CarryAttempts): void {
  const losses = differences.filter(({ verdict }) => verdict === "report");
  if (losses.length === 0) return;
  for (const loss of losses) attempts.note(loss, { ...attempts.of(loss), isReported: true });
  context.say(
    REASON.NotCarriedOver,
    `${to.name} takes over from ${from.name} without: ${listed(losses.map(lossInWords), 10)}. Write into your manifest what you need of these`,
  );
}

function lossInWords(loss: Difference): string {
  const name = printableName(loss.name);
  const why = loss.refusal === undefined ? "" : ` (${loss.refusal})`;
  if (loss.kind === "unread") return `what ${name} would show (a server refuses that command, or has too many entries)`;
  return loss.kind === "setting" ? `${configurationLine(name, printableName(loss.old))}${why}` : `the ${loss.kind} ${name}${why}`;
}

/** Records the carried settings on the master Service, for `doctor`. A plain Redis needs no record. */
async function record(context: ActContext, { to }: CarryOverAction, settings: readonly Setting[]): Promise<ActResult> {
  const service = context.facts.masterService;
  const configuration = to.redis.report?.configuration;
  if (settings.length === 0 || service === undefined || configuration === undefined) return DONE;
  const earlier = service.carried?.configuration === configuration ? service.carried.started : {};
  const added = Object.fromEntries(settings.map(({ name, next }) => [name, next.slice(0, MAX_CARRIED.value)]));
  const started = Object.fromEntries(Object.entries({ ...added, ...earlier }).slice(0, MAX_CARRIED.settings));
  const annotations = { [MARK.carried]: JSON.stringify({ configuration, started } satisfies CarriedRecord) };
  try {
    const path = PATH.services(context.group.namespace, service.name);
    context.learnService(await context.kube.mergePatch<Service>(path, { metadata: { annotations } }));
    return DONE;
  } catch (error) {
    return failed(`the settings of the plain Redis could not be recorded on the Service ${service.name}: ${messageOf(error)}`);
  }
}

/**
 * Completes an adoption. A Redis of the group, called the copy, has replicated the data of a plain Redis, which runs
 * without redis-ha. The copy now replaces the plain Redis as master.
 */

import { TLS_REPLICATION } from "../../model/names.ts";
import type { AdoptAction } from "../../model/plan.ts";
import { REASON } from "../../model/reasons.ts";
import { milliseconds } from "../../model/text/amounts.ts";
import { type ActContext, type ActResult, DONE, failed, NOT_LEADING, refused, type Server, serverOf } from "./context.ts";
import { copyLateUsers } from "./copy-users.ts";
import { isDemoted } from "./demote.ts";
import { Stopwatch } from "./keep-timeline.ts";
import { Pause } from "./pause.ts";
import { replicationOf } from "./replication-info.ts";
import { retireLeft } from "./retire.ts";
import { promoteCopy } from "./sync-with-plain.ts";
import { type NotPromoted, type Paused, type Promoted, transfer } from "./transfer.ts";

export async function adopt(context: ActContext, { member, outsider, epoch, after }: AdoptAction): Promise<ActResult> {
  const copy = serverOf(context, member);
  const link = context.links.outsiderLinkAt(outsider.address)?.link;
  if (copy.link === undefined || link === undefined)
    return refused(`redis-ha is not connected to both ${copy.name} and ${outsider.pod}`);
  const stopwatch = new Stopwatch("handover", "adoption", outsider.pod);
  // The plain server becomes a replica of the copy, so it needs the group's password, and TLS if it has that.
  const setMasterauth = ["CONFIG", "SET", "masterauth", context.links.password ?? ""];
  await link.call(setMasterauth).catch(() => undefined);
  if (outsider.hasTls) await link.call(["CONFIG", "SET", TLS_REPLICATION, "yes"]).catch(() => undefined);
  const old = { name: outsider.pod, address: outsider.address, link };
  if (after === "routed") {
    if (!context.leading()) return refused(NOT_LEADING);
    await copy.link.call(setMasterauth).catch(() => undefined);
    const demotion = await retireLeft(context, new Pause(context, link, old.address), copy);
    return isDemoted(demotion) ? DONE : failed(`${outsider.pod} could not be demoted: ${demotion.why}`);
  }
  const end = await transfer(context, {
    old,
    stopwatch,
    // No sentinel watches the group yet.
    sentinels: [],
    majority: 1,
    promote: async (paused) => {
      const promoted = after === "promoted" ? await keepCopy(copy, paused) : await promoteCopy(copy, paused);
      return promoted.done ? { ...promoted, record: { pod: member.pod, epoch, reason: REASON.Adopted } } : promoted;
    },
  });
  if (!end.done) return end.result;
  context.background(end.disconnected);
  await copyLateUsers(context, old, context.facts.comparison?.result?.users, [copy]);
  // Set masterauth on the copy only after the transfer has succeeded. A failed transfer makes the copy replicate from
  // the plain server again. That server may have no password, and would then refuse the login.
  await copy.link.call(setMasterauth).catch(() => undefined);
  // A later round tries the patch again (policies `bootstrap` and `route`).
  if (end.routed.outcome !== "done")
    return failed(
      `${copy.name} has the data of ${outsider.pod}, but the selector of the Service could not be changed yet: ${end.routed.why}`,
    );
  // Clients wait at the paused server until they are disconnected from it.
  const waitedMs = stopwatch.timeline.steps.find(({ step }) => step === "cut")?.ms ?? stopwatch.elapsedMs;
  context.say(
    REASON.Adopted,
    `${copy.name} has copied the data of ${outsider.pod} and is the master now; clients waited ${milliseconds(Math.round(waitedMs))}`,
    { steps: stopwatch.text() },
  );
  return DONE;
}

/** Keeps a copy that is a master already, unless the plain server has taken a write since that promotion. */
async function keepCopy(copy: Server, { old, extend }: Paused): Promise<Promoted | NotPromoted> {
  const [why, plain, promoted] = await Promise.all([extend([]), replicationOf(old), replicationOf(copy.link)]);
  if (why !== undefined) return { done: false, why };
  const hasEveryWrite = Number(plain?.get("master_repl_offset")) < Number(promoted?.get("second_repl_offset"));
  return hasEveryWrite ? { done: true, master: copy } : { done: false, why: `${copy.name} may lack the newest writes` };
}

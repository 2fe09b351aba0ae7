/**
 * Completes an adoption. A Redis of the group, called the copy, has replicated the data of a plain Redis, which runs
 * without redis-ha. The copy now replaces the plain Redis as master.
 */
import type { AdoptAction } from "../../model/plan.ts";
import { REASON } from "../../model/reasons.ts";
import { TRANSFER } from "../../model/timing.ts";
import { type ActContext, type ActResult, DONE, failed, refused, serverOf } from "./context.ts";
import { promoteCopy } from "./copy.ts";
import { cutLate } from "./cut.ts";
import { Stopwatch } from "./keep-timeline.ts";
import { transfer } from "./transfer.ts";

export async function adopt(context: ActContext, { member, outsider, epoch }: AdoptAction): Promise<ActResult> {
  const copy = serverOf(context, member);
  const link = context.links.outsiderLinkAt(outsider.address)?.link;
  if (copy.link === undefined || link === undefined)
    return refused(`redis-ha is not connected to both ${copy.name} and ${outsider.pod}`);
  const stopwatch = new Stopwatch("handover", "adoption", outsider.pod);
  // The plain server becomes a replica of the copy, so it needs the group's password.
  const setMasterauth = ["CONFIG", "SET", "masterauth", context.links.password ?? ""];
  await link.call(setMasterauth).catch(() => undefined);
  const end = await transfer(context, {
    old: { name: outsider.pod, address: outsider.address, link },
    stopwatch,
    // No sentinel watches the group yet.
    sentinels: [],
    majority: 1,
    promote: async (paused) => {
      const promoted = await promoteCopy(copy, paused);
      return promoted.done ? { ...promoted, record: { pod: member.pod, epoch, reason: REASON.Adopted } } : promoted;
    },
    demoteMs: TRANSFER.demoteMs.adopt,
  });
  if (!end.done) return end.result;
  context.background(end.disconnected);
  // Set masterauth on the copy only after the transfer has succeeded. A failed transfer makes the copy replicate from
  // the plain server again. That server may have no password, and would then refuse the login.
  await copy.link.call(setMasterauth).catch(() => undefined);
  if (end.routed.outcome !== "done") {
    // The Service could not be updated. A later round retries that (policies `bootstrap` and `route`), but does not
    // disconnect the plain server's clients. So wait for the update in the background, and disconnect them afterwards.
    context.background(cutLate(context, { link, from: outsider.address.ip, to: copy.address.ip }));
    return failed(
      `${copy.name} has the data of ${outsider.pod}, but the selector of the Service could not be changed yet: ${end.routed.why}`,
    );
  }
  context.say(REASON.Adopted, `${copy.name} has copied the data of ${outsider.pod} and is the master now; ${stopwatch.text()}`);
  return DONE;
}

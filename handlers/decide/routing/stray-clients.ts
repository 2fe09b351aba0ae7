/**
 * Disconnects the clients that are at a replica by mistake, so that they resolve their name and connect again. Many libraries do
 * that only when their connection closes, and some cause no error there: a replica accepts PUBLISH (docs/design/switchover.md).
 */
import { headlessNames } from "../../../model/adoption/services.ts";
import type { GroupFacts, MemberFact } from "../../../model/facts.ts";
import { ownRedis } from "../../../model/members.ts";
import type { DisconnectAction } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import type { Disconnections } from "../../../model/servers/client-errors.ts";
import { NAMES, ROUTING } from "../../../model/timing.ts";
import { goesOn } from "../diagnosis/error-series.ts";
import type { Context, Policy, Step } from "../policy.ts";

const NEVER = Number.NEGATIVE_INFINITY;

export const strayClients: Policy = (context): Step => {
  const { facts, found, memory } = context;
  // Until the Service leads to a master, clients have no better place.
  const mayAct = facts.leading && found.kind === "confirmed" && facts.endpoints.includes(found.member.pod.uid);
  const actions: DisconnectAction[] = [];
  const disconnections = new Map<string, Disconnections>();
  for (const member of facts.members) {
    const { pod } = member;
    const last = { routedAt: NEVER, allAt: NEVER, writersAt: NEVER, ...memory.disconnections?.get(pod.uid) };
    last.routedAt = facts.endpoints.includes(pod.uid) ? facts.at : Math.max(last.routedAt, replacedAt(member, facts));
    disconnections.set(pod.uid, last);
    if (!mayAct || ownRedis(member)?.role !== "replica") continue;
    const refusedAt = memory.clientErrors?.counts.get(pod.uid)?.refusedAt ?? NEVER;
    const isFirst = facts.at - Math.max(last.allAt, last.writersAt) >= NAMES.strayQuietMs;
    // A client that keeps coming back has the wrong address, so it is disconnected less often.
    const pauseMs = goesOn(memory.clientErrors?.readOnly, NAMES.settleMs) ? NAMES.disconnectLastingMs : NAMES.disconnectMs;
    const isDue = (at: number): boolean => at > last.allAt && at <= facts.at && facts.at - at < NAMES.catchUpMs;
    if (timesForAll(context, last.routedAt, refusedAt).some(isDue)) {
      actions.push({ kind: "disconnect-all", member, isFirst });
      last.allAt = facts.at;
    } else if (refusedAt > Math.max(last.allAt, last.writersAt) && facts.at - last.writersAt >= pauseMs) {
      actions.push({ kind: "disconnect-writers", member, isFirst, withScripts: facts.at - last.routedAt < NAMES.settleMs });
      last.writersAt = facts.at;
    }
  }
  return { actions, memory: { disconnections } };
};

/** When the last master at this address got its successor. A process that has not seen the change reads it from the records. */
function replacedAt({ pod }: MemberFact, { masterService, at, wallTime }: GroupFacts): number {
  const { record, history = [] } = masterService ?? {};
  const successor = [record, ...history][history.findIndex(({ ip }) => ip === pod.ip)];
  return successor === undefined ? NEVER : at - Math.max(0, wallTime - Date.parse(successor.since));
}

/** The times at which a replica loses all its clients. */
function timesForAll({ facts, memory }: Context, routedAt: number, refusedAt: number): number[] {
  const narrowedAt = memory.services?.narrowedAt ?? NEVER;
  const reason = facts.masterService?.record?.reason;
  // Each other change of master disconnects by itself, as soon as kube-proxy has followed.
  const uncutAt = reason === REASON.Restored || reason === REASON.RestoreFailed ? Math.max(routedAt, narrowedAt) : narrowedAt;
  const hasHeadlessName = headlessNames(facts.userServices).length > 0;
  const afterCaches = NAMES.cachesExpiredMs.map((ms) => Math.max(routedAt, narrowedAt) + ms);
  const hasRefusedAround = (at: number): boolean => Math.abs(at - refusedAt) < NAMES.strayForMs;
  return [uncutAt + ROUTING.waitMs, ...afterCaches.filter((at) => hasHeadlessName || hasRefusedAround(at))];
}

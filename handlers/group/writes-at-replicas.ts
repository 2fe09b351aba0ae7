/** Reports that clients go on writing to a replica, with the Services that lead there. */
import { ADVICE } from "../../model/advice/catalogue.ts";
import type { GroupFacts, GroupId, WayToReplica } from "../../model/facts.ts";
import { ifRead } from "../../model/lookup.ts";
import { replicasServiceName } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { withHelp } from "../../model/status/causes.ts";
import { listed } from "../../model/text/short.ts";
import type { GroupNotifier } from "./notifier.ts";
import type { GroupOptions } from "./source.ts";

/** Pure. A server cannot tell through which Service a client came, so all are named. */
export function strayWritesMessage(group: GroupId, masterService: string, ways: readonly WayToReplica[]): string {
  const what = "clients go on writing to a replica, and get READONLY";
  const mendable = ways.filter(({ mayFollow }) => mayFollow);
  if (mendable.length === 0) {
    const names = new Set([...ways.map(({ name }) => name), replicasServiceName(group.cluster)]);
    return withHelp(
      `${what}. They use Service ${[...names].join(" or ")}, the address of a pod, or an old connection`,
      ADVICE.connectAnew(masterService).text,
    );
  }
  const names = mendable.map(({ name }) => name);
  const leads = names.length > 1 ? `Services ${listed(names)} lead` : `Service ${names[0]} leads`;
  const cost = mendable.some((way) => way.isHeadless)
    ? " A headless Service that follows the master gives replicas no names."
    : "";
  return withHelp(
    `${what}. ${leads} there.${cost} Service ${masterService} takes writes`,
    ADVICE.leadToMaster(group, names).text,
  );
}

/** @param facts undefined: the group has no pods, or was not read yet */
export function reportWritesAtReplicas(
  { group, source }: GroupOptions,
  notifier: GroupNotifier,
  facts: GroupFacts | undefined,
): void {
  const ways = ifRead(facts?.waysToReplica);
  if (ways === undefined) {
    notifier.clear(REASON.WritesAtReplica, group.cluster);
    return;
  }
  const message = strayWritesMessage(group, source.masterServiceName(), ways);
  notifier.raise({ reason: REASON.WritesAtReplica, message }, group.cluster);
}

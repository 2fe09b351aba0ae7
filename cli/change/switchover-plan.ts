/**
 * Describes what a switchover would do, or why it is not possible. The handlers have already ranked the replicas that
 * can take over (`successors` in the status). The code is pure.
 */
import type { GroupStatus } from "../../model/status/status.ts";

export interface SwitchoverPlan {
  readonly from: string;
  readonly to: string;
  /** the value of the Service annotation that requests the hand-over: a pod's name, or `any` */
  readonly request: string;
  readonly service: string;
  /** the other pods that could take over, best first */
  readonly others: readonly string[];
  readonly lines: readonly string[];
}

/** Lets the handlers choose the new master. Any value other than a pod's name has this effect. */
const ANY = "any";

/**
 * Returns the plan, or an error message if the handlers would refuse.
 * With `promotion: sentinel`, the handlers also refuse `--to`, and refuse while an eligible replica is out of sync.
 * These two cases are not detected here, because the status does not include that setting.
 */
export function planSwitchover(status: GroupStatus, to: string | undefined): SwitchoverPlan | string {
  const { master: from, service, members, successors } = status;
  const name = `${status.namespace}/${status.cluster}`;
  if (from === undefined) return `${name} has no confirmed master, which a switchover needs; see redis-ha status ${name}`;
  if (!service.exists) return `${name} has no master Service yet`;
  const names = members.filter(({ redis, ended }) => redis !== undefined && !ended).map(({ pod }) => pod);
  if (to !== undefined && !names.includes(to)) return `${to} is not a redis pod of ${name}; there are: ${names.join(", ")}`;
  if (to === from) return `${to} is the master of ${name} already`;
  const target = to === undefined ? successors[0] : successors.find((pod) => pod === to);
  if (target === undefined) {
    const others = successors.length === 0 ? "no replica can" : `these can: ${successors.join(", ")}`;
    return to === undefined
      ? `no replica of ${name} can take over: a replica must be in sync with ${from}, have a priority above 0 and not be terminating`
      : `${to} can't take over now: it is not in sync with ${from}, its priority is 0, or it is being deleted; ${others}`;
  }
  const { watching: votes, needed } = status.sentinels;
  if (votes < needed) return `only ${votes} sentinels can vote, and ${needed} are needed; nothing would be changed`;
  const chosen = members.find(({ pod }) => pod === target)?.redis;
  const behind = chosen?.state === "up" ? ` (${chosen.lagBytes ?? 0} bytes behind now)` : "";
  return {
    from,
    to: target,
    request: to ?? ANY,
    service: service.name,
    others: successors.filter((one) => one !== target),
    lines: [
      `${name}: the master moves from ${from} to ${target}`,
      `  1. writes to ${from} are paused (reads go on)`,
      `  2. ${target} catches up${behind}; if this takes more than 1.5 s, ${from} stays the master`,
      `  3. ${needed} of ${votes} sentinels give their votes; ${target} becomes master, ${from} its replica`,
      `  4. the Service ${service.name} selects ${target}, and old connections are closed; clients connect again`,
      "  No acknowledged write is lost. Writes wait meanwhile: mostly well under a second.",
    ],
  };
}

/** Plans a promotion. The policies say which server and why; everything else follows from that. Pure. */
import { highestEpoch, type RedisMember, redisUp, sentinelsUp } from "../../../model/members.ts";
import type { PromoteAction } from "../../../model/plan.ts";
import type { Context, Step } from "../policy.ts";

interface Promotion
  extends Pick<PromoteAction, "cause" | "reason" | "message">,
    Partial<Pick<PromoteAction, "votes" | "epoch" | "sentinels" | "byMonitor" | "isEmpty" | "ends">> {
  /** best first */
  readonly candidates: readonly Pick<RedisMember, "member">[];
  /** clients have just lost their master, so the change is timed from that loss */
  readonly isUrgent?: boolean;
}

export function promotion({ facts, found, memory }: Context, { candidates, isUrgent, ...given }: Promotion): Step {
  const { cause } = given;
  // After a failover, the policy `fence` demotes another master, because it must first pause its writes.
  const demotesMasters = cause === "recovery" || cause === "person";
  const others = redisUp(facts).filter(
    ({ member, redis }) => member !== candidates[0]?.member && (demotesMasters || redis.role === "replica"),
  );
  const action: PromoteAction = {
    kind: "promote",
    candidates: candidates.map(({ member }) => member),
    old: found.kind === "named" && (cause === "failover" || cause === "person") ? found.address : undefined,
    votes: 0,
    epoch: highestEpoch(facts) + (cause === "bootstrap" ? 0 : 1),
    others: others.map(({ member }) => member),
    sentinels: sentinelsUp(facts).map(({ member }) => member),
    ...(isUrgent && memory.lostAt !== undefined && { since: memory.lostAt }),
    ...given,
  };
  return { actions: [action], state: isUrgent ? "masterless" : "waiting", stop: true };
}

/**
 * A planned change of master holds the old master: its writes wait without a time limit, and it does not check
 * min-replicas-to-write (docs/design/switchover.md). The setting that turns the check off also shows the hold to every later leader.
 */
import type { Address, Monitored, RedisUp } from "../../../model/facts.ts";
import { sameAddress } from "../../../model/members.ts";

export const MAX_LAG = "min-replicas-max-lag";
/** Redis counts no replicas with this value of MAX_LAG. The annotation of that name does not allow it. */
export const HELD = "0";

export const isHeld = ({ parameters }: Pick<RedisUp, "parameters">): boolean => parameters[MAX_LAG] === HELD;

/** What one sentinel says. `master` is absent if it watches none. */
export type SentinelAnswer = "silent" | { readonly master?: Pick<Monitored, "address" | "configEpoch" | "flags"> | undefined };

/** What the caller knows about a paused or held server. */
export interface PauseFacts {
  /** Redis has one pause for all callers. false: a later change or another process may rely on it */
  readonly isOwner: boolean;
  /** it has reported the role of a replica; a silent server counts as a master */
  readonly isReplica: boolean;
  readonly address: Address;
  /** one answer for each sentinel of the group; none for a plain Redis */
  readonly sentinels: readonly SentinelAnswer[];
  /** a change that the caller has not undone may have promoted another server, unknown to these sentinels */
  readonly mayHaveSuccessor: boolean;
}

/**
 * Every rule for ending a pause or a hold. Returns why it must stay, or undefined if it may end. A replaced master would
 * take writes and lose them. docker/boot/hold.sh has the same rules for the pod, and both pass test/pause-cases.ts.
 */
export function whyPauseStays({ isOwner, isReplica, address, sentinels, mayHaveSuccessor }: PauseFacts): string | undefined {
  if (!isOwner) return "another process or a later change may need it";
  if (isReplica) return undefined;
  const answers = sentinels.filter((answer) => answer !== "silent");
  const named = answers.flatMap(({ master }) => master ?? []);
  const epoch = Math.max(...named.map(({ configEpoch }) => configEpoch));
  if (named.some(({ flags }) => flags.includes("failover_in_progress"))) return "a sentinel runs a failover";
  if (named.some((one) => one.configEpoch === epoch && !sameAddress(one.address, address)))
    return "the sentinels name another master";
  // An election needs a majority, so each half of the sentinels has one of its voters. A group of two has no more after a loss.
  if (answers.length * 2 < sentinels.length) return "most sentinels do not answer";
  return mayHaveSuccessor ? "another server may have been promoted" : undefined;
}

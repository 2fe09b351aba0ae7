/**
 * A planned change of master holds the old master: its writes wait without a time limit, and it does not check
 * min-replicas-to-write (docs/design/hand-over.md). The setting that turns the check off also shows the hold to every later leader.
 */
import type { RedisUp } from "./facts.ts";

export const MAX_LAG = "min-replicas-max-lag";
/** Redis counts no replicas with this value of MAX_LAG. The annotation of that name does not allow it. */
export const HELD = "0";

export const isHeld = ({ parameters }: Pick<RedisUp, "parameters">): boolean => parameters[MAX_LAG] === HELD;

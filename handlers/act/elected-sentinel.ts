/**
 * Checks whether a sentinel has just won an election. The winner promotes a replica, so a promotion by redis-ha would
 * make a second master. The state read at the start of the round is not enough: it can be hundreds of ms old.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { MemberFact } from "../../model/facts.ts";
import { FAILOVER } from "../../model/timing.ts";
import { failoverStateOf, WAIT_START } from "../observe/servers/replies.ts";
import { flatFields } from "../redis/reply-fields.ts";
import { type ActContext, sentinelLink } from "./context.ts";

/** How many times the sentinels are asked again, at most. */
const MAX_RETRIES = 2;

/**
 * Returns whether a sentinel was elected to lead a failover. Retries briefly while a sentinel still counts its votes.
 * The result `false` rules out a later win only if redis-ha had a majority of the votes before this call.
 */
export async function sentinelWasElected(context: ActContext, sentinels: readonly MemberFact[]): Promise<boolean> {
  for (let retries = 0; ; retries += 1) {
    const states = await Promise.all(sentinels.map((member) => failoverState(context, member)));
    if (states.some((state) => state !== undefined && state !== WAIT_START)) return true;
    if (!states.includes(WAIT_START) || retries === MAX_RETRIES) return false;
    await sleep(FAILOVER.countVotesMs);
  }
}

/** Returns the state of the failover that a sentinel leads, or undefined if it leads none or does not answer. */
async function failoverState(context: ActContext, member: MemberFact): Promise<string | undefined> {
  const reply = await sentinelLink(context, member)
    ?.call(["SENTINEL", "MASTER", context.links.masterName])
    .catch(() => undefined);
  return failoverStateOf(flatFields(reply));
}

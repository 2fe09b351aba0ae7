/** Checks that replicas have every byte of a master whose writes are paused. This makes a change of master lossless. */
import { setTimeout as sleep } from "node:timers/promises";
import type { MemberFact } from "../../model/facts.ts";
import { TRANSFER } from "../../model/timing.ts";
import type { Link } from "../redis/link.ts";
import { type ActContext, redisLink } from "./context.ts";
import { type Replication, replicationOf } from "./replication-info.ts";

/**
 * Returns the first candidate in the list that has reached the paused master's offset. Returns undefined on a timeout,
 * or if the master does not answer.
 */
export async function firstEqual(
  context: ActContext,
  old: Link,
  candidates: readonly MemberFact[],
): Promise<MemberFact | undefined> {
  // Give the first candidate some time to catch up before accepting another. That pod is the least likely to be
  // replaced soon, for example because it has the newest revision.
  const preferFirstUntil = performance.now() + TRANSFER.catchUpMs / 3;
  const at = await askUntil(old, linksOf(context, candidates), (equal) => {
    const first = equal.indexOf(true);
    return first === 0 || (first > 0 && performance.now() > preferFirstUntil) ? first : undefined;
  });
  return at === undefined ? undefined : candidates[at];
}

/** Whether all members reach the paused master's offset in time. */
export async function allEqual(context: ActContext, old: Link, members: readonly MemberFact[]): Promise<boolean> {
  return (await askUntil(old, linksOf(context, members), all)) === true;
}

/** Whether a replica reaches the paused master's offset in time. The replica need not be a member of the group. */
export async function untilEqual(old: Link, replica: Link): Promise<boolean> {
  return (await askUntil(old, [replica], all)) === true;
}

const all = (equal: readonly boolean[]): true | undefined => (equal.includes(false) ? undefined : true);

const linksOf = (context: ActContext, members: readonly MemberFact[]): (Link | undefined)[] =>
  members.map((member) => redisLink(context, member));

async function askUntil<T>(
  old: Link,
  replicas: readonly (Link | undefined)[],
  choose: (equal: readonly boolean[]) => T | undefined,
): Promise<T | undefined> {
  const deadline = performance.now() + TRANSFER.catchUpMs;
  for (;;) {
    const equal = await equalNow(old, replicas);
    if (equal === undefined) return undefined;
    const chosen = choose(equal);
    if (chosen !== undefined || performance.now() > deadline) return chosen;
    await sleep(1);
  }
}

/** For each replica, whether it has the master's offset. undefined: the master does not answer. */
async function equalNow(old: Link, replicas: readonly (Link | undefined)[]): Promise<boolean[] | undefined> {
  const [master, ...answers] = await Promise.all([old, ...replicas].map((link) => replicationOf(link)));
  return master?.has("master_repl_offset") === true ? answers.map((replica) => hasEveryByte(replica, master)) : undefined;
}

/** Offsets with different replication IDs cannot be compared. The preStop hook has the same rule (test/handover-cases.ts). */
export const hasEveryByte = (replica: Replication | undefined, master: Replication): boolean =>
  replica?.get("master_replid") === master.get("master_replid") &&
  Number(replica?.get("slave_repl_offset")) >= Number(master.get("master_repl_offset"));

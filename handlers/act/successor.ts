/** Makes sure that the new master of a planned change answers no client with NOREPLICAS. */
import { setTimeout as sleep } from "node:timers/promises";
import { memberAt, ownRedis } from "../../model/members.ts";
import { TRANSFER } from "../../model/timing.ts";
import type { ActContext, Server } from "./context.ts";
import { type Holdable, hold, holdable, lift } from "./hold.ts";
import { replicationOf } from "./replication-info.ts";

const POLL_MS = 2;

export interface Prepared {
  /** the replication ID that the new master got at its promotion; "" if it does not answer */
  readonly replid: string;
  /** set if the new master lacks replicas until the old master follows it. It is held until then */
  readonly held?: Holdable;
}

/**
 * Waits until the new master has the replicas that min-replicas-to-write requires. Holds it if they do not come.
 * @param followers how many replicas were told to follow it
 */
export async function prepareSuccessor(context: ActContext, master: Server, followers: number): Promise<Prepared> {
  const needed = replicasNeeded(context, master);
  const deadline = performance.now() + (followers < needed ? 0 : TRANSFER.attachMs);
  for (;;) {
    const fields = await replicationOf(master.link);
    const replid = fields?.get("master_replid") ?? "";
    const isShort = Number(fields?.get("min_slaves_good_slaves")) < needed;
    if (!isShort || master.link === undefined || !context.leading()) return { replid };
    if (performance.now() >= deadline) {
      const held = holdable(context, { link: master.link, address: master.address });
      await hold(held);
      return { replid, held };
    }
    await sleep(POLL_MS);
  }
}

function replicasNeeded({ facts }: ActContext, { address }: Server): number {
  const member = memberAt(facts, address);
  return Number((member && ownRedis(member))?.parameters["min-replicas-to-write"] ?? 0);
}

/** Lifts the hold of the new master when the old master follows it, or after `TRANSFER.attachMs`. */
export async function openSuccessor(context: ActContext, held: Holdable, old: Holdable): Promise<void> {
  const deadline = performance.now() + TRANSFER.attachMs;
  while (performance.now() < deadline && (await replicationOf(old.link))?.get("master_link_status") === "down")
    await sleep(POLL_MS);
  // If this fails, the policy `unfinished` lifts the hold.
  if (context.leading()) await lift(held);
}

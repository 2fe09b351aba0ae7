/** Makes sure that the new master of a planned change answers no client with NOREPLICAS. */

import { setTimeout as sleep } from "node:timers/promises";
import type { MemberFact } from "../../model/facts.ts";
import { memberAt, ownRedis } from "../../model/members.ts";
import { TRANSFER } from "../../model/timing.ts";
import { minReplicasOf } from "../decide/rules/min-replicas.ts";
import { isEnding } from "../decide/rules/stopping.ts";
import type { ActContext, Server } from "./context.ts";
import { Pause } from "./pause.ts";
import { replicationOf } from "./replication-info.ts";

const POLL_MS = 2;

export interface Prepared {
  /** the replication ID that the new master got at its promotion; "" if it does not answer */
  readonly replid: string;
  /** set if the new master lacks replicas until the old master follows it. It is held until then */
  readonly held?: Pause;
}

/**
 * Waits until the new master has the replicas that min-replicas-to-write requires. Holds it if they do not come.
 * @param followers the replicas that were told to follow it
 */
export async function prepareSuccessor(context: ActContext, master: Server, followers: readonly MemberFact[]): Promise<Prepared> {
  const needed = replicasNeeded(context, master);
  // A deleted replica can end before the old master takes its place.
  const staying = followers.filter((member) => !isEnding(member)).length;
  const deadline = performance.now() + (staying < needed ? 0 : TRANSFER.attachMs);
  for (;;) {
    const fields = await replicationOf(master.link);
    const replid = fields?.get("master_replid") ?? "";
    const isShort = Math.min(staying, Number(fields?.get("min_slaves_good_slaves"))) < needed;
    if (!isShort || master.link === undefined || !context.leading()) return { replid };
    if (performance.now() >= deadline) {
      const held = new Pause(context, master.link, master.address);
      await held.hold();
      return { replid, held };
    }
    await sleep(POLL_MS);
  }
}

function replicasNeeded({ facts }: ActContext, { address }: Server): number {
  const member = memberAt(facts, address);
  const redis = member && ownRedis(member);
  return redis === undefined ? 0 : minReplicasOf(redis);
}

/**
 * Lifts the hold of the new master when the old master follows it, or after `TRANSFER.attachMs`. Keeps the hold if
 * Sentinel may be replacing the new master.
 */
export async function openSuccessor(held: Pause, old: Pause): Promise<void> {
  const deadline = performance.now() + TRANSFER.attachMs;
  while (performance.now() < deadline && (await replicationOf(old.link))?.get("master_link_status") === "down")
    await sleep(POLL_MS);
  await held.end(old.address);
}

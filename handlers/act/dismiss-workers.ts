/**
 * Makes job workers stop taking jobs before a pause of writes. Celery takes a job with BRPOP, and records it with a
 * second write. A pause between the two loses the job (docs/design/hand-over.md).
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Address, GroupFacts } from "../../model/facts.ts";
import { memberAt, sameAddress } from "../../model/members.ts";
import { TRANSFER } from "../../model/timing.ts";
import type { Link } from "../redis/link.ts";
import type { ActContext } from "./context.ts";
import { DISCONNECT_SUBSCRIBERS } from "./demote.ts";

/** A worker that loses its subscription returns its jobs to the queue, and takes none for a second. Writes go on. */
export async function dismissWorkers(context: ActContext, { link, address }: { link: Link; address: Address }): Promise<void> {
  if (!hasPatterns(context.facts, address)) return;
  const [statistics] = await link.all([["INFO", "commandstats"]], TRANSFER.answerMs);
  if (typeof statistics !== "string" || !statistics.includes("cmdstat_brpop:") || !context.leading()) return;
  await link.all([DISCONNECT_SUBSCRIBERS], TRANSFER.answerMs);
  await sleep(TRANSFER.workersMs);
}

function hasPatterns(facts: GroupFacts, address: Address): boolean {
  const redis = (memberAt(facts, address) ?? facts.outsiders.find((one) => sameAddress(one.address, address)))?.redis;
  return redis?.state === "up" && redis.hasPatterns === true;
}

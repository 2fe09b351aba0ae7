/** Makes job workers stop taking jobs before a pause of writes (policies/workers.ts). */
import { setTimeout as sleep } from "node:timers/promises";
import type { DismissWorkersAction } from "../../model/plan.ts";
import { TRANSFER } from "../../model/timing.ts";
import { type ActContext, type ActResult, DONE, NOT_LEADING, refused } from "./context.ts";
import { DISCONNECT_SUBSCRIBERS } from "./demote.ts";

/** A worker that loses its subscription returns its jobs to the queue, and takes none for a second. Writes go on. */
export async function dismissWorkers({ links, leading }: ActContext, { master }: DismissWorkersAction): Promise<ActResult> {
  const link = links.outsiderLinkAt(master)?.link ?? links.redisLinkAt(master);
  if (link === undefined) return refused(`redis-ha is not connected to the master at ${master.ip}`);
  const [statistics] = await link.all([["INFO", "commandstats"]], TRANSFER.answerMs);
  if (typeof statistics !== "string" || !statistics.includes("cmdstat_brpop:")) return DONE;
  if (!leading()) return refused(NOT_LEADING);
  await link.all([DISCONNECT_SUBSCRIBERS], TRANSFER.answerMs);
  await sleep(TRANSFER.workersMs);
  return DONE;
}

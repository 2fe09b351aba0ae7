/** Makes job workers stop taking jobs before a pause of writes (decide/switchover/workers.ts). */
import { setTimeout as sleep } from "node:timers/promises";
import type { DismissWorkersAction } from "../../model/plan.ts";
import { REASON } from "../../model/reasons.ts";
import { TRANSFER } from "../../model/timing.ts";
import { type ActContext, type ActResult, DONE, failed, NOT_LEADING, refused } from "./context.ts";
import { DISCONNECT_SUBSCRIBERS } from "./demote.ts";

/** A worker that loses its subscription returns its jobs to the queue, and takes none for a second. Writes go on. */
export async function dismissWorkers({ links, leading, say }: ActContext, { master }: DismissWorkersAction): Promise<ActResult> {
  const link = links.outsiderLinkAt(master)?.link ?? links.redisLinkAt(master);
  if (link === undefined) return refused(`redis-ha is not connected to the master at ${master.ip}`);
  const [statistics] = await link.all([["INFO", "commandstats"]], TRANSFER.answerMs);
  if (typeof statistics !== "string" || !statistics.includes("cmdstat_brpop:")) return DONE;
  if (!leading()) return refused(NOT_LEADING);
  const [answer] = await link.all([DISCONNECT_SUBSCRIBERS], TRANSFER.answerMs);
  if (answer instanceof Error) return failed(`the master at ${master.ip} did not disconnect its subscribers: ${answer.message}`);
  say(
    REASON.WorkersDismissed,
    `the subscribers of ${master.ip} were disconnected, so that job workers return their jobs before the master changes`,
  );
  await sleep(TRANSFER.workersMs);
  return DONE;
}

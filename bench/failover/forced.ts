/**
 * Causes failovers in quick succession: kills the master with SIGKILL as soon as the group is healthy again. Checks
 * that each kill causes exactly one promotion: the new master's previous replication ID (`master_replid2`) must be the
 * ID of the killed master.
 */

import { messageOf } from "../../model/text/error.ts";
import { say, waitUntil } from "../../scripts/driver/wait.ts";
import { quantile } from "../quantile.ts";
import { FAULTS } from "./faults.ts";
import type { RedisHaStack } from "./redis-ha-stack.ts";
import { untilWhole } from "./run.ts";

interface MasterState {
  readonly pod: string;
  readonly replicationIds: { readonly now: string; readonly before: string };
  readonly epoch: number;
}

export interface ForcedRun {
  readonly from: string;
  readonly to: string;
  readonly gapMs: number;
  readonly wholeMs: number;
  /** the increase of config-epoch. One failover adds more than 1 if Sentinel's current-epoch was already ahead */
  readonly epochs: number;
  readonly onePromotion: boolean;
  readonly lost: number;
}

export interface ForcedResult {
  readonly runs: ForcedRun[];
  readonly failures: string[];
}

const OTHER_MASTER_MS = 60_000;

/** Kills the master `runs` times; `save` is called after each run with all results so far. */
export async function force(
  stack: RedisHaStack,
  runs: number,
  stopped: () => boolean,
  save: (result: ForcedResult) => void,
): Promise<ForcedResult> {
  const result: ForcedResult = { runs: [], failures: [] };
  for (let run = 0; run < runs && !stopped(); run += 1) {
    try {
      const one = await forceOnce(stack);
      result.runs.push(one);
      say(
        `forced ${run + 1} of ${runs}: gap ${one.gapMs} ms, whole after ${one.wholeMs} ms, epoch +${one.epochs}, lost ${one.lost}` +
          `${one.onePromotion ? "" : "  MORE THAN ONE PROMOTION"}`,
      );
    } catch (error) {
      result.failures.push(`run ${run + 1}: ${messageOf(error)}`);
      say(`forced ${run + 1}: ${messageOf(error)}`);
    }
    save(result);
  }
  return result;
}

async function forceOnce(stack: RedisHaStack): Promise<ForcedRun> {
  await untilWhole(stack, "before the next");
  const { client } = stack.group;
  await client.startWriters(await stack.group.throughService(), { writers: 4, pauseMs: 5 });
  await waitUntil("traffic", 10_000, async () => {
    if ((await client.window()).acked < 100) throw new Error("not yet 100 writes");
  });
  const before = await masterState(stack);
  const { node } = await stack.master();
  await client.window(true);
  const killedAt = Date.now();
  await FAULTS.kill9?.make({ stack, pod: before.pod, node });
  await waitUntil("another master", OTHER_MASTER_MS, async () => {
    if ((await stack.master()).pod === before.pod) throw new Error(`${before.pod} is still named as master`);
  });
  await untilWhole(stack, "after it");
  const wholeMs = Date.now() - killedAt;
  const after = await masterState(stack);
  const { gapMs } = await client.stopWriters();
  const { missing } = await client.verify(await stack.group.throughService());
  return {
    from: before.pod,
    to: after.pod,
    gapMs,
    wholeMs,
    epochs: after.epoch - before.epoch,
    onePromotion: after.replicationIds.before === before.replicationIds.now,
    lost: missing,
  };
}

async function masterState(stack: RedisHaStack): Promise<MasterState> {
  const { name, ip } = await stack.group.master();
  const replicationIds = await stack.group.replicationIds(await stack.group.at(ip));
  return { pod: name, replicationIds, epoch: await stack.epoch() };
}

/** The result in one line. */
export function forcedText({ runs, failures }: ForcedResult): string {
  const gaps = runs.map(({ gapMs }) => gapMs);
  const several = runs.filter(({ onePromotion }) => !onePromotion).length;
  const lost = runs.reduce((sum, one) => sum + one.lost, 0);
  return (
    `${runs.length} forced failovers: ${several} with more than one promotion, gap p50 ${Math.round(quantile(gaps, 0.5))} ms, ` +
    `p99 ${Math.round(quantile(gaps, 0.99))} ms, worst ${Math.round(Math.max(...gaps))} ms, ${lost} acknowledged writes lost, ` +
    `epochs +${Math.max(...runs.map(({ epochs }) => epochs))} at most, ${failures.length} runs failed`
  );
}

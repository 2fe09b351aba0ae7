/** Sizes the buffer for replicas and the backlog by the memory that is free, unless the user has set them. Pure. */

import type { TuneCopiesAction } from "../../../model/servers/full-sync-actions.ts";
import type { Settings, SourceHistory } from "../../../model/servers/full-syncs.ts";
import { mebibytes } from "../../../model/status/pod-remarks.ts";
import { MIB } from "../../../model/text/amounts.ts";
import { COPIES } from "../../../model/timing.ts";
import { isStockBacklog, STOCK_BACKLOG } from "../rules/backlog.ts";
import { BACKLOG, BUFFER, beforeTuning, isTuned, lowestLimitOf, replicaLimitsOf, STOCK_BUFFER } from "../rules/sync-tuning.ts";
import { freeBytes } from "./room.ts";
import { peakRate, type Source } from "./source.ts";

/** A size changes only by more than this factor, because the free memory differs in each round. */
export const LEAST_STEP = 1.25;

const wholeMebibytes = (bytes: number): number => Math.floor(bytes / MIB) * MIB;

export function tune({ server, redis, tuning }: Source, settings: Settings, message?: string): TuneCopiesAction {
  const before = beforeTuning(redis, tuning);
  const changes = Object.entries(settings).map(([setting, is]) => ({
    setting,
    runId: redis.runId,
    was: before[setting] ?? "",
    is,
  }));
  return { kind: "tune-copies", server, settings, changes, ...(message !== undefined && { message }) };
}

/** The largest buffer that does not get the server killed. Without a limit, most of the node belongs to other pods. */
export const largestBuffer = ({ pod, usage, load }: Source): number =>
  pod.memoryLimit === undefined ? load.nodeBytes / 4 : 0.9 * (freeBytes({ pod, usage }) + load.bufferBytes);

/** Never goes below Redis's default. Leaves a quiet server alone, whose replicas are far from that default. */
export function resizeBuffer(source: Source, history: SourceHistory): TuneCopiesAction[] {
  const { server, redis, load, tuning } = source;
  const wanted = Math.max(STOCK_BUFFER.hard, wholeMebibytes(largestBuffer(source)));
  const present = lowestLimitOf(redis.settings);
  const isClose = wanted < present * LEAST_STEP && wanted > present / LEAST_STEP;
  const isQuiet = load.bufferBytes + peakRate(history).bytes * COPIES.bufferAheadS < STOCK_BUFFER.hard / 16;
  const isUsers = replicaLimitsOf(beforeTuning(redis, tuning)) !== STOCK_BUFFER.text;
  if ((isTuned(BUFFER, redis, tuning) ? isClose : isQuiet) || isUsers) return [];
  const message = `pod ${server.name} now buffers up to ${mebibytes(wanted)} of writes for its replicas (${BUFFER})`;
  return [tune(source, { [BUFFER]: `replica ${wanted} 0 0` }, message)];
}

/** Whether the backlog has the size of its server's default, of the boot script, or of `resizeBacklog`. */
function isBacklogUnset({ redis, tuning }: Source): boolean {
  const { settings, report } = redis;
  if (report !== undefined && report.backlog === undefined) return false;
  const bytes = Number(settings?.[BACKLOG]);
  return isTuned(BACKLOG, redis, tuning) || (report?.backlog ? bytes === report.backlog : isStockBacklog(bytes));
}

/**
 * The backlog counts against maxmemory. It shrinks before it takes the room of the data, and grows under many writes.
 * @param holder the server that has the data and takes the writes; in an adoption, the plain Redis
 */
export function resizeBacklog(target: Source, holder: Source, history: SourceHistory): TuneCopiesAction[] {
  if (!isBacklogUnset(target)) return [];
  const present = Number(target.redis.settings?.[BACKLOG]);
  const { usage, load } = holder;
  const belowMaxmemory = usage.maxmemory > 0 ? usage.maxmemory - usage.dataBytes : Number.POSITIVE_INFINITY;
  const room = load.backlogBytes + Math.min(belowMaxmemory, freeBytes({ pod: target.pod, usage }) + load.bufferBytes);
  const resize = (bytes: number, why: string): TuneCopiesAction[] => {
    const message = `pod ${target.server.name} now has a ${BACKLOG} of ${mebibytes(bytes)} instead of ${mebibytes(present)}, ${why}`;
    return [tune(target, { [BACKLOG]: String(bytes) }, message)];
  };
  // A cache is always full. What its backlog holds already costs it no further key.
  const kept = usage.policy.startsWith("allkeys-") ? load.backlogBytes : 0;
  const smaller = wholeMebibytes(Math.max(STOCK_BACKLOG.redis, room / 4, kept));
  if (present > room / 2 && present > smaller * LEAST_STEP) return resize(smaller, "because its data needs the memory");
  if (target.redis.report === undefined) return [];
  const wanted = Math.max(target.redis.report.backlog ?? 0, peakRate(history).bytes * COPIES.backlogS);
  const given = Math.min(target.pod.memoryLimit ?? Number.POSITIVE_INFINITY, usage.maxmemory || Number.POSITIVE_INFINITY);
  const larger = wholeMebibytes(Math.min(wanted, room / 4, (Number.isFinite(given) ? given : usage.dataBytes) / 16));
  const isWorthIt = larger >= Math.max(2 * present, STOCK_BACKLOG.valkey);
  return isWorthIt ? resize(larger, "to allow a partial resync") : [];
}

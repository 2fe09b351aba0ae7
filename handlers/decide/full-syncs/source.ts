/** The server that sends full copies, and what successive rounds show of its writes. Pure. */

import type { GroupFacts, OutsiderFact, RedisFact, RedisUp } from "../../../model/facts.ts";
import { type RedisMember, redisMembers } from "../../../model/members.ts";
import type { ComparedServer } from "../../../model/plan.ts";
import type { CopyLoad, ServerMemory, SourceHistory, Tuning, WriteRate } from "../../../model/servers/full-syncs.ts";
import type { Usage } from "../../../model/status/causes.ts";
import { COPIES } from "../../../model/timing.ts";
import { comparedMember } from "../adoption/server-pair.ts";
import { lowestLimitOf } from "../rules/sync-tuning.ts";

export interface Source {
  readonly server: ComparedServer;
  readonly pod: ServerMemory;
  readonly redis: RedisUp;
  readonly usage: Usage;
  readonly load: CopyLoad;
  readonly tuning: Tuning;
}

/** Undefined if the server does not report its memory. */
export function sourceOf(server: ComparedServer, pod: ServerMemory, tuning: Tuning): Source | undefined {
  const { redis } = server;
  const { usage, copyLoad: load } = redis;
  return usage && load && { server, pod, redis, usage, load, tuning };
}

export const memberSource = (one: RedisMember, tuning: Tuning): Source | undefined =>
  sourceOf(comparedMember(one), one.member.pod, tuning);

/** The servers of the group's workloads. Only their syncs are ours to abort. */
export const ownServers = (facts: GroupFacts): (Pick<OutsiderFact, "address"> & { redis: RedisFact | undefined })[] => [
  ...redisMembers(facts).map(({ pod, redis }) => ({ address: { ip: pod.ip ?? "", port: pod.port }, redis })),
  ...facts.outsiders,
];

/** The memory that a running sync takes, as the server has measured it. */
export const syncBytes = ({ load }: Source): number => (load.fork?.cowBytes ?? 0) + load.bufferBytes;

/** Whether evicted keys are still resident: for seconds, or with small values for long. */
export const hasGaps = ({ usage }: Source): boolean => usage.maxmemory > 0 && usage.bytes > 1.5 * usage.maxmemory;

/** The highest recent rates, because many clients write in bursts. */
export const peakRate = ({ rates }: SourceHistory): WriteRate => ({
  changes: Math.max(0, ...rates.map(({ changes }) => changes)),
  bytes: Math.max(0, ...rates.map(({ bytes }) => bytes)),
});

/** Adds this round's answer to the history. */
export function observe(source: Source, earlier: SourceHistory | undefined, at: number): SourceHistory {
  const { redis, load } = source;
  const { runId, fullSyncs, offset } = redis;
  const sample = { at, changes: load.changes, inputBytes: load.inputBytes, offset };
  const first = { runId, sample, rates: [], fullSyncs, syncBytes: 0, growthBytes: 0, peakBufferBytes: 0, failures: 0 };
  const before: SourceHistory = earlier?.runId === runId ? earlier : first;
  const isDue = at - before.sample.at >= COPIES.sampleMs;
  const rates = isDue ? [rateBetween(before, sample), ...before.rates].slice(0, COPIES.samples.kept) : before.rates;
  const hasNewCopy = fullSyncs > before.fullSyncs;
  return {
    ...before,
    sample: isDue ? sample : before.sample,
    rates,
    cowPerChange: measuredCowPerChange(load, rates) ?? before.cowPerChange,
    fullSyncs,
    syncBytes: syncBytes(source),
    growthBytes: syncBytes(source) - before.syncBytes,
    peakBufferBytes: Math.max(load.bufferBytes, hasNewCopy ? 0 : before.peakBufferBytes),
    hasOverflowed: hasNewCopy && wasBufferDropped(source, before),
  };
}

function rateBetween({ sample: before, rates }: SourceHistory, now: SourceHistory["sample"]): WriteRate {
  const seconds = (now.at - before.at) / 1000;
  const wasSaved = now.changes < before.changes;
  const changes = wasSaved ? (rates[0]?.changes ?? now.changes / seconds) : (now.changes - before.changes) / seconds;
  // The offset stands still until the first replica comes. The clients' input includes their reads.
  const input = changes > 0 ? Math.max(0, now.inputBytes - before.inputBytes) : 0;
  const bytes = now.offset > before.offset ? now.offset - before.offset : input;
  return { changes, bytes: bytes / seconds };
}

/** Fewer changes say too little about those that follow. */
const MIN_MEASURED_CHANGES = 1000;

function measuredCowPerChange({ fork }: CopyLoad, rates: readonly WriteRate[]): number | undefined {
  if (fork === undefined || fork.cowBytes === 0 || rates.length === 0) return undefined;
  // Both times are whole seconds, so one is taken off. The lowest rate keeps a burst after the report from counting.
  const reportedS = fork.seconds - fork.cowAgeS - 1;
  const changes = reportedS * Math.min(...rates.map((rate) => rate.changes));
  return changes >= MIN_MEASURED_CHANGES ? fork.cowBytes / changes : undefined;
}

/** Redis 7.0 does not count overflows. A buffer that was near its limit and is now gone shows one on every server. */
function wasBufferDropped({ redis, load }: Source, before: SourceHistory): boolean {
  const reached = before.peakBufferBytes + peakRate(before).bytes * COPIES.reactS;
  return reached >= lowestLimitOf(redis.settings) * 0.75 && load.bufferBytes <= reached / 2;
}

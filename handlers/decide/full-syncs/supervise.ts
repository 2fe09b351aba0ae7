/** Aborts a full sync that is about to fill its sender's memory, and times the next try (docs/design/data.md). Pure. */

import type { GroupFacts } from "../../../model/facts.ts";
import { sameAddress } from "../../../model/members.ts";
import type { Action } from "../../../model/plan.ts";
import type { SourceHistory } from "../../../model/servers/full-syncs.ts";
import { withHelp } from "../../../model/status/causes.ts";
import { mebibytes } from "../../../model/status/pod-remarks.ts";
import { COPIES } from "../../../model/timing.ts";
import { BUFFER, beforeTuning, replicaLimitsOf } from "../rules/sync-tuning.ts";
import { type NamedPod, toMakeRoom, toRaiseBuffer } from "./advice.ts";
import { resizeBuffer } from "./buffers.ts";
import { isNearLimit } from "./room.ts";
import { hasGaps, ownServers, peakRate, type Source } from "./source.ts";

export interface CopyRequest {
  readonly facts: GroupFacts;
  readonly source: Source;
  /** whether one of the workload's servers lacks the data, or is about to start */
  readonly isWanted: boolean;
  /** in an adoption: the pod that will take over */
  readonly successor?: NamedPod | undefined;
  /** in an adoption: an estimate ends the sync too */
  readonly isAtRisk?: boolean;
  /** the guard has just ended the fork */
  readonly isAborted?: boolean;
}

export function supervise(request: CopyRequest, history: SourceHistory): { actions: Action[]; history: SourceHistory } {
  const { facts, source, isWanted, isAtRisk, isAborted } = request;
  const resized = resizeBuffer(source, history);
  if (!isWanted) return { actions: resized, history: { ...history, failures: 0, peakBufferBytes: 0, postponed: undefined } };
  // A pod that does not answer may be busy with the very data that it gets.
  const ips = ownServers(facts)
    .filter(({ address, redis }) =>
      redis?.state === "up"
        ? redis.syncing && sameAddress(redis.master, source.server.address)
        : source.redis.replicas.some((listed) => sameAddress(listed, address) && !listed.online),
    )
    .map(({ address }) => address.ip);
  const isTooLarge = ips.length > 0 && (isAtRisk === true || isNearLimit(source, history));
  const isHopeless = history.hasOverflowed && resized.length === 0;
  if (!isTooLarge && !isHopeless && !isAborted) return { actions: resized, history };
  const message = `the full sync from ${source.server.name} was aborted before it filled the ${isHopeless ? "buffer" : "memory"}`;
  const abort: Action = { kind: "break-copy", server: source.server, ips, message };
  const actions = ips.length > 0 && !isAborted ? [...resized, abort] : resized;
  if (isPaused(request, history)) return { actions, history };
  const pauseS = Math.min(COPIES.pauseS.first * 2 ** history.failures, COPIES.pauseS.most);
  const why = isHopeless ? overflow(request) : lackOfRoom(request, history);
  // The buffer that an abort drops is no overflow.
  return { actions, history: postpone(request, { ...history, failures: history.failures + 1, peakBufferBytes: 0 }, why, pauseS) };
}

const overflow = ({ facts, source, successor }: CopyRequest): string =>
  withHelp(
    `the writes during a full sync from ${source.server.name} exceed its ${BUFFER}, so it cannot end`,
    toRaiseBuffer(facts, source) ?? toMakeRoom(facts, source, successor),
  );

export function lackOfRoom({ facts, source, successor }: CopyRequest, history: SourceHistory): string {
  const { server, pod, usage } = source;
  if (history.postponed?.limits === limitsOf(source)) return history.postponed.message;
  return withHelp(
    `a full sync could get ${server.name} killed (OOMKilled): it uses ${mebibytes(usage.bytes)} of its memory limit of ${mebibytes(pod.memoryLimit ?? 0)}, ` +
      `and during a full sync each page that clients change exists twice. They make ${Math.round(peakRate(history).changes)} changes a second`,
    toMakeRoom(facts, source, successor),
  );
}

export function postpone({ facts, source }: CopyRequest, history: SourceHistory, message: string, pauseS: number): SourceHistory {
  const { changes } = peakRate(history);
  return { ...history, postponed: { message, at: facts.at, pauseS, limits: limitsOf(source), changes } };
}

/** A pause ends early if the user changes a limit, or stops the writers. */
export function isPaused({ facts, source }: CopyRequest, history: SourceHistory): boolean {
  const { postponed } = history;
  if (postponed === undefined || (postponed.limits !== limitsOf(source) && !hasGaps(source))) return false;
  return facts.at < postponed.at + postponed.pauseS * 1000 && peakRate(history).changes >= postponed.changes / 4;
}

const limitsOf = ({ pod, redis, usage, tuning }: Source): string =>
  `${pod.memoryLimit} ${usage.maxmemory} ${replicaLimitsOf(beforeTuning(redis, tuning))}`;

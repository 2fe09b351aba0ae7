/** Decides whether a full copy may begin or go on: in an adoption, and inside a group (docs/design/copies.md). Pure. */
import { withHelp } from "../../../model/causes.ts";
import type { SourceHistory } from "../../../model/copies.ts";
import { BUFFER, bufferLimitOf } from "../../../model/copy-tuning.ts";
import type { GroupFacts } from "../../../model/facts.ts";
import { redisUp, sameAddress } from "../../../model/members.ts";
import type { Action } from "../../../model/plan.ts";
import { MIB, mebibytes } from "../../../model/pod-remarks.ts";
import { COPIES } from "../../../model/timing.ts";
import { type NamedPod, toMakeRoom, toRaiseBuffer } from "./advice.ts";
import { LEAST_STEP, largestBuffer, resizeBuffer } from "./buffers.ts";
import { fitsTwice, freeBytes, neededToBegin, neededToGoOn } from "./room.ts";
import { observe, peakRate, type Source } from "./source.ts";

export interface Supervision {
  /** "measuring": the rate of writes is not known yet. "postponed": `history.postponed` says why */
  readonly verdict: "allowed" | "measuring" | "postponed";
  readonly actions: readonly Action[];
  readonly history: SourceHistory;
  /** the copy that runs must end now */
  readonly isGivenUp: boolean;
}

type Decision = Pick<Supervision, "verdict" | "history">;

export interface CopyRequest {
  readonly facts: GroupFacts;
  readonly source: Source;
  /** whether a server lacks the data, or is about to start */
  readonly isWanted: boolean;
  /** in an adoption: the pod that will take over */
  readonly successor?: NamedPod | undefined;
}

export function supervise(request: CopyRequest, before: SourceHistory | undefined): Supervision {
  const { facts, source, isWanted } = request;
  const { history, hasOverflowed } = observe(source, before, facts.at);
  const resized = resizeBuffer(source, history, hasOverflowed);
  if (!isWanted) {
    const peakBufferBytes = source.load.bufferBytes;
    return {
      verdict: "allowed",
      isGivenUp: false,
      actions: resized,
      history: { ...history, peakBufferBytes, failures: 0, postponed: undefined },
    };
  }
  const receivers = receiversOf(request);
  const isTooLarge = receivers.length > 0 && neededToGoOn(source, history) > freeBytes(source);
  const isHopeless = hasOverflowed && !canRaiseBuffer(source);
  if (!isTooLarge && !isHopeless) {
    const isForked = source.load.fork !== undefined && receivers.length > 0;
    return { ...beforeFork(request, history, isForked), actions: resized, isGivenUp: false };
  }
  const why = isHopeless ? overflow(request, history) : lackOfRoom(request, history);
  const cause = isHopeless ? "it would overflow the buffer again" : "it was about to fill that server's memory";
  const message = `the copy from ${source.server.name} was broken off, because ${cause}`;
  const breakOff: Action[] = receivers.length > 0 ? [{ kind: "break-copy", server: source.server, ips: receivers, message }] : [];
  return { ...giveUp(request, history, why), actions: [...resized, ...breakOff], isGivenUp: true };
}

/** The addresses of the servers for which the source keeps a fork, or a growing buffer. */
function receiversOf({ facts, source: { server, redis, load } }: CopyRequest): string[] {
  if (load.fork === undefined && load.bufferBytes < MIB) return [];
  const listed = load.fork === undefined ? [] : redis.replicas.filter(({ online }) => !online).map(({ ip }) => ip);
  const loading = redisUp(facts)
    .filter((one) => sameAddress(one.redis.master, server.address) && one.redis.syncing)
    .flatMap(({ member }) => member.pod.ip ?? []);
  return [...new Set([...listed, ...loading])];
}

function canRaiseBuffer(source: Source): boolean {
  const present = bufferLimitOf(source.redis.settings?.[BUFFER]);
  return present?.setBy !== "user" && largestBuffer(source) >= (present?.soft || present?.hard || 0) * LEAST_STEP;
}

/** @param isForked a copy runs already, and has room to go on */
function beforeFork(request: CopyRequest, history: SourceHistory, isForked: boolean): Decision {
  const { facts, source } = request;
  if (isStillWaiting(request, history)) return { verdict: "postponed", history };
  if (!isForked && neededToBegin(source, history) > freeBytes(source))
    return postpone(request, history, lackOfRoom(request, history), facts.at);
  const isMeasured = isForked || history.rates.length >= COPIES.samples.least || fitsTwice(source);
  return { verdict: isMeasured ? "allowed" : "measuring", history: { ...history, postponed: undefined } };
}

function overflow({ facts, source, successor }: CopyRequest, history: SourceHistory): string {
  return withHelp(
    `the writes during a copy from ${source.server.name} exceed its ${BUFFER}, so the copy cannot end. redis-ha waits longer before each new try`,
    toRaiseBuffer(facts, source) ?? toMakeRoom(facts.group.namespace, source, history, successor),
  );
}

function lackOfRoom({ facts, source, successor }: CopyRequest, history: SourceHistory): string {
  const { server, pod, usage } = source;
  if (history.postponed?.limits === limitsOf(source)) return history.postponed.message;
  return withHelp(
    `a copy could get ${server.name} killed (OOMKilled): it uses ${mebibytes(usage.bytes)} of its memory limit of ${mebibytes(pod.memoryLimit ?? 0)}, ` +
      `and during a copy each page that clients change exists twice. They make ${Math.round(peakRate(history).changes)} changes a second`,
    toMakeRoom(facts.group.namespace, source, history, successor),
  );
}

function giveUp(request: CopyRequest, history: SourceHistory, message: string): Decision {
  if (isStillWaiting(request, history)) return { verdict: "postponed", history };
  const waitMs = Math.min(COPIES.retryMs.first * 2 ** history.failures, COPIES.retryMs.most);
  return postpone(request, { ...history, failures: history.failures + 1 }, message, request.facts.at + waitMs);
}

function postpone({ source }: CopyRequest, history: SourceHistory, message: string, notBefore: number): Decision {
  const postponed = { message, notBefore, limits: limitsOf(source), rate: peakRate(history) };
  // The buffer that a break-off drops is no overflow.
  return { verdict: "postponed", history: { ...history, peakBufferBytes: 0, postponed } };
}

function isStillWaiting({ facts, source }: CopyRequest, history: SourceHistory): boolean {
  const { postponed } = history;
  if (postponed === undefined) return false;
  const { changes, bytes } = peakRate(history);
  const haveWritesFallen = changes < postponed.rate.changes / 4 && bytes <= postponed.rate.bytes / 4;
  return facts.at < postponed.notBefore && postponed.limits === limitsOf(source) && !haveWritesFallen;
}

/** The limits that a user can change. */
function limitsOf({ pod, redis }: Source): string {
  const buffer = bufferLimitOf(redis.settings?.[BUFFER]);
  return `${pod.memoryLimit} ${buffer?.setBy === "user" ? `${buffer.hard} ${buffer.soft}` : ""}`;
}

/**
 * Changes the selector of the master Service and writes the master record, in one conditional patch. Retries until the
 * patch succeeds, is refused, or the Service records a newer master. MAX_FAILURES and ROUTING.patchMs limit the retries.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { isConflict, isNotFound, KubeError } from "../../kube/error.ts";
import { PATH } from "../../kube/paths.ts";
import type { Service } from "../../kube/types.ts";
import type { Address, GroupFacts, GroupId, MasterRecord, PodFact, ServiceFact } from "../../model/facts.ts";
import { firstMasterMessage, nameAt } from "../../model/members.ts";
import type { RouteAction } from "../../model/plan.ts";
import { isClaim, REASON, type Reason } from "../../model/reasons.ts";
import { messageOf } from "../../model/text/error.ts";
import { ROUTING } from "../../model/timing.ts";
import { isVerdict } from "../decide/rules/api-answer.ts";
import { whyNotRouted } from "../decide/rules/master-selector.ts";
import { type ChangeDetails, type ChangeOfMaster, routePatch } from "../decide/rules/route-patch.ts";
import { isOwn, serviceFact } from "../observe/services/service-fact.ts";
import { type ActContext, type ActResult, DONE, failed, refused } from "./context.ts";
import { cutAfterRouting } from "./cut.ts";
import { Stopwatch } from "./keep-timeline.ts";
import { Late, Tries } from "./tries.ts";

/** Give up after this many failed patches. A patch that is only slow (ROUTING.tryMs) does not count as failed. */
const MAX_FAILURES = 6;

/**
 * Points the master Service to `pod` and writes the master record. Returns `refused` if another pod was recorded with a
 * higher epoch, or was recorded meanwhile with the same one.
 */
export async function writeRoute(
  context: ActContext,
  pod: PodFact,
  epoch: number,
  reason: Reason,
  replid: string,
  details: ChangeDetails = {},
): Promise<ActResult> {
  const change = { ...details, pod, epoch, reason, replid, since: new Date().toISOString() };
  const tries = new Tries<Service>();
  const end = await patchUntilTaken(context, tries, change).finally(() => tries.stop());
  if ("outcome" in end) return end;
  // The promotion cannot report the first master reliably, because its process may exit or lose the Lease before this patch.
  if (end.mayBeOwn && end.record.reason === REASON.Bootstrapped && end.record.since === change.since)
    context.say(REASON.Bootstrapped, firstMasterMessage(pod));
  return DONE;
}

/** The Service leads to the pod. */
interface Taken {
  readonly record: MasterRecord;
  /** a try of this process has succeeded, or had no clear result */
  readonly mayBeOwn: boolean;
}

const GONE = "the master Service is gone";

async function patchUntilTaken(context: ActContext, tries: Tries<Service>, change: ChangeOfMaster): Promise<Taken | ActResult> {
  const { kube, group, facts, learnService } = context;
  let service = facts.masterService;
  if (service === undefined) return refused("the master Service does not exist yet");
  const path = PATH.services(group.namespace, service.name);
  const options = { timeoutMs: ROUTING.patchMs, signal: tries.signal };
  const deadline = performance.now() + ROUTING.patchMs;
  let failures = 0;
  let mayBeOwn = false;
  for (;;) {
    const { record, patch } = routePatch(facts, service, change);
    const error: unknown = await tries
      .add(kube.mergePatch<Service>(path, patch, options), ROUTING.tryMs)
      .then(learnService, asIs);
    if (error === undefined) return { record, mayBeOwn: true };
    if (isNotFound(error)) return failed(GONE);
    if (!(error instanceof Late)) failures += 1;
    mayBeOwn ||= !isConflict(error);
    service = await readAgain(context, service, error, failures);
    if (service === undefined) return failed(GONE);
    const settled = settledMeanwhile(service, facts, change, mayBeOwn);
    if (settled !== undefined) return settled;
    if (isVerdict(error) || failures >= MAX_FAILURES || performance.now() >= deadline) return failed(messageOf(error));
  }
}

const asIs = (error: unknown): unknown => error;

/** Waits as long as the error demands, and returns the Service for the next try; undefined: it is no longer the group's. */
async function readAgain(
  { kube, group, learnService }: ActContext,
  known: ServiceFact,
  error: unknown,
  failures: number,
): Promise<ServiceFact | undefined> {
  const isLate = error instanceof Late;
  if (!isLate && !isConflict(error) && !isVerdict(error)) await sleep(waitAfter(error, failures));
  try {
    // After an unanswered patch, use a short timeout: the connection may be dead.
    const timeoutMs = isLate ? ROUTING.readAfterTryMs : ROUTING.tryMs;
    const found = await kube.get<Service>(PATH.services(group.namespace, known.name), { timeoutMs });
    learnService(found);
    return isOwn(found, group) ? serviceFact(found) : undefined;
  } catch {
    return known;
  }
}

/** Returns the end of the retries if another process or an earlier try has updated the Service. Its record then stays. */
function settledMeanwhile(
  service: ServiceFact,
  { group, masterService }: GroupFacts,
  { pod, epoch, isEmpty }: ChangeOfMaster,
  mayBeOwn: boolean,
): Taken | ActResult | undefined {
  const { record } = service;
  if (record === undefined) return undefined;
  // A process that was stopped before it announced its master shares its epoch with the next change.
  const isLater = record.epoch > epoch || (record.epoch === epoch && record.uid !== masterService?.record?.uid);
  if (isLater && record.uid !== pod.uid) return refused(`the Service already records epoch ${record.epoch}`);
  // Another process may have been faster, but only the one that has promoted knows of the loss.
  if (isEmpty && !record.isEmpty) return undefined;
  return isRouted(service, group, pod, epoch) ? { record, mayBeOwn } : undefined;
}

function waitAfter(error: unknown, failures: number): number {
  const asked = error instanceof KubeError ? error.retryAfterMs : undefined;
  return asked === undefined ? 50 * failures : Math.min(asked, ROUTING.maxRetryAfterMs);
}

/** Whether the Service leads to this pod already, and its record says so. */
function isRouted(service: ServiceFact, group: GroupId, pod: PodFact, epoch: number): boolean {
  const { record } = service;
  const recorded = record !== undefined && record.uid === pod.uid && record.ip === pod.ip && record.epoch >= epoch;
  return recorded && !isClaim(record) && whyNotRouted(service, group, pod) === undefined;
}

/** Points the master Service to the new master, then disconnects the old master's clients in the background. */
export async function route(context: ActContext, action: RouteAction): Promise<ActResult> {
  const { pod, epoch, reason, replid, previous, since, cause } = action;
  const from = previous === undefined ? "" : nameAt(context.facts, previous);
  const stopwatch = new Stopwatch("sentinel", cause ?? reason, from, since);
  const tookMs = since === undefined ? undefined : stopwatch.elapsedMs;
  const result = await writeRoute(context, pod, epoch, reason, replid, { cause, tookMs });
  if (result.outcome === "done" && action.message !== undefined) context.say(REASON.MasterRouted, action.message);
  if (result.outcome === "done" && previous !== undefined) {
    stopwatch.mark("patched");
    stopwatch.timeline.to = pod.name;
    stopwatch.timeline.outcome = result.outcome;
    context.background(cutOldClients(context, pod.ip ?? "", previous, stopwatch));
  }
  return result;
}

/**
 * Disconnects the clients of the old master. Any replica of the handlers may do this, but only the leader stores the
 * timeline. Repairing a selector does not change the master, so a repair gets no timeline.
 */
async function cutOldClients(context: ActContext, to: string, previous: Address, stopwatch: Stopwatch): Promise<void> {
  if (await cutAfterRouting(context, to, previous)) stopwatch.mark("cut");
  const repaired = stopwatch.timeline.cause === REASON.SelectorRepaired;
  if (context.leading() && !repaired) context.recordTimeline(stopwatch.timeline);
}

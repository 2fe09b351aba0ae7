/**
 * Changes the selector of the master Service and writes the master record, in one conditional patch. Retries until the
 * patch succeeds or the Service records a newer master. MAX_FAILURES and ROUTING.patchMs limit the retries.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { isConflict, isNotFound, KubeError } from "../../kube/error.ts";
import { PATH } from "../../kube/paths.ts";
import type { Service } from "../../kube/types.ts";
import type { Restoration } from "../../model/archive/restore.ts";
import type { Address, GroupFacts, GroupId, MasterRecord, PodFact, ServiceFact } from "../../model/facts.ts";
import { firstMasterMessage, nameAt } from "../../model/members.ts";
import { MARK, REQUEST } from "../../model/names.ts";
import type { RouteAction } from "../../model/plan.ts";
import { isClaim, REASON, type Reason } from "../../model/reasons.ts";
import { ROUTING } from "../../model/timing.ts";
import { ownKeys, selectorPatch, whyNotRouted } from "../model/master-selector.ts";
import { HISTORY_LENGTH, isOwn, serviceFact } from "../service/service-fact.ts";
import { type ActContext, type ActResult, DONE, failed, messageOf, refused } from "./context.ts";
import { cutAfterRouting } from "./cut.ts";
import { Stopwatch } from "./keep-timeline.ts";
import { Late, Tries } from "./tries.ts";

/** Give up after this many failed patches. A patch that is only slow (ROUTING.tryMs) does not count as failed. */
const MAX_FAILURES = 6;

export function masterRecordOf(pod: PodFact, epoch: number, reason: string, replid: string, since: string): MasterRecord {
  return {
    pod: pod.name,
    uid: pod.uid,
    instance: pod.instance,
    ip: pod.ip ?? "",
    ...(pod.volume === undefined ? {} : { volume: pod.volume, ...(pod.owner === undefined ? {} : { owner: pod.owner }) }),
    epoch,
    since,
    reason,
    ...(replid === "" ? {} : { replid }),
  };
}

/**
 * Whether this change of master fulfils a user's hand-over request. Returns false if the user asked for a different pod
 * of the group. The caller removes a fulfilled request, so that the next round starts no second hand-over.
 */
function fulfilsRequest(facts: GroupFacts, service: ServiceFact, master: PodFact): boolean {
  const asked = service.requests.handover;
  if (asked === undefined || service.record === undefined || service.record.uid === master.uid) return false;
  return !facts.members.some(({ pod }) => pod.name === asked && pod.uid !== master.uid);
}

interface ChangeDetails {
  /** the restore that ends with this change */
  readonly ends?: Restoration | undefined;
  readonly cause?: string | undefined;
  readonly tookMs?: number | undefined;
}

const forHistory = ({ cause, tookMs }: ChangeDetails): Pick<MasterRecord, "cause" | "tookMs"> => ({
  ...(cause === undefined ? {} : { cause }),
  ...(tookMs === undefined ? {} : { tookMs }),
});

/**
 * Points the master Service to `pod` and writes the master record. Returns `refused` if another pod was recorded with a
 * higher epoch meanwhile.
 */
export async function writeRoute(
  context: ActContext,
  pod: PodFact,
  epoch: number,
  reason: Reason,
  replid: string,
  details: ChangeDetails = {},
): Promise<ActResult> {
  const tries = new Tries<Service>();
  return await patchUntilTaken(context, tries, { pod, epoch, reason, replid }, details).finally(() => tries.stop());
}

async function patchUntilTaken(
  { kube, group, facts, learnService, say }: ActContext,
  tries: Tries<Service>,
  { pod, epoch, reason, replid }: Pick<RouteAction, "pod" | "epoch" | "reason" | "replid">,
  details: ChangeDetails,
): Promise<ActResult> {
  const { ends } = details;
  let service: ServiceFact | undefined = facts.masterService;
  if (service === undefined) return refused("the master Service does not exist yet");
  const path = PATH.services(group.namespace, service.name);
  let problem = "";
  const startedAt = performance.now();
  const began = new Date().toISOString();
  /** Whether a try had no clear result: the API server may have applied its patch. */
  let unsure = false;
  // `done` emits the notice Bootstrapped if this call recorded the group's first master. The promotion step cannot emit
  // the notice reliably, because the handlers process that promotes may exit or lose the Lease before this patch.
  const done = (taken: MasterRecord, byThisProcess = unsure): ActResult => {
    if (byThisProcess && taken.reason === REASON.Bootstrapped && taken.since === began)
      say(REASON.Bootstrapped, firstMasterMessage(pod));
    return DONE;
  };
  let failures = 0;
  for (let attempt = 0; failures < MAX_FAILURES && performance.now() - startedAt < ROUTING.patchMs; attempt += 1) {
    if (service === undefined) return failed("the master Service is gone");
    const before = service.record;
    if (before !== undefined && before.epoch > epoch && before.uid !== pod.uid && attempt > 0)
      return refused(`the Service already records epoch ${before.epoch}`);
    // Another handlers replica, or an earlier try, has already updated the Service. Keep the recorded reason and time.
    if (attempt > 0 && before !== undefined && isRouted(service, group, pod, epoch)) return done(before);
    // Keep `reason` and `since` if this pod is already recorded as master. If the record is only a claim (the pod was
    // chosen as first master), this patch makes it the first real record.
    const same = ends === undefined && before !== undefined && before.uid === pod.uid && !isClaim(before);
    const first = ends === undefined && before?.uid === pod.uid && !same;
    const change = same ? before : { ...details, reason: first ? REASON.Bootstrapped : reason, since: began };
    const record = { ...masterRecordOf(pod, epoch, change.reason, replid, change.since), ...forHistory(change) };
    const history =
      before === undefined || before.uid === pod.uid ? service.history : [before, ...service.history].slice(0, HISTORY_LENGTH);
    const patch = {
      metadata: {
        resourceVersion: service.resourceVersion,
        annotations: {
          [MARK.master]: JSON.stringify(record),
          [MARK.history]: JSON.stringify(history),
          ...(fulfilsRequest(facts, service, pod) ? { [REQUEST.handover]: null } : {}),
          ...(service.requests.promote === pod.name ? { [REQUEST.promote]: null } : {}),
          ...endOfRestore(ends),
        },
      },
      // Send clients to a new master even before its pod is Ready (law 4 in docs/principles.md). A Service that was
      // taken over from a user may not have publishNotReadyAddresses yet.
      spec: {
        selector: selectorPatch(group.cluster, pod.instance, service.selector, ownKeys(service, pod)),
        publishNotReadyAddresses: true,
      },
    };
    try {
      const options = { timeoutMs: ROUTING.patchMs, signal: tries.signal };
      learnService(await tries.add(kube.mergePatch<Service>(path, patch, options), ROUTING.tryMs));
      return done(record, true);
    } catch (error) {
      problem = messageOf(error);
      if (isNotFound(error)) return failed("the master Service is gone");
      const late = error instanceof Late;
      if (!late) failures += 1;
      if (!isConflict(error)) unsure = true;
      if (!late && !isConflict(error)) await sleep(waitAfter(error, failures));
      // Read the Service again for the retry. After an unanswered patch, use a short timeout: the connection may be
      // dead.
      service = await kube
        .get<Service>(path, { timeoutMs: late ? ROUTING.readAfterTryMs : ROUTING.tryMs })
        .then((found) => {
          learnService(found);
          // Another Service may have taken the name meanwhile.
          return isOwn(found, group) ? serviceFact(found) : undefined;
        })
        .catch(() => service);
    }
  }
  return service?.record !== undefined && isRouted(service, group, pod, epoch) ? done(service.record) : failed(problem);
}

const endOfRestore = (ends: Restoration | undefined): Record<string, string | null> =>
  ends === undefined ? {} : { [MARK.restoration]: JSON.stringify(ends), [REQUEST.promote]: null };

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
  if (result.outcome === "done" && action.message !== undefined) context.say(reason, action.message);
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

/**
 * Writes the role label, deletion cost and readiness gate of the pods. Also writes annotations of the master Service,
 * such as the master record.
 */

import { isConflict, isNotFound } from "../../kube/error.ts";
import { PATH } from "../../kube/paths.ts";
import type { MasterRecord } from "../../model/facts.ts";
import { GIVEN_UP, IN_SYNC_GATE, LABEL, MARK, MAY_END, REQUEST } from "../../model/names.ts";
import type {
  ClaimAction,
  MarkPodAction,
  MarkServiceAction,
  RecordClaimsAction,
  RecordLossAction,
  RestoreRecordAction,
} from "../../model/plan.ts";
import { CLAIM_REASON, REASON } from "../../model/reasons.ts";
import type { RecordTuningAction } from "../../model/servers/full-sync-actions.ts";
import { isSerious, lossText } from "../../model/status/loss.ts";
import { messageOf } from "../../model/text/error.ts";
import { joinedClaimsText } from "../../model/volumes/joined-claims.ts";
import { isSibling } from "../../model/volumes/pool.ts";
import { masterRecordOf } from "../decide/rules/route-patch.ts";
import { haltText } from "../observe/services/service-fact.ts";
import { type ActContext, type ActResult, DONE, failed, refused } from "./context.ts";

/**
 * Among Ready pods, a ReplicaSet that scales down deletes those with a low cost first. The master gets a high cost. The pod
 * on the PVC of the manifest gets the highest, so that this PVC keeps a server.
 */
const DELETION_COST = "controller.kubernetes.io/pod-deletion-cost";
const COST = { master: "1000", replica: null, original: "2000" } as const;

export async function patched(what: string, work: Promise<unknown>): Promise<ActResult> {
  try {
    await work;
    return DONE;
  } catch (error) {
    if (isNotFound(error)) return refused(`${what} is gone`);
    if (isConflict(error)) return refused(`${what} changed meanwhile`);
    return failed(`${what}: ${messageOf(error)}`);
  }
}

/** Writes through the subresource `pods/status`, which can change labels and annotations, but not the spec. */
export async function markPod(context: ActContext, action: MarkPodAction): Promise<ActResult> {
  const { pod, role, inSync, givenUp, mayEnd, groupRuns } = action;
  const isOnOriginal = context.facts.pool !== undefined && pod.volume !== undefined && !isSibling(pod.volume);
  const marked = role && {
    labels: { [LABEL.role]: role },
    annotations: { [DELETION_COST]: COST[isOnOriginal ? "original" : role] },
  };
  const listed = action.sentinelReady && { labels: { [LABEL.sentinelReady]: "true" } };
  // Without its labels, the pod leaves the Services of replicas and sentinels. The readiness gate would need the pod's kubelet.
  const unmarked = (givenUp || pod.ended) &&
    pod.hasRedis && { labels: { [LABEL.role]: null, [LABEL.sentinelReady]: null }, annotations: { [DELETION_COST]: null } };
  const conditions = [
    ...(inSync === undefined ? [] : [inSyncCondition(inSync)]),
    ...(givenUp === undefined ? [] : [condition(GIVEN_UP, givenUp, givenUp ? REASON.PodGivenUp : "Answers")]),
    ...(mayEnd === undefined ? [] : [condition(MAY_END, mayEnd, mayEnd ? "SuccessorHasData" : "OnlyCopy")]),
  ];
  const result = await patched(
    `pod ${pod.name}`,
    context.kube.request({
      method: "PATCH",
      path: PATH.pods(context.group.namespace, pod.name, "status"),
      // This patch merges conditions by type, so the kubelet's conditions stay.
      contentType: "application/strategic-merge-patch+json",
      body: {
        metadata: {
          uid: pod.uid,
          ...marked,
          ...listed,
          ...unmarked,
          ...(groupRuns && { annotations: { [MARK.groupRuns]: "true" } }),
        },
        ...(conditions.length === 0 ? {} : { status: { conditions } }),
      },
    }),
  );
  if (givenUp && result.outcome === "done")
    context.say(
      REASON.PodGivenUp,
      `${pod.name} on node ${pod.node} answers neither redis-ha nor its group. Its clients wait for their own timeouts, unless the node agent runs (redis-ha install --node-agent)`,
    );
  return result;
}

const condition = (type: string, isTrue: boolean, reason: string): object => ({
  type,
  status: isTrue ? "True" : "False",
  reason,
  lastTransitionTime: new Date().toISOString(),
});

const inSyncCondition = (inSync: boolean): object => ({
  ...condition(IN_SYNC_GATE, inSync, inSync ? "InSync" : "NotInSync"),
  message: inSync
    ? "the pod is the master or an up-to-date replica, or it waits for a master and must be Ready so that the next pod can start"
    : "the pod is not up to date with the master",
});

export async function markService(context: ActContext, action: MarkServiceAction): Promise<ActResult> {
  const service = context.facts.masterService;
  if (service === undefined) return refused("the master Service does not exist");
  const cleared = Object.fromEntries(action.clearRequests.map((request) => [REQUEST[request], null]));
  const halted = haltText(action.halted);
  const annotations = { [MARK.halted]: halted ?? null, ...cleared };
  // An unconditional patch would also remove a request that a user has made since the facts were read.
  if (action.clearRequests.length > 0) return annotateUnchanged(context, annotations);
  if (service.halted === halted) return DONE;
  const path = PATH.services(context.group.namespace, service.name);
  return patched(`service ${service.name}`, context.kube.mergePatch(path, { metadata: { annotations } }));
}

/**
 * Records which pod is chosen as the first master. The patch is conditional: if two replicas of the handlers each
 * choose a pod, only the first patch succeeds.
 */
export async function claim(context: ActContext, action: ClaimAction): Promise<ActResult> {
  return writeRecord(context, masterRecordOf(action.pod, 0, CLAIM_REASON, "", new Date().toISOString()));
}

/** Writes the master record. Does not change the Service's selector, because no master is confirmed yet. */
export async function restoreRecord(context: ActContext, { pod, address, epoch }: RestoreRecordAction): Promise<ActResult> {
  const since = new Date().toISOString();
  const record =
    pod === undefined ? recordOfAddress(address.ip, epoch, since) : masterRecordOf(pod, epoch, REASON.RecordRestored, "", since);
  return writeRecord(context, record);
}

/**
 * Returns the record of a master whose pod is gone. The pod name is a placeholder, because `asRecord`
 * (observe/services/service-fact.ts) ignores a record without a name.
 */
export function recordOfAddress(ip: string, epoch: number, since: string): MasterRecord {
  return { pod: "unknown", uid: "", instance: "", ip, epoch, since, reason: REASON.RecordRestored };
}

export const recordClaims = (context: ActContext, { joined }: RecordClaimsAction): Promise<ActResult> =>
  annotateUnchanged(context, { [MARK.joined]: joinedClaimsText(joined) });

/** The patch is conditional, so each answer is reported once. */
export async function recordLoss(context: ActContext, { record, loss, former, moreBytes }: RecordLossAction): Promise<ActResult> {
  const result = await writeRecord(context, record);
  const change = former === record.pod ? `${former} became the master again` : `${record.pod} took over from ${former}`;
  const reason = isSerious(loss) ? REASON.WritesLost : REASON.LossAssessed;
  if (result.outcome === "done") context.say(reason, `${change}, and ${lossText(loss)}`, { lostBytes: Math.max(0, moreBytes) });
  return result;
}

export const recordTuning = (context: ActContext, { tuning }: RecordTuningAction): Promise<ActResult> =>
  annotateUnchanged(context, { [MARK.tuning]: JSON.stringify(tuning) });

const writeRecord = (context: ActContext, record: MasterRecord): Promise<ActResult> =>
  annotateUnchanged(context, { [MARK.master]: JSON.stringify(record) });

/** Writes annotations of the master Service, unless the Service has changed since the facts were read. */
export async function annotateUnchanged(context: ActContext, annotations: Record<string, string | null>): Promise<ActResult> {
  const service = context.facts.masterService;
  if (service === undefined) return refused("the master Service does not exist");
  const patch = { metadata: { resourceVersion: service.resourceVersion, annotations } };
  return patched(`service ${service.name}`, context.kube.mergePatch(PATH.services(context.group.namespace, service.name), patch));
}

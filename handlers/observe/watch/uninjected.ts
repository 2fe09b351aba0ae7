/**
 * Reports pods that ask for redis-ha but were not injected. They look like members, but are not protected. Possible
 * causes: the webhook was not installed, the namespace opted out, or the pod was annotated after its creation.
 */

import { setTimeout as sleep } from "node:timers/promises";
import type { Kube } from "../../../kube/client.ts";
import { trim } from "../../../kube/limits/trim.ts";
import { pagesOf } from "../../../kube/pages.ts";
import { PATH } from "../../../kube/paths.ts";
import type { ObjectRef, Pod } from "../../../kube/types.ts";
import { ADVICE } from "../../../model/advice/catalogue.ts";
import { ANNOTATION, LABEL } from "../../../model/names.ts";
import { REASON } from "../../../model/reasons.ts";
import { isJobPod } from "../../../model/workloads/job-pods.ts";
import type { Logger } from "../../../report/log.ts";
import type { Metrics } from "../../../report/metrics.ts";
import type { Reporter } from "../../../report/report.ts";

export interface UninjectedOptions {
  readonly kube: Kube;
  readonly reporter: Reporter;
  readonly metrics: Metrics;
  readonly log: Logger;
  /** only this namespace; default all */
  readonly namespace?: string;
  readonly leading: () => boolean;
  /** `of` returns the known workloads of these pods, and looks up unknown workloads in the background */
  readonly workloads: { of(pods: readonly Pod[]): ObjectRef[] };
  /** the minimum pause between two checks; default 30 s */
  readonly everyMs?: number;
}

/**
 * The API server cannot select pods by annotation, so redis-ha reads all pods that were not injected. It reads only
 * their metadata, in pages, because parsing a large answer would delay a failover.
 */
const METADATA = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1";
const PAGE = 100;
const EVERY_MS = 30_000;
/** A long list costs the API server more, so it is read less often: every 5 minutes from 2,000 pods on. */
const PAUSE = { msForEachPod: 150, maxMs: 300_000 } as const;
/** How often to repeat the report about a pod. The API server deletes an Event after an hour. */
const AGAIN_MS = 1_800_000;
/** How long to wait while the workloads are looked up. */
const LOOKUP_MS = 1000;
/** The maximum number of pods that one check reports. All pods of a cluster may have restarted without redis-ha. */
const MAX_REPORTS = 50;

/** Returns the pods that ask to be in a group but were not injected. Skips terminating pods, and those of Jobs. Pure. */
export function findUninjected<P extends Pick<Pod, "metadata">>(pods: readonly P[]): P[] {
  return pods.filter((pod) => {
    const { metadata } = pod;
    const { annotations = {}, labels = {} } = metadata ?? {};
    const asks = annotations[ANNOTATION.cluster] !== undefined || labels[LABEL.cluster] !== undefined;
    // Every injected pod has the instance label.
    return asks && !isJobPod(pod) && labels[LABEL.instance] === undefined && metadata?.deletionTimestamp === undefined;
  });
}

/** The message about a pod that `findUninjected` found. */
export function uninjectedMessage(pod: Pick<Pod, "metadata">): string {
  const { name = "", namespace = "", annotations = {}, labels = {}, ownerReferences = [] } = pod.metadata ?? {};
  const cluster = annotations[ANNOTATION.cluster] ?? labels[LABEL.cluster] ?? "";
  const again = ownerReferences.some(({ controller }) => controller === true)
    ? ADVICE.replaceUninjectedPod(namespace, name).text
    : `check that the namespace has no label ${LABEL.injection}=disabled. Then delete the pod and create it again, which loses the data in its memory`;
  return [
    `Pod ${name} asks for the group "${cluster}", but the webhook of redis-ha did not inject it. It is not a member of the group, and its data is not replicated.`,
    `To correct this, ${again}.`,
    "If the new pod is not injected either, check that the MutatingWebhookConfiguration of redis-ha exists.",
  ].join(" ");
}

interface Check {
  /** how many pods the API server has listed */
  readonly listed: number;
  readonly uninjected: number;
  readonly tookMs: number;
}

/** The pause before the next check, in ms. Pure. */
export function pauseAfter({ listed, uninjected, tookMs }: Check, leastMs: number = EVERY_MS): number {
  // The alert should end soon after a person has replaced the pods.
  const forSizeMs = uninjected > 0 ? 0 : Math.min(listed * PAUSE.msForEachPod, PAUSE.maxMs);
  // Even in a very large cluster, the checks take at most 5 % of the time.
  return Math.max(leastMs, forSizeMs, 20 * tookMs);
}

/**
 * Regularly looks for uninjected pods while this replica of the handlers is the leader. stop() resolves when the last
 * check has ended.
 */
export function watchUninjected(options: UninjectedOptions): { stop(): Promise<void> } {
  const { metrics, log, leading } = options;
  const everyMs = options.everyMs ?? EVERY_MS;
  const stopping = new AbortController();
  const pause = (ms: number): Promise<unknown> =>
    sleep(ms, undefined, { signal: stopping.signal, ref: false }).catch(() => undefined);
  /** when each pod was last reported, by UID */
  const reported = new Map<string, number>();

  /** Lists and reports the uninjected pods. */
  async function round(): Promise<Check> {
    const startedAt = performance.now();
    const due: Pod[] = [];
    const uids = new Set<string>();
    let listed = 0;
    const countPod = (): void => {
      listed += 1;
    };
    for await (const pod of listUninjected(options, stopping.signal, countPod)) {
      uids.add(uidOf(pod));
      const isDue = startedAt - (reported.get(uidOf(pod)) ?? Number.NEGATIVE_INFINITY) > AGAIN_MS;
      if (isDue && due.length < MAX_REPORTS) due.push(pod);
    }
    metrics.uninjectedPods.set(uids.size);
    const now = performance.now();
    const check = { listed, uninjected: uids.size, tookMs: now - startedAt };
    for (const uid of reported.keys()) if (!uids.has(uid)) reported.delete(uid);
    if (due.length === 0) return check;
    options.workloads.of(due);
    await pause(LOOKUP_MS);
    for (const pod of due) {
      if (stopping.signal.aborted || !leading()) break;
      reported.set(uidOf(pod), now);
      report(options, pod);
    }
    return check;
  }

  async function run(): Promise<void> {
    while (!stopping.signal.aborted) {
      if (!leading()) {
        metrics.uninjectedPods.set(0);
        await pause(Math.min(everyMs, 2000));
        continue;
      }
      const check = await round().catch((error: unknown) => {
        log.warn({ err: error }, "the pods that the webhook did not inject could not be listed");
        return undefined;
      });
      await pause(check === undefined ? everyMs : pauseAfter(check, everyMs));
    }
  }

  const running = run();
  return {
    stop: async () => {
      stopping.abort();
      await running;
    },
  };
}

async function* listUninjected(
  { kube, namespace }: UninjectedOptions,
  signal: AbortSignal,
  countPod: () => void,
): AsyncGenerator<Pod> {
  const query = { labelSelector: `!${LABEL.instance}`, fieldSelector: "status.phase!=Succeeded,status.phase!=Failed" };
  const found: Pod[] = [];
  const visit = (pod: Pod): void => {
    countPod();
    found.push(...findUninjected([pod]).map(forReport));
  };
  for await (const _ of pagesOf(kube, PATH.pods(namespace), PAGE, { query, accept: METADATA, signal }, visit))
    yield* found.splice(0);
}

/** Keeps only the fields that the report needs, because a tenant can make a pod's metadata a megabyte large. */
function forReport({ metadata = {} }: Pod): Pod {
  const { name = "", namespace = "", uid = "", annotations = {}, labels = {} } = metadata;
  const ownerReferences = metadata.ownerReferences?.filter(({ controller }) => controller === true) ?? [];
  const cluster = annotations[ANNOTATION.cluster] ?? labels[LABEL.cluster] ?? "";
  const pod = { metadata: { name, namespace, uid, ownerReferences, labels: { [LABEL.cluster]: cluster } } };
  trim(pod, { keepManagedFields: false });
  return pod;
}

function report({ reporter, workloads }: UninjectedOptions, pod: Pod): void {
  const { name = "", namespace = "", uid } = pod.metadata ?? {};
  const ref: ObjectRef = { apiVersion: "v1", kind: "Pod", namespace, name, ...(uid === undefined ? {} : { uid }) };
  reporter.report({
    reason: REASON.NotInjected,
    message: uninjectedMessage(pod),
    namespace,
    involved: [ref, ...workloads.of([pod])],
  });
}

const uidOf = (pod: Pick<Pod, "metadata">): string => pod.metadata?.uid ?? "";

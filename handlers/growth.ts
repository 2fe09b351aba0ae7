/** Scales a Deployment of one pod after its roll-out, to the number that the webhook has held back (model/growth.ts). */
import { setTimeout as sleep } from "node:timers/promises";
import type { Kube } from "../kube/client.ts";
import { isConflict, isNotFound } from "../kube/error.ts";
import { PATH } from "../kube/paths.ts";
import type { Deployment, ObjectRef, Pod } from "../kube/types.ts";
import { ADVICE } from "../model/advice/catalogue.ts";
import { steadyNow } from "../model/clock.ts";
import { isRollingOut, pendingReplicas } from "../model/growth.ts";
import { LABEL } from "../model/names.ts";
import { REASON, type Reason } from "../model/reasons.ts";
import { short } from "../model/short.ts";
import type { Logger } from "../report/log.ts";
import type { Reporter } from "../report/report.ts";
import { messageOf } from "./act/context.ts";
import type { WorkloadRefs } from "./watch/workloads.ts";

export interface GrowthOptions {
  readonly kube: Kube;
  readonly reporter: Reporter;
  readonly log: Logger;
  readonly leading: () => boolean;
  /** the injected pods, from the watch */
  readonly pods: () => Iterable<Pod>;
  readonly workloads: Pick<WorkloadRefs, "of">;
}

/** Deployments are not watched. One that has a single pod is read at these intervals, in ms. */
const EVERY_MS = { rollingOut: 1000, calm: 60_000 } as const;

export function watchGrowth(options: GrowthOptions): { stop(): Promise<void> } {
  const stopping = new AbortController();
  const { signal } = stopping;
  /** by the UID of the single pod, so that a new pod is looked at without delay */
  let notBefore = new Map<string | undefined, number>();

  async function round(): Promise<void> {
    const next: typeof notBefore = new Map();
    for (const { ref, uid, cluster } of singlePods(options)) {
      const due = notBefore.get(uid) ?? 0;
      if (steadyNow() < due) next.set(uid, due);
      else if (await grow(options, ref, cluster, signal)) next.set(uid, steadyNow() + EVERY_MS.calm);
    }
    notBefore = next;
  }

  async function run(): Promise<void> {
    while (!signal.aborted) {
      const began = steadyNow();
      if (options.leading()) await round();
      // Many roll-outs that stand still must not keep the API server busy.
      const pause = Math.max(EVERY_MS.rollingOut, 4 * (steadyNow() - began));
      await sleep(pause, undefined, { signal, ref: false }).catch(() => undefined);
    }
  }
  const running = run();
  return {
    stop: async (): Promise<void> => {
      stopping.abort();
      await running;
    },
  };
}

/** The Deployments that have exactly one running pod in a group. */
function singlePods({ pods, workloads }: GrowthOptions): { ref: ObjectRef; uid: string | undefined; cluster: string }[] {
  const owned = [...pods()]
    .filter(({ metadata, status }) => status?.phase === "Running" && metadata?.deletionTimestamp === undefined)
    .flatMap((pod) =>
      workloads.of([pod]).map((ref) => ({ ref, uid: pod.metadata?.uid, cluster: pod.metadata?.labels?.[LABEL.cluster] ?? "" })),
    )
    .filter(({ ref }) => ref.kind === "Deployment");
  return [...Map.groupBy(owned, ({ ref }) => `${ref.namespace}/${ref.name}`).values()]
    .filter(({ length }) => length === 1)
    .flat();
}

/** Scales the Deployment if that is due. Returns false if it must be read again soon. */
export async function grow(
  { kube, reporter, log }: Pick<GrowthOptions, "kube" | "reporter" | "log">,
  ref: ObjectRef,
  cluster: string,
  signal: AbortSignal,
): Promise<boolean> {
  const { namespace = "", name } = ref;
  const report = (reason: Reason, message: string): void =>
    reporter.report({ reason, message: short(message), namespace, cluster, involved: [ref] });
  let replicas: number | undefined;
  try {
    const deployment = await kube.get<Deployment>(PATH.deployments(namespace, name), { signal });
    if (deployment.spec?.replicas === 1 && isRollingOut(deployment)) return false;
    replicas = pendingReplicas(deployment);
    if (replicas === undefined) return true;
    const metadata = { resourceVersion: deployment.metadata?.resourceVersion };
    await kube.mergePatch(PATH.deployments(namespace, name, "scale"), { metadata, spec: { replicas } }, { signal });
    report(REASON.ScaledUp, `Deployment ${name} grows from 1 to ${replicas} pods as requested, because its roll-out has ended`);
  } catch (error) {
    if (isConflict(error) || signal.aborted) return false;
    if (replicas === undefined || isNotFound(error)) log.debug({ err: error, namespace, name }, "a Deployment could not be read");
    else {
      const command = ADVICE.scale({ namespace, kind: "deployment", name }, replicas).text;
      report(
        REASON.Stalled,
        `Deployment ${name} has 1 of ${replicas} pods. Run: ${command}. redis-ha could not: ${messageOf(error)}`,
      );
    }
  }
  return true;
}

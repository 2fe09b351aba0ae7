/** Reads how many pods a group's workloads want, while the group has too few pods or starts while a volume has none. */
import { undefinedIfUnreadable } from "../../../kube/error.ts";
import { PATH } from "../../../kube/paths.ts";
import type { PersistentVolumeClaim } from "../../../kube/types.ts";
import type { GroupFacts, MasterRecord } from "../../../model/facts.ts";
import { LOOKUP_MS } from "../../../model/timing.ts";
import type { ScaleFacts, UnstartedVolume } from "../../../model/workloads/other-controllers.ts";
import { workloadInName } from "../../../model/workloads/pod-names.ts";
import { placeInStatefulSet } from "../../../model/workloads/stateful-set.ts";
import type { WorkloadFact, WorkloadName } from "../../../model/workloads/workloads.ts";
import { areAllEmpty } from "../../decide/recovery/start-over.ts";
import type { GroupOptions } from "../source.ts";
import { Lookup } from "./lookup.ts";
import { readWorkload } from "./workloads.ts";

const MAX_WORKLOADS = 4;

type Options = Pick<GroupOptions, "kube" | "group" | "log"> & { readonly source: Pick<GroupOptions["source"], "involved"> };

export function lookUpScale(options: Options): (facts: GroupFacts) => ScaleFacts | undefined {
  const lookup = new Lookup<ScaleFacts>("the workloads of a group", options.log);
  /** kept for the time when the group has no pods that name them */
  let names: readonly WorkloadName[] = [];
  /** kept while they are read for a new occasion, so that the warning about them is not reported anew */
  let workloads: ScaleFacts["workloads"] = [];

  async function read(missing: MasterRecord | undefined): Promise<ScaleFacts> {
    const named = options.source
      .involved()
      .flatMap(({ kind, name }): WorkloadName[] => (kind === "Deployment" || kind === "StatefulSet" ? [{ kind, name }] : []));
    if (named.length > 0) names = named.slice(0, MAX_WORKLOADS);
    const found: WorkloadFact[] = [];
    // One after the other, because a workload can be a megabyte large.
    for (const name of names) {
      const workload = await readWorkload(options.kube, options.group.namespace, name).catch(undefinedIfUnreadable);
      if (workload !== undefined) found.push(workload);
    }
    return { workloads: found, unstarted: missing && (await readUnstarted(options, missing)) };
  }

  return (facts) => {
    const pods = facts.members.filter(({ pod }) => pod.hasRedis && !pod.terminating && !pod.ended && !pod.orphan).length;
    const missing = masterWithoutPod(facts);
    const mayHaveIdleClaim = facts.claims !== undefined && (pods < facts.claims.length || facts.pool !== undefined);
    const mayHaveDeletedClaims = facts.claims !== undefined && areAllEmpty(facts);
    const lacksPods = pods < (facts.settings.replicas ?? 0);
    const isNeeded = facts.leading && (missing !== undefined || mayHaveIdleClaim || mayHaveDeletedClaims || lacksPods);
    const maxAgeMs = missing === undefined ? LOOKUP_MS.scale : LOOKUP_MS.scaleInOutage;
    const answer = lookup.of(isNeeded ? { occasion: `${pods} ${missing?.uid}`, maxAgeMs, read: () => read(missing) } : undefined);
    if (answer === "unread") return { workloads, unstarted: missing && "unread" };
    workloads = answer?.workloads ?? [];
    return answer;
  };
}

async function readUnstarted({ kube, group }: Options, { pod, volume = "" }: MasterRecord): Promise<UnstartedVolume | undefined> {
  const name = workloadInName(pod);
  // Without the right to read, a recovery must not wait for ever.
  const workload = name && (await readWorkload(kube, group.namespace, name).catch(undefinedIfUnreadable));
  if (workload === undefined) return undefined;
  const place = workload.kind === "StatefulSet" ? placeInStatefulSet(pod) : undefined;
  const neededReplicas = place ? place.ordinal - workload.firstOrdinal + 1 : 1;
  if (workload.replicas >= neededReplicas) return undefined;
  const claim = await kube
    .get<PersistentVolumeClaim>(PATH.persistentVolumeClaims(group.namespace, volume))
    .catch(undefinedIfUnreadable);
  const exists = claim !== undefined && claim.metadata?.deletionTimestamp === undefined;
  return exists ? { claim: volume, workload, neededReplicas } : undefined;
}

/** The last master, if no pod has its volume. A pool hands that volume out itself (docs/design/data.md). */
function masterWithoutPod({ masterService, members, pool }: GroupFacts): MasterRecord | undefined {
  const record = masterService?.record;
  if (record?.volume === undefined || pool !== undefined || members.length === 0) return undefined;
  return members.some(({ pod }) => pod.volume === record.volume && !pod.orphan && !pod.ended) ? undefined : record;
}

/** Reads the status, pods and workloads of the groups that `redis-ha restart` works on. */
import { listTrimmed } from "../../kube/pages.ts";
import { PATH } from "../../kube/paths.ts";
import type { Deployment, KubeObject, Pod, StatefulSet } from "../../kube/types.ts";
import { LABEL } from "../../model/names.ts";
import type { GroupStatus } from "../../model/status/status.ts";
import { workloadOfPod } from "../../model/workloads/workload-of.ts";
import { askStatus } from "../change/follow.ts";
import { Problem } from "../exit.ts";
import { askOrReadStored } from "../status/stored.ts";
import type { GroupName, Target } from "../target.ts";
import type { SeenGroup, SeenWorkload } from "./restart-plan.ts";

type Workloads = Readonly<Record<SeenWorkload["kind"], readonly (Deployment | StatefulSet)[]>>;

/** @throws Problem if the handlers do not answer or have no such group */
export async function readGroup(target: Target, group: GroupName): Promise<SeenGroup> {
  const [pods, workloads] = await readObjects(target, group.namespace, `${LABEL.cluster}=${group.cluster}`);
  return seenGroup(await askStatus(target, group, askOrReadStored), pods, workloads);
}

/** @throws Problem unless the handlers report each group that has pods, because it would be left out without a word */
export async function readAllGroups(target: Target): Promise<SeenGroup[]> {
  const { namespace } = target;
  const [pods, workloads] = await readObjects(target, namespace, LABEL.cluster);
  const answer = await askOrReadStored(target);
  if (!answer.ok) throw new Problem(`no status from the handlers: ${answer.why}`);
  const podsByGroup = Map.groupBy(pods, ({ metadata }) => `${metadata?.namespace}/${metadata?.labels?.[LABEL.cluster]}`);
  const reported = new Set(answer.groups.map((one) => `${one.namespace}/${one.cluster}`));
  const unreported = [...podsByGroup.keys()].filter((name) => !reported.has(name));
  if (unreported.length > 0) throw new Problem(`the handlers report no status of ${unreported.join(", ")}; see redis-ha doctor`);
  return answer.groups
    .filter((status) => namespace === undefined || status.namespace === namespace)
    .map((status) => seenGroup(status, podsByGroup.get(`${status.namespace}/${status.cluster}`) ?? [], workloads));
}

async function readObjects({ kube }: Target, namespace: string | undefined, labelSelector: string): Promise<[Pod[], Workloads]> {
  const [pods, deployment, statefulset] = await Promise.all([
    listTrimmed<Pod>(kube, PATH.pods(namespace), { labelSelector }, isMember),
    listTrimmed<Deployment>(kube, PATH.deployments(namespace), {}),
    listTrimmed<StatefulSet>(kube, PATH.statefulSets(namespace), {}),
  ]);
  return [pods, { deployment, statefulset }];
}

/** An evicted pod stays in the list until somebody deletes it, and no rollout replaces it. */
const isMember = ({ metadata, status }: Pod): boolean =>
  metadata?.labels?.[LABEL.instance] !== undefined && status?.phase !== "Failed" && status?.phase !== "Succeeded";

function seenGroup(status: GroupStatus, pods: readonly Pod[], all: Workloads): SeenGroup {
  const byOwner = Map.groupBy(pods, (pod) => JSON.stringify(workloadOfPod(pod)));
  const workloads = [...byOwner.values()].flatMap((owned): SeenWorkload[] => {
    const owner = workloadOfPod(owned[0]);
    if (owner === undefined) return [];
    const isOwner = ({ metadata }: KubeObject): boolean =>
      metadata?.name === owner.name && metadata.namespace === status.namespace;
    return [{ ...owner, object: all[owner.kind].find(isOwner), pods: owned }];
  });
  return { status, workloads, otherPods: pods.filter((pod) => workloadOfPod(pod) === undefined) };
}

/** Reads the status of groups: from the handlers, or from Kubernetes if the handlers have no status. */

import { userServices } from "../../handlers/observe/services/user-service.ts";
import { fewAtOnce } from "../../kube/limits/few-at-once.ts";
import { listTrimmed } from "../../kube/pages.ts";
import { PATH } from "../../kube/paths.ts";
import { withLabels } from "../../kube/selector.ts";
import type { Service } from "../../kube/types.ts";
import { headlessNames } from "../../model/adoption/services.ts";
import { LABEL, PREFIX } from "../../model/names.ts";
import type { GroupStatus } from "../../model/status/status.ts";
import { type Intended, LEFT } from "../../model/status/writes.ts";
import { Problem } from "../exit.ts";
import type { GroupName, Target } from "../target.ts";
import { fromHandlers } from "./from-handlers.ts";
import { fromKubernetes, groupsIn, inGroup, masterServiceOf, type Objects } from "./from-kubernetes.ts";
import { withServers } from "./from-servers.ts";
import { groupObjects } from "./objects.ts";
import type { PrintedGroup } from "./printed.ts";
import { askOrReadStored, UNCONFIRMED } from "./stored.ts";

/** The number of groups whose servers are read at the same time. */
const AT_ONCE = 4;

/**
 * All groups of the target's namespace (or of all namespaces), sorted by name.
 * @param only the one group whose servers' figures are needed
 */
export async function readStatus(target: Target, only?: string): Promise<PrintedGroup[]> {
  const answer = await askOrReadStored(target);
  if (!answer.ok) return await fallback(target, answer.why);
  const groups = answer.groups.filter(({ namespace }) => target.namespace === undefined || namespace === target.namespace);
  const isComplete = answer.mayLackGroups !== true && groups.every(({ readAt }) => readAt !== undefined);
  const objects = isComplete ? { pods: [], services: [] } : await groupObjects(target, target.namespace);
  const inTurn = fewAtOnce(AT_ONCE);
  const completed = groups.map((status) =>
    status.isStored && (only ?? status.cluster) === status.cluster
      ? inTurn("", () => withServers(target, status, objects), { what: "reading the servers", withinMs: 60_000 }).catch(
          () => status,
        )
      : status,
  );
  const reported = (await Promise.all(completed)).map((status) => printedGroup(status, objects, Date.now()));
  if (answer.mayLackGroups !== true) return reported;
  const answered = new Set(groups.map(({ namespace, cluster }) => `${namespace}/${cluster}`));
  const others = groupsIn(objects)
    .filter(({ namespace, cluster }) => !answered.has(`${namespace}/${cluster}`))
    .map(
      (group) =>
        withoutPods(objects, group) ??
        fromKubernetes(objects, group, "no status from the handlers of this namespace", Date.now()),
    );
  return [...reported, ...others].sort((a, b) => (`${a.namespace}/${a.cluster}` < `${b.namespace}/${b.cluster}` ? -1 : 1));
}

/**
 * Converts the handlers' status of a group for printing. If the handlers have not checked the group yet, the result is
 * built from the Kubernetes objects. That result includes the reason for the halt if the group is halted, and the
 * handlers' notices otherwise.
 */
export function printedGroup(status: GroupStatus, objects: Objects, now: number): PrintedGroup {
  const { namespace, cluster, readAt, halted, notes, stillServing } = status;
  if (readAt !== undefined && status.isStored) {
    const reported = fromHandlers(status, readAt);
    const answered = new Map(reported.pods.filter(({ offset }) => offset !== undefined).map((pod) => [pod.name, pod]));
    const pods = fromKubernetes(objects, { namespace, cluster }, "", now).pods.map((pod) => answered.get(pod.name) ?? pod);
    const stored: PrintedGroup = { ...reported, source: "conditions", pods };
    if (!status.isUnconfirmed) return stored;
    return { ...stored, sourceProblem: UNCONFIRMED, ...(stored.state === "ok" && { state: "unknown", isUnconfirmed: true }) };
  }
  if (readAt !== undefined) return fromHandlers(status, readAt);
  const fromObjects = fromKubernetes(objects, { namespace, cluster }, "the handlers have not checked this group yet", now);
  return halted === undefined ? { ...fromObjects, notices: notes } : { ...fromObjects, state: "halted", halted, stillServing };
}

/** @throws Problem if the group does not exist */
export async function readGroup(target: Target, name: GroupName): Promise<PrintedGroup> {
  const query = withLabels({ [LABEL.cluster]: name.cluster });
  const [all, services] = await Promise.all([
    readStatus({ ...target, ...name }, name.cluster),
    listTrimmed<Service>(target.kube, PATH.services(name.namespace), query).catch(() => []),
  ]);
  const found = all.find(({ cluster }) => cluster === name.cluster);
  if (found !== undefined) return withOtherServices(found, services);
  const objects = await groupObjects(target, name.namespace).catch(() => undefined);
  const stopped = objects && withoutPods(objects, name);
  if (stopped !== undefined) return stopped;
  const known = all.map(({ cluster }) => cluster).join(", ");
  throw new Problem(
    `there is no group ${name.cluster} in namespace ${name.namespace}` +
      (known === "" ? "; redis-ha status -A shows all groups" : `; there are: ${known}`),
  );
}

/** Clients of an adopted Redis often use another name than the master Service's, such as that of a headless Service. */
function withOtherServices(group: PrintedGroup, services: readonly Service[]): PrintedGroup {
  const selected = new Map(services.map(({ metadata, spec }) => [metadata?.name ?? "", spec?.selector?.[LABEL.instance]]));
  const master = selected.get(group.service);
  if (master === undefined) return group;
  return {
    ...group,
    otherServices: [...selected.keys()].filter((name) => name !== group.service && selected.get(name) === master),
    headlessNames: headlessNames(userServices(services)),
  };
}

/** The handlers forget a group some minutes after its last pod, but its Services stay. Returns undefined if it has pods. */
function withoutPods(objects: Objects, name: GroupName): PrintedGroup | undefined {
  const group = fromKubernetes(objects, name, "", Date.now());
  // A Service that was given back selects the workload's pods, and no label of redis-ha.
  const hasLeft = objects.services
    .filter(inGroup(name))
    .some(({ spec }) => spec?.selector !== undefined && !Object.keys(spec.selector).some((key) => key.startsWith(PREFIX)));
  if (group.pods.length > 0 || (!hasLeft && masterServiceOf(objects, name) === undefined)) return undefined;
  const intended: Intended = hasLeft
    ? LEFT
    : { condition: "stopped", progress: "no pod runs, and only the group's Services are left" };
  return { ...group, sourceProblem: undefined, state: "waiting", halted: undefined, intended };
}

async function fallback(target: Target, why: string): Promise<PrintedGroup[]> {
  const objects = await groupObjects(target, target.namespace);
  const now = Date.now();
  return groupsIn(objects).map((group) => fromKubernetes(objects, group, `no status from the handlers: ${why}`, now));
}

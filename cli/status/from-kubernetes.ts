/**
 * Builds a group's status from Kubernetes objects when the handlers provide no status. The result shows the last
 * recorded state, which may be out of date. Pure.
 */
import { withTakenService } from "../../handlers/act/objects/existing-service.ts";
import { masterServiceNames } from "../../handlers/observe/services/master-service.ts";
import { serviceFact } from "../../handlers/observe/services/service-fact.ts";
import { podFact } from "../../handlers/observe/watch/pod-fact.ts";
import { settingsPod } from "../../handlers/observe/watch/valid-settings.ts";
import type { Pod, Service } from "../../kube/types.ts";
import { ANNOTATION, IN_SYNC_GATE, LABEL, MARK } from "../../model/names.ts";
import { answersToShow } from "../../model/status/loss.ts";
import { kubeletStatus, remarksOf } from "../../model/status/pod-remarks.ts";
import type { GroupName } from "../target.ts";
import type { PrintedGroup, PrintedPod } from "./printed.ts";

export const NOT_ASKED = "not asked";

export interface Objects {
  readonly pods: readonly Pod[];
  readonly services: readonly Service[];
}

/** Returns the groups that the pods and Services belong to, sorted by namespace and name. */
export function groupsIn({ pods, services }: Objects): GroupName[] {
  const found = new Map<string, GroupName>();
  for (const { metadata } of [...pods, ...services]) {
    const cluster = metadata?.labels?.[LABEL.cluster];
    const namespace = metadata?.namespace;
    if (cluster !== undefined && namespace !== undefined) found.set(`${namespace}/${cluster}`, { namespace, cluster });
  }
  return [...found.values()].sort((a, b) => (`${a.namespace}/${a.cluster}` < `${b.namespace}/${b.cluster}` ? -1 : 1));
}

export const inGroup =
  ({ namespace, cluster }: GroupName) =>
  (object: Pod | Service): boolean =>
    object.metadata?.namespace === namespace && object.metadata.labels?.[LABEL.cluster] === cluster;

/**
 * Finds the master Service among those whose selector has the instance label of one pod. A group that has taken a user's Service
 * has several, and the handlers take requests on only one of them.
 */
export function masterServiceOf({ pods, services }: Objects, group: GroupName): Service | undefined {
  const candidates = services
    .filter(inGroup(group))
    .filter(
      ({ metadata, spec }) =>
        spec?.selector?.[LABEL.instance] !== undefined && metadata?.annotations?.[MARK.follows] === undefined,
    );
  const members = pods.filter(inGroup(group)).flatMap((pod) => podFact(pod) ?? []);
  const settings = settingsPod(members)?.settings;
  const names =
    settings === undefined
      ? []
      : masterServiceNames(
          group,
          withTakenService(settings, members, () => candidates),
        );
  const [named] = names.flatMap((name) => candidates.filter(({ metadata }) => metadata?.name === name));
  return (
    named ?? candidates.find(({ metadata }) => metadata?.annotations?.[MARK.originalSelector] !== undefined) ?? candidates[0]
  );
}

/** @param problem why there is no status from the handlers, as a sentence */
export function fromKubernetes(objects: Objects, group: GroupName, problem: string, now: number): PrintedGroup {
  const found = masterServiceOf(objects, group);
  const service = found === undefined ? undefined : serviceFact(found);
  const own = objects.pods.filter(inGroup(group));
  const instance = service?.selector[LABEL.instance];
  const routed = own.filter(({ metadata }) => instance !== undefined && metadata?.labels?.[LABEL.instance] === instance);
  const names = routed.map(({ metadata }) => metadata?.name ?? "");
  const pods = own.map((pod) => printedPod(pod, names));
  const replicas = pods.filter(({ role }) => role === "replica" || role === "unknown");
  return {
    ...group,
    source: "kubernetes",
    sourceProblem: problem,
    state: service?.halted === undefined ? "unknown" : "halted",
    halted: service?.halted,
    notices: [],
    master: names[0],
    freshest: undefined,
    replicas: { attached: replicas.filter(({ ready }) => ready === true).length, all: replicas.length },
    masterSince: service?.record?.since,
    masterReason: service?.record?.reason,
    losses: service && answersToShow(service),
    service: service?.name ?? "",
    outside: service?.outside,
    leadsTo: names,
    requests: Object.entries(service?.requests ?? {}).map(([key, value]) => `${key}=${value}`),
    restore: service?.restoration,
    pods,
    sentinels: undefined,
    last: undefined,
    seenAt: now,
  };
}

function printedPod(pod: Pod, routed: readonly string[]): PrintedPod {
  const statusOf = (type: string): string | undefined => pod.status?.conditions?.find((one) => one.type === type)?.status;
  const { name = "", labels = {}, deletionTimestamp } = pod.metadata ?? {};
  const hasRedis = labels[LABEL.redis] === "true";
  const label = labels[LABEL.role];
  const injected = labels[LABEL.instance] !== undefined;
  const asked = pod.metadata?.annotations?.[ANNOTATION.cluster] !== undefined || labels[LABEL.cluster] !== undefined;
  return {
    name,
    node: pod.spec?.nodeName,
    claim: podFact(pod)?.volume,
    role: routed.includes(name) ? "master" : !hasRedis ? "sentinel" : label === "replica" ? "replica" : "unknown",
    link: "",
    offset: undefined,
    lagBytes: undefined,
    keys: undefined,
    sentinel: labels[LABEL.sentinel] === "true" ? NOT_ASKED : "",
    // Check ContainersReady too: while the handlers are down, the readiness gate of a crashed pod stays true.
    ready: (statusOf(IN_SYNC_GATE) ?? statusOf("Ready")) === "True" && statusOf("ContainersReady") !== "False",
    note: [
      ...(asked && !injected ? ["not injected"] : []),
      ...(deletionTimestamp === undefined ? [] : ["terminating"]),
      ...(pod.status?.phase === "Running" ? [] : [pod.status?.phase ?? ""]),
      ...remarksOf(kubeletStatus(podFact(pod) ?? {})),
    ].join(", "),
  };
}

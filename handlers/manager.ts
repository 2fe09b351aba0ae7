/**
 * Finds the groups from their pods and runs one loop for each. A watch event only wakes a loop. The loop then reads the
 * current state from the watch caches.
 */

import { setTimeout as sleep } from "node:timers/promises";
import type { Kube } from "../kube/client.ts";
import { electLeader, type Leadership } from "../kube/lease.ts";
import { PATH } from "../kube/paths.ts";
import type { EndpointSlice, NetworkPolicy, Node, Pod, PodDisruptionBudget, Service } from "../kube/types.ts";
import { watchObjects } from "../kube/watch.ts";
import { steadyNow } from "../model/clock.ts";
import type { GroupId } from "../model/facts.ts";
import { handlersName, LABEL } from "../model/names.ts";
import type { Notice } from "../model/plan.ts";
import { REASON } from "../model/reasons.ts";
import { LEADERSHIP, LEAVING } from "../model/timing.ts";
import type { Logger } from "../report/log.ts";
import { forgetGroup, type Metrics } from "../report/metrics.ts";
import type { Reporter } from "../report/report.ts";
import { watchAbandoned } from "./abandoned-services.ts";
import { Pools } from "./act/claims/pools.ts";
import { refusedHandlersNotice } from "./decide/rules/refused-handlers.ts";
import { FailedCreates } from "./failed-creates.ts";
import { groupSource, podReader } from "./group/group-source.ts";
import { Group } from "./group/loop.ts";
import { Schedule } from "./limits/schedule.ts";
import { NamespaceBudgets } from "./namespace-budgets.ts";
import { lookUpArgoCd } from "./observe/lookups/argo-applications.ts";
import { DeletedGroups } from "./observe/lookups/deleted-groups.ts";
import { Placement } from "./observe/lookups/placement.ts";
import { type EndpointsView, usedOfSlice } from "./observe/services/endpoints-view.ts";
import type { GroupView } from "./observe/source.ts";
import { indexes } from "./observe/watch/indexes.ts";
import { NodeFacts } from "./observe/watch/nodes.ts";
import { groupOf } from "./observe/watch/pod-spec.ts";
import { watchProxies } from "./observe/watch/proxy-watch.ts";
import { withSecretCache } from "./observe/watch/secret-cache.ts";
import { watchSelectingServices } from "./observe/watch/selecting-services.ts";
import { watchUninjected } from "./observe/watch/uninjected.ts";
import { usedOfBudget, usedOfPod, usedOfPolicy, usedOfService } from "./observe/watch/used-fields.ts";
import { WorkloadRefs } from "./observe/watch/workload-refs.ts";
import { untilNoCompetingPods } from "./other-handlers.ts";
import { groupSummary } from "./status/group-summary.ts";

export interface HandlersOptions {
  readonly kube: Kube;
  readonly reporter: Reporter;
  readonly log: Logger;
  readonly metrics: Metrics;
  /** the namespace of redis-ha, which has the Lease */
  readonly namespace: string;
  readonly identity: string;
  /**
   * whether the Lease's holder is an earlier process that has certainly ended. If so, this process takes the Lease at
   * once. Default: never
   */
  readonly isEarlierProcess?: (holder: string) => boolean;
  /** watch only this namespace, so that a Role is enough; nodes are then not watched. Default: all namespaces */
  readonly watchNamespace?: string | undefined;
  /** manage only this namespace, with a Lease of its own; unlike with `watchNamespace`, nodes are still watched */
  readonly handlersFor?: string | undefined;
  /** watch the metadata of Secrets, so that unchanged ones are not requested again; needs more rights */
  readonly watchSecrets?: boolean;
  /** annotations that users may not set; on a running pod they are ignored */
  readonly forbidden?: ReadonlySet<string>;
  /** whether crowded pods are evicted; otherwise they are only reported */
  readonly rebalance?: boolean;
}

export interface Handlers {
  /** the groups as this process sees them, for the admin port */
  groups(): GroupView[];
  /** whether this process holds the Lease */
  leads(): boolean;
  /** identity of the Lease's holder as this process last saw it; undefined: none, or not known */
  leader(): string | undefined;
  /** why this process cannot manage any group; undefined: the API server does not refuse it */
  refusal(): Notice | undefined;
  stop(): Promise<void>;
}

interface Entry {
  readonly group: Group;
  readonly endpoints: EndpointsView;
}

/**
 * Starts the handlers. Resolves when the watches have loaded the existing pods, Services, EndpointSlices and nodes, and
 * no other handlers can manage the same groups (other-handlers.ts).
 * @param fairLimit the memory limit of each namespace during the initial load, in bytes. If the existing objects do not
 *   fit in memory, this function calls itself again with this limit
 */
export async function startHandlers(options: HandlersOptions, fairLimit?: number): Promise<Handlers> {
  const { kube, log, metrics, reporter, handlersFor } = options;
  const entries = new Map<string, Entry>();
  const schedule = new Schedule();
  const inNamespace = handlersFor ?? options.watchNamespace;
  let failedCreates: FailedCreates | undefined;
  let leadership: Leadership | undefined;
  const leading = (): boolean => leadership?.held ?? false;
  const term = (): number => leadership?.term ?? 0;
  const wakeAll = (): void => {
    for (const { group } of entries.values()) group.wakeInTurn();
  };
  const keyOfLabels = (object: { metadata?: { namespace?: string; labels?: Record<string, string> } }): string | undefined => {
    const cluster = object.metadata?.labels?.[LABEL.cluster];
    return cluster === undefined ? undefined : `${object.metadata?.namespace ?? ""}/${cluster}`;
  };
  const wakeOwner = (object: Parameters<typeof keyOfLabels>[0]): Entry | undefined => {
    const key = keyOfLabels(object);
    const entry = key === undefined ? undefined : entries.get(key);
    entry?.group.wake();
    return entry;
  };

  const deletedGroups = new DeletedGroups(kube);
  const forget = (key: string, { group }: Entry): void => {
    group.stop();
    entries.delete(key);
    deletedGroups.forget(key);
    const id = group.view().group;
    forgetGroup(metrics, id);
    memory.stopped(id.namespace, id.cluster);
  };
  const namespaceBudgets: NamespaceBudgets = new NamespaceBudgets({
    reporter,
    pods: () => pods.items().values(),
    fairLimit,
    isRunning: (namespace, cluster) => entries.has(`${namespace}/${cluster}`),
    onRefused: (namespace, cluster) => {
      const entry = entries.get(`${namespace}/${cluster}`);
      if (entry !== undefined) forget(`${namespace}/${cluster}`, entry);
    },
    onRoom: () => pods.items().forEach(onPod),
  });
  const { memory, secondaryMemory, pace } = namespaceBudgets;

  const restarted = (kind: string) => (cause: string) => metrics.watchRestarts.inc({ kind, cause });
  let abandoned: ReturnType<typeof watchAbandoned> | undefined;
  const common = { kube, log, memory, pace, labelSelector: LABEL.cluster };
  const pods = watchObjects<Pod>({
    ...common,
    path: PATH.pods(inNamespace),
    used: usedOfPod,
    labelSelector: LABEL.instance,
    onEvent: (type, pod) => {
      onPod(pod);
      if (type === "DELETED") abandoned?.wake();
    },
    onSync: (all) => all.forEach(onPod),
    onRestart: restarted("Pod"),
  });
  const services = watchObjects<Service>({
    ...common,
    path: PATH.services(inNamespace),
    used: usedOfService,
    // The managed fields show which program changed a selector.
    keepManagedFields: true,
    onEvent: (_, service) => wakeOwner(service),
    onRestart: restarted("Service"),
  });
  const selecting = watchSelectingServices(
    { kube, log, pace, memory: secondaryMemory, onRestart: restarted("OtherService") },
    inNamespace,
  );
  const slices = watchObjects<EndpointSlice>({
    ...common,
    path: PATH.endpointSlices(inNamespace),
    used: usedOfSlice,
    onEvent: (_, slice) => wakeOwner(slice)?.endpoints.changed(),
    onRestart: restarted("EndpointSlice"),
  });
  const proxies = watchProxies({
    kube,
    log,
    pace,
    memory: secondaryMemory,
    ...(inNamespace === undefined ? {} : { namespace: inNamespace }),
    onRestart: restarted("ProxyEndpointSlice"),
  });
  // Watch users' PodDisruptionBudgets too, so that redis-ha never adds a second budget for a pod. Kubernetes cannot
  // evict a pod that has two budgets. Startup does not wait for this watch.
  const disruptionBudgets = watchObjects<PodDisruptionBudget>({
    kube,
    log,
    pace,
    memory: secondaryMemory,
    path: PATH.podDisruptionBudgets(inNamespace),
    used: usedOfBudget,
    onRestart: restarted("PodDisruptionBudget"),
  });
  // Watch all NetworkPolicies, not only those of redis-ha. If a user's policy selects the same pods, the policy of
  // redis-ha opens fewer ports. The start of the handlers does not wait for this watch.
  const policies = watchObjects<NetworkPolicy>({
    kube,
    log,
    pace,
    memory: secondaryMemory,
    path: PATH.networkPolicies(inNamespace),
    used: usedOfPolicy,
    onRestart: restarted("NetworkPolicy"),
  });
  const nodeFacts = new NodeFacts(wakeOnNode);
  const nodes =
    options.watchNamespace === undefined
      ? watchObjects<Node>({ kube, log, path: PATH.nodes(), onEvent: nodeFacts.onEvent, onRestart: restarted("Node") })
      : undefined;
  const ofSecrets = {
    kube,
    log,
    pace,
    memory: namespaceBudgets.secrets,
    path: PATH.secrets(inNamespace),
    identityOnly: true,
    onRestart: restarted("Secret"),
  };
  const secrets = options.watchSecrets === true ? watchObjects(ofSecrets) : undefined;
  const cached = secrets && withSecretCache(kube, secrets, term, (namespace) => namespaceBudgets.secrets.isComplete(namespace));
  const placement = new Placement(options);
  const forGroups = { kube: cached ?? kube, schedule, reporter, metrics, log, placement, forbidden: options.forbidden };
  const argoCd = lookUpArgoCd(kube, log, inNamespace);
  const workloads = new WorkloadRefs(kube);
  const readPod = podReader(options.forbidden);
  const watched = { pods, services, selecting, slices, proxies, disruptionBudgets, policies, nodes, secrets };
  const watches = {
    kube,
    log,
    leading,
    term,
    ...watched,
    nodes: nodeFacts,
    secondaryMemory,
    indexes: indexes(watched),
    workloads,
    readPod,
  };

  function wakeOnNode(name: string): void {
    for (const pod of pods.items().values()) if (pod.spec?.nodeName === name) wakeOwner(pod);
  }

  function onPod(pod: Pod): void {
    const namespace = pod.metadata?.namespace;
    const cluster = groupOf(pod);
    if (namespace === undefined || cluster === undefined || !memory.isComplete(namespace, cluster)) return;
    const key = `${namespace}/${cluster}`;
    const entry = entries.get(key);
    entry?.group.wake();
    if (entry !== undefined) return;
    const group = { namespace, cluster };
    const source = groupSource(watches, group);
    const shared = namespaceBudgets.forGroupIn(namespace);
    const failedCreate = () => failedCreates?.of(group, source.involved);
    const pools = new Pools({
      kube,
      group,
      leading,
      pods: () => watches.indexes.podsOf(key),
      nodes: () => nodeFacts.all(),
      master: () => source.masterService(source.masterServiceName())?.record,
      say: (reason, message) => reporter.report({ ...group, reason, message, involved: source.involved().slice(0, 1) }),
    });
    entries.set(key, {
      group: new Group({
        ...forGroups,
        group,
        source,
        failedCreate,
        workloadsWant: () => deletedGroups.workloadsWant(key),
        argoCd,
        pools,
        ...shared,
        handlersNamespace: options.namespace,
        handlersFor,
      }),
      endpoints: source.endpoints,
    });
  }

  await Promise.all([pods.synced, services.synced, slices.synced, nodes?.synced]);
  const limit = namespaceBudgets.finishFirstLists();
  if (limit !== undefined) {
    for (const watch of Object.values(watched)) watch?.stop();
    for (const [key, entry] of entries) forget(key, entry);
    return startHandlers(options, limit);
  }
  await untilNoCompetingPods(options);
  const electing = electLeader({
    kube,
    log,
    namespace: options.namespace,
    name: handlersName(handlersFor),
    ...LEADERSHIP,
    identity: options.identity,
    ...(options.isEarlierProcess === undefined ? {} : { isEarlierProcess: options.isEarlierProcess }),
    onGained: () => {
      metrics.leaseHeld.set(1);
      log.info({ reason: REASON.LeaseTaken }, "this replica leads");
      wakeAll();
    },
    onLost: () => {
      metrics.leaseHeld.set(0);
      log.warn({ reason: REASON.LeaseLost }, "this replica no longer leads");
      wakeAll();
    },
  });
  leadership = electing;
  const scope = inNamespace === undefined ? {} : { namespace: inNamespace };
  const uninjected = watchUninjected({ kube, reporter, metrics, log, workloads, leading, ...scope });
  const isRunning = ({ namespace, cluster }: GroupId): boolean => entries.has(`${namespace}/${cluster}`);
  failedCreates = new FailedCreates({ kube, log, reporter, leading, isRunning, ...scope });
  const isComplete = ({ metadata }: Service): boolean =>
    memory.isComplete(metadata?.namespace ?? "", metadata?.labels?.[LABEL.cluster]);
  abandoned = watchAbandoned({
    kube,
    reporter,
    log,
    leading,
    services: () => [...services.items().values()].filter(isComplete),
    pods: () => pods.items().values(),
    budgetsOf: (namespace) => namespaceBudgets.forGroupIn(namespace),
  });
  metrics.handlersRunning.set(1);

  const refusal = (): Notice | undefined =>
    electing.refusal && refusedHandlersNotice(electing.refusal, options.namespace, handlersName(handlersFor));
  const viewOf = (group: Group): GroupView => {
    const view = group.view();
    return { ...view, halted: refusal() ?? view.halted };
  };

  const housekeeping = setInterval(() => {
    const states = new Map<string, number>();
    const withGroups = new Set<string>();
    const podsOf = Map.groupBy([...pods.items().values()].filter(groupOf), keyOfLabels);
    const withService = new Set([...services.items().values()].map(keyOfLabels));
    for (const [key, entry] of entries) {
      const view = viewOf(entry.group);
      if (deletedGroups.checkAndForget(key, podsOf.get(key) ?? [], withService.has(key), steadyNow())) {
        forget(key, entry);
        continue;
      }
      withGroups.add(view.group.namespace);
      const { state } = groupSummary(view);
      if (state !== "unknown") states.set(state, (states.get(state) ?? 0) + 1);
    }
    namespaceBudgets.review(withGroups);
    metrics.groups.reset();
    for (const [state, count] of states) metrics.groups.set({ state }, count);
  }, 5000);

  return {
    groups: () => [...entries.values()].map(({ group }) => viewOf(group)),
    refusal,
    leads: leading,
    leader: () => electing.holder,
    stop: async () => {
      // A drain ends this process and a master together. The next leader would need seconds to finish the hand-over.
      const latest = steadyNow() + LEAVING.finishMs;
      while (steadyNow() < latest && [...entries.values()].some(({ group }) => group.isChangingMaster))
        await sleep(LEAVING.pollMs);
      clearInterval(housekeeping);
      for (const { group } of entries.values()) group.stop();
      for (const watch of Object.values(watched)) watch?.stop();
      await Promise.all([uninjected.stop(), abandoned.stop(), failedCreates?.stop()]);
      await electing.stop();
    },
  };
}

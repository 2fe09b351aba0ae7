/**
 * Finds the groups from their pods and runs one loop for each. A watch event only wakes a loop. The loop then reads the
 * current state from the watch caches.
 */

import type { KubeObject, Pod } from "../kube/types.ts";
import { steadyNow } from "../model/clock.ts";
import type { GroupId } from "../model/facts.ts";
import { LABEL } from "../model/names.ts";
import { forgetGroup } from "../report/metrics.ts";
import { Pools } from "./act/claims/pools.ts";
import type { FailedCreates } from "./failed-creates.ts";
import { groupSource, podReader, type Watches } from "./group/group-source.ts";
import { Group } from "./group/loop.ts";
import { Schedule } from "./limits/schedule.ts";
import { NamespaceBudgets } from "./namespace-budgets.ts";
import { lookUpArgoCd } from "./observe/lookups/argo-applications.ts";
import { DeletedGroups } from "./observe/lookups/deleted-groups.ts";
import { Placement } from "./observe/lookups/placement.ts";
import type { EndpointsView } from "./observe/services/endpoints-view.ts";
import type { GroupOptions } from "./observe/source.ts";
import { indexes } from "./observe/watch/indexes.ts";
import { NodeFacts } from "./observe/watch/nodes.ts";
import { groupOf } from "./observe/watch/pod-spec.ts";
import { withSecretCache } from "./observe/watch/secret-cache.ts";
import { WorkloadRefs } from "./observe/watch/workload-refs.ts";
import { type HandlersOptions, scopeOf } from "./options.ts";
import { startWatches, type Watched } from "./watches.ts";

/** The parts of the process that start only after the loops. */
export interface LaterParts extends Pick<Watches, "leading" | "term"> {
  readonly failedCreates: () => FailedCreates | undefined;
  readonly onPodDeleted: () => void;
}

interface Entry {
  readonly group: Group;
  readonly endpoints: EndpointsView;
}

const keyOf = ({ namespace, cluster }: GroupId): string => `${namespace}/${cluster}`;

function keyOfOwner({ metadata }: KubeObject): string | undefined {
  const cluster = metadata?.labels?.[LABEL.cluster];
  return cluster === undefined ? undefined : keyOf({ namespace: metadata?.namespace ?? "", cluster });
}

export class Loops {
  readonly budgets: NamespaceBudgets;
  readonly watches: Watches;
  readonly schedule = new Schedule();
  readonly #watched: Watched;
  readonly #options: HandlersOptions;
  readonly #later: LaterParts;
  readonly #entries = new Map<string, Entry>();
  readonly #deleted: DeletedGroups;
  readonly #shared: Pick<GroupOptions, "kube" | "schedule" | "placement" | "argoCd">;

  /** @param fairLimit the memory limit of each namespace during the initial load, in bytes */
  constructor(options: HandlersOptions, later: LaterParts, fairLimit?: number) {
    const { kube, log, reporter } = options;
    const { leading, term, onPodDeleted } = later;
    this.#options = options;
    this.#later = later;
    this.#deleted = new DeletedGroups(kube);
    const { schedule } = this;
    const budgets = new NamespaceBudgets({
      reporter,
      pods: () => this.#pods(),
      fairLimit,
      isRunning: (namespace, cluster) => this.isRunning({ namespace, cluster }),
      onRefused: (namespace, cluster) => this.#forget(keyOf({ namespace, cluster })),
      onRoom: () => {
        for (const pod of this.#pods()) this.#wakeOrStart(pod);
      },
    });
    this.budgets = budgets;
    const nodes = new NodeFacts((name) => {
      for (const pod of this.#pods()) if (pod.spec?.nodeName === name) this.#wakeOwner(pod);
    });
    this.#watched = startWatches(options, budgets, {
      onPod: (pod) => this.#wakeOrStart(pod),
      onPodDeleted,
      onService: (service) => this.#wakeOwner(service),
      onSlice: (slice) => this.#wakeOwner(slice)?.endpoints.changed(),
      onNode: nodes.onEvent,
    });
    const { secrets } = this.#watched;
    this.#shared = {
      kube: secrets ? withSecretCache(kube, secrets, term, (namespace) => budgets.secrets.isComplete(namespace)) : kube,
      schedule,
      placement: new Placement(options),
      argoCd: lookUpArgoCd(kube, log, scopeOf(options).namespace),
    };
    this.watches = {
      kube,
      log,
      leading,
      term,
      ...this.#watched,
      nodes,
      secondaryMemory: budgets.secondaryMemory,
      indexes: indexes(this.#watched),
      workloads: new WorkloadRefs(kube),
      readPod: podReader(options.forbidden),
    };
  }

  /** Resolves when the watches have loaded the existing pods, Services, EndpointSlices and nodes. */
  loaded(): Promise<unknown> {
    const { pods, services, slices, nodes } = this.#watched;
    return Promise.all([pods.synced, services.synced, slices.synced, nodes?.synced]);
  }

  all(): Group[] {
    return [...this.#entries.values()].map(({ group }) => group);
  }

  isRunning(group: GroupId): boolean {
    return this.#entries.has(keyOf(group));
  }

  /** Ends the loops of groups that no longer exist. */
  forgetDeleted(): void {
    const podsOf = Map.groupBy([...this.#pods()].filter(groupOf), keyOfOwner);
    const withService = new Set([...this.#watched.services.items().values()].map(keyOfOwner));
    for (const key of this.#entries.keys())
      if (this.#deleted.checkAndForget(key, podsOf.get(key) ?? [], withService.has(key), steadyNow())) this.#forget(key);
  }

  stop(): void {
    for (const group of this.all()) group.stop();
    this.#stopWatches();
  }

  /** Like `stop`, but also removes the groups' metrics, for a process that starts anew. */
  discard(): void {
    this.#stopWatches();
    for (const key of this.#entries.keys()) this.#forget(key);
  }

  #stopWatches(): void {
    for (const watch of Object.values({ ...this.#watched })) watch?.stop();
  }

  #pods(): Iterable<Pod> {
    return this.#watched.pods.items().values();
  }

  #wakeOwner(object: KubeObject): Entry | undefined {
    const entry = this.#entries.get(keyOfOwner(object) ?? "");
    entry?.group.wake();
    return entry;
  }

  #wakeOrStart(pod: Pod): void {
    const namespace = pod.metadata?.namespace;
    const cluster = groupOf(pod);
    if (namespace === undefined || cluster === undefined || !this.budgets.memory.isComplete(namespace, cluster)) return;
    const key = keyOf({ namespace, cluster });
    const entry = this.#entries.get(key);
    if (entry === undefined) this.#entries.set(key, this.#startLoop({ namespace, cluster }));
    else {
      this.#deleted.see(key, this.watches.indexes.podsOf(key), steadyNow());
      entry.group.wake();
    }
  }

  #startLoop(group: GroupId): Entry {
    const { kube, reporter, metrics, log, forbidden, handlersFor } = this.#options;
    const key = keyOf(group);
    const source = groupSource(this.watches, group);
    const budgets = this.budgets.forGroupIn(group.namespace);
    const pools = new Pools({
      kube,
      group,
      leading: this.#later.leading,
      pods: () => this.watches.indexes.podsOf(key),
      nodes: () => this.watches.nodes.all(),
      master: () => source.masterService(source.masterServiceName())?.record,
      scaled: () => source.masterService(source.masterServiceName())?.moves?.scaled,
      say: (reason, message) => reporter.report({ ...group, reason, message, involved: source.involved().slice(0, 1) }),
    });
    const loop = new Group({
      ...this.#shared,
      ...budgets,
      reporter,
      metrics,
      log,
      forbidden,
      group,
      source,
      pools,
      failedCreate: () => this.#later.failedCreates()?.of(group, source.involved),
      workloadsWant: () => this.#deleted.workloadsWant(key),
      handlersNamespace: this.#options.namespace,
      handlersFor,
    });
    return { group: loop, endpoints: source.endpoints };
  }

  #forget(key: string): void {
    const group = this.#entries.get(key)?.group;
    if (group === undefined) return;
    group.stop();
    this.#entries.delete(key);
    this.#deleted.forget(key);
    const id = group.view().group;
    forgetGroup(this.#options.metrics, id);
    this.budgets.memory.stopped(id.namespace, id.cluster);
  }
}

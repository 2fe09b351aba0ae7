/** Starts the Kubernetes watches that all groups share. */

import { PATH } from "../kube/paths.ts";
import type { EndpointSlice, KubeObject, NetworkPolicy, Node, Pod, PodDisruptionBudget, Service } from "../kube/types.ts";
import { type ObjectWatch, watchObjects } from "../kube/watch.ts";
import { LABEL } from "../model/names.ts";
import type { Watches } from "./group/group-source.ts";
import type { NamespaceBudgets } from "./namespace-budgets.ts";
import { usedOfSlice } from "./observe/services/endpoints-view.ts";
import type { NodeFacts } from "./observe/watch/nodes.ts";
import { watchProxies } from "./observe/watch/proxy-watch.ts";
import { watchSelectingServices } from "./observe/watch/selecting-services.ts";
import { usedOfBudget, usedOfPod, usedOfPolicy, usedOfService } from "./observe/watch/used-fields.ts";
import { type HandlersOptions, scopeOf } from "./options.ts";

export interface Listeners {
  readonly onPod: (pod: Pod) => void;
  readonly onPodDeleted: () => void;
  readonly onService: (service: Service) => void;
  readonly onSlice: (slice: EndpointSlice) => void;
  readonly onNode: NodeFacts["onEvent"];
}

export interface Watched
  extends Required<Pick<Watches, "pods" | "services" | "selecting" | "slices" | "proxies" | "disruptionBudgets" | "policies">> {
  /** absent with `watchNamespace` */
  readonly nodes: ObjectWatch<Node> | undefined;
  /** absent without `watchSecrets` */
  readonly secrets: ObjectWatch<KubeObject> | undefined;
}

export function startWatches(options: HandlersOptions, budgets: NamespaceBudgets, listeners: Listeners): Watched {
  const { kube, log, metrics } = options;
  const scope = scopeOf(options);
  const { namespace } = scope;
  const restarted = (kind: string) => (cause: string) => metrics.watchRestarts.inc({ kind, cause });
  const ofGroups = { kube, log, pace: budgets.pace, memory: budgets.memory, labelSelector: LABEL.cluster };
  // A failover does not need these objects, so they cannot take the memory of those that it needs.
  const secondary = { kube, log, pace: budgets.pace, memory: budgets.secondaryMemory };
  return {
    pods: watchObjects<Pod>({
      ...ofGroups,
      path: PATH.pods(namespace),
      used: usedOfPod,
      labelSelector: LABEL.instance,
      onEvent: (type, pod) => {
        listeners.onPod(pod);
        if (type === "DELETED") listeners.onPodDeleted();
      },
      onSync: (all) => all.forEach(listeners.onPod),
      onRestart: restarted("Pod"),
    }),
    services: watchObjects<Service>({
      ...ofGroups,
      path: PATH.services(namespace),
      used: usedOfService,
      // The managed fields show which program changed a selector.
      keepManagedFields: true,
      onEvent: (_, service) => listeners.onService(service),
      onRestart: restarted("Service"),
    }),
    selecting: watchSelectingServices({ ...secondary, onRestart: restarted("OtherService") }, namespace),
    slices: watchObjects<EndpointSlice>({
      ...ofGroups,
      path: PATH.endpointSlices(namespace),
      used: usedOfSlice,
      onEvent: (_, slice) => listeners.onSlice(slice),
      onRestart: restarted("EndpointSlice"),
    }),
    proxies: watchProxies({ ...secondary, ...scope, onRestart: restarted("ProxyEndpointSlice") }),
    // Watch users' PodDisruptionBudgets too, so that redis-ha never adds a second budget for a pod. Kubernetes cannot
    // evict a pod that has two budgets.
    disruptionBudgets: watchObjects<PodDisruptionBudget>({
      ...secondary,
      path: PATH.podDisruptionBudgets(namespace),
      used: usedOfBudget,
      onRestart: restarted("PodDisruptionBudget"),
    }),
    // Watch all NetworkPolicies, not only those of redis-ha. If a user's policy selects the same pods, the policy of
    // redis-ha opens fewer ports.
    policies: watchObjects<NetworkPolicy>({
      ...secondary,
      path: PATH.networkPolicies(namespace),
      used: usedOfPolicy,
      onRestart: restarted("NetworkPolicy"),
    }),
    nodes:
      options.watchNamespace === undefined
        ? watchObjects<Node>({ kube, log, path: PATH.nodes(), onEvent: listeners.onNode, onRestart: restarted("Node") })
        : undefined,
    secrets:
      options.watchSecrets === true
        ? watchObjects({
            ...secondary,
            memory: budgets.secrets,
            path: PATH.secrets(namespace),
            identityOnly: true,
            onRestart: restarted("Secret"),
          })
        : undefined,
  };
}

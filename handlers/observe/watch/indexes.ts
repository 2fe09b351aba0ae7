/**
 * Indexes of the watched objects, by group or Service. Each group reads its few objects in every round, and would
 * otherwise search the objects of all groups.
 */

import type { Selector } from "../../../kube/selector.ts";
import type { EndpointSlice, KubeObject, NetworkPolicy, Pod, PodDisruptionBudget, Service } from "../../../kube/types.ts";
import type { ObjectWatch } from "../../../kube/watch.ts";
import type { GroupId } from "../../../model/facts.ts";
import { LABEL } from "../../../model/names.ts";
import { isJobPod } from "../../../model/workloads/job-pods.ts";
import { groupOf } from "./pod-spec.ts";

type Watched<T> = Pick<ObjectWatch<T>, "indexBy">;

/**
 * Returns a lookup for the objects that may select a group's pods. The lookup skips objects whose selector requires
 * another group's label. That excludes most objects, because redis-ha creates most of them, each for one group.
 */
function indexBySelector<T extends KubeObject>(
  watch: Watched<T>,
  selectorOf: (object: T) => Selector | undefined,
): (group: GroupId) => readonly T[] {
  const index = watch.indexBy((one) => `${namespaceOf(one)}/${selectorOf(one)?.matchLabels?.[LABEL.cluster] ?? ""}`);
  return ({ namespace, cluster }) => [...index(`${namespace}/`), ...index(`${namespace}/${cluster}`)];
}

const namespaceOf = ({ metadata }: KubeObject): string => metadata?.namespace ?? "";

export interface Indexes {
  /** the pods of a group, by `NAMESPACE/GROUP` */
  readonly podsOf: (group: string) => readonly Pod[];
  /** the pods of Jobs that have the labels of a group but are not in it, by `NAMESPACE/GROUP` */
  readonly jobPodsOf: (group: string) => readonly Pod[];
  /** the EndpointSlices of a Service, by `NAMESPACE/SERVICE` */
  readonly slicesOf: (service: string) => readonly EndpointSlice[];
  /** the Services with the label of a group, by `NAMESPACE/GROUP` */
  readonly servicesOf: (group: string) => readonly Service[];
  /** the budgets and policies that may select pods of a group */
  readonly budgetsFor: (group: GroupId) => readonly PodDisruptionBudget[];
  readonly policiesFor: (group: GroupId) => readonly NetworkPolicy[];
}

export function indexes(watches: {
  readonly pods: Watched<Pod>;
  readonly slices: Watched<EndpointSlice>;
  readonly services: Watched<Service>;
  readonly disruptionBudgets: Watched<PodDisruptionBudget>;
  readonly policies: Watched<NetworkPolicy>;
}): Indexes {
  return {
    podsOf: watches.pods.indexBy((pod) => `${namespaceOf(pod)}/${groupOf(pod) ?? ""}`),
    jobPodsOf: watches.pods.indexBy((pod) => `${namespaceOf(pod)}/${isJobPod(pod) ? pod.metadata?.labels?.[LABEL.cluster] : ""}`),
    slicesOf: watches.slices.indexBy(
      (slice) => `${namespaceOf(slice)}/${slice.metadata?.labels?.["kubernetes.io/service-name"]}`,
    ),
    servicesOf: watches.services.indexBy((service) => `${namespaceOf(service)}/${service.metadata?.labels?.[LABEL.cluster]}`),
    budgetsFor: indexBySelector(watches.disruptionBudgets, ({ spec }) => spec?.selector),
    policiesFor: indexBySelector(watches.policies, ({ spec }) => spec?.podSelector),
  };
}

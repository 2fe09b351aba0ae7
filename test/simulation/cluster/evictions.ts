/** Decides whether the disruption budgets allow an eviction (pkg/registry/core/pod/storage/eviction.go). */
import { type Selector, selectorText } from "../../../kube/selector.ts";
import { type ApiServer, selector } from "./api.ts";
import { isReady, type SimPod } from "./pod.ts";
import type { Workload } from "./workload.ts";

/** The model knows only `maxUnavailable` as a number, which is what the handlers write. */
export function budgetsAllow(api: ApiServer, workloads: readonly Workload[], evicted: SimPod): boolean {
  return api.list("poddisruptionbudgets").every(({ spec }) => {
    if (spec?.selector === undefined) return true;
    const matches = selector(new URLSearchParams({ labelSelector: selectorText(spec.selector as Selector) }));
    const isSelected = ({ object }: SimPod): boolean => object !== undefined && matches(object);
    if (!isSelected(evicted)) return true;
    const owners = workloads.filter(({ living }) => living.some(isSelected));
    const expected = owners.reduce((sum, { replicas }) => sum + replicas, 0);
    const staying = owners.flatMap(({ living }) => living).filter((pod) => pod !== evicted && isSelected(pod) && isHealthy(pod));
    return staying.length >= expected - Number(spec.maxUnavailable);
  });
}

const isHealthy = (pod: SimPod): boolean => (pod.part.redis ? isReady(pod) : !pod.ending && pod.sentinel?.proc.alive === true);

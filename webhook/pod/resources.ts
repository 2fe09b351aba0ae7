/**
 * Adapts the resources of the injected containers (`--boot-resources` and `--sentinel-resources`, webhook/config.ts) to
 * the pod. These containers always get resources, because a ResourceQuota may refuse a pod if a container has none.
 */

import { thousandths } from "../../model/settings/quantity.ts";
import { asObject, at, field, type JsonObject, objects } from "../json.ts";

/** The minimum CPU limit with which the boot container and a sentinel work well, in millicores. */
const MIN_CPU_LIMIT = 100;

/**
 * Returns the resources of one injected container.
 * @param configured the value of `--boot-resources` or `--sentinel-resources`
 * @param wanted the annotation `injected-resources`. Requests and limits get the same values, because a LimitRange may
 * limit their ratio
 */
export function injectedResources(
  pod: JsonObject,
  configured: JsonObject,
  wanted: JsonObject = {},
  minCpuLimit = MIN_CPU_LIMIT,
): JsonObject {
  const adapted = withinPodLimits(pod, adaptedTo(pod, configured, minCpuLimit));
  if (Object.keys(wanted).length === 0) return adapted;
  const [requests, limits] = [asObject(field(adapted, "requests")), asObject(field(adapted, "limits"))];
  return { ...adapted, requests: { ...requests, ...wanted }, limits: { ...limits, ...wanted } };
}

/**
 * Keeps a Guaranteed pod in its QoS class by making requests and limits equal. A Burstable pod would lose its exclusive
 * CPUs, and would be OOM-killed earlier.
 * In other pods, adds a CPU limit if all existing containers have a CPU limit, because a ResourceQuota may require it.
 */
function adaptedTo(pod: JsonObject, configured: JsonObject, minCpuLimit: number): JsonObject {
  const [requests, limits] = [asObject(field(configured, "requests")), asObject(field(configured, "limits"))];
  if (requests === undefined) return configured;
  const { cpu } = requests;
  const enough = thousandths(cpu) >= minCpuLimit ? { cpu } : { cpu: `${minCpuLimit}m` };
  if (isGuaranteed(pod)) {
    const both: JsonObject = { ...requests, ...enough, ...limits };
    return { ...configured, requests: both, limits: both };
  }
  const limited = containersOf(pod).every((container) => at(container, "resources", "limits", "cpu") !== undefined);
  return limited ? { ...configured, limits: { ...enough, ...limits } } : configured;
}

/** Lowers a limit that exceeds the pod-level limit, but not below its request. The API server would refuse the pod. */
function withinPodLimits(pod: JsonObject, resources: JsonObject): JsonObject {
  const limits = { ...asObject(field(resources, "limits")) };
  const tooHigh = Object.keys(limits).filter(
    (name) => thousandths(limits[name]) > thousandths(at(pod, "spec", "resources", "limits", name)),
  );
  for (const name of tooHigh) {
    const [request, ofPod] = [at(resources, "requests", name), at(pod, "spec", "resources", "limits", name)];
    limits[name] = (thousandths(request) > thousandths(ofPod) ? request : ofPod) ?? null;
  }
  return tooHigh.length === 0 ? resources : { ...resources, limits };
}

export const containersOf = (pod: JsonObject): JsonObject[] =>
  [...objects(at(pod, "spec", "initContainers")), ...objects(at(pod, "spec", "containers"))].map(({ object }) => object);

const isGuaranteed = (pod: JsonObject): boolean =>
  containersOf(pod).every((container) =>
    ["cpu", "memory"].every((resource) => {
      const limit = at(container, "resources", "limits", resource);
      const request = at(container, "resources", "requests", resource) ?? limit;
      return thousandths(limit) > 0 && thousandths(limit) === thousandths(request);
    }),
  );

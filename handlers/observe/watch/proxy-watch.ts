/**
 * Watches the EndpointSlices of all Services that are not headless. Each change to these EndpointSlices makes every
 * kube-proxy of the cluster busy.
 */

import type { Kube } from "../../../kube/client.ts";
import type { PacedEvent } from "../../../kube/limits/event-pace.ts";
import type { MemoryBudget } from "../../../kube/limits/memory-budget.ts";
import { PATH } from "../../../kube/paths.ts";
import type { EndpointSlice } from "../../../kube/types.ts";
import { watchObjects } from "../../../kube/watch.ts";
import type { Logger } from "../../../report/log.ts";
import { afterChange, freeAt, unknownSchedule } from "./proxy-schedule.ts";

export interface ProxyWatch {
  /** Estimates the time until kube-proxy can apply a change without delay, in ms. Returns 0 if it can do so now. */
  freeInMs(): number;
  stop(): void;
}

/** The same selector as kube-proxy's own watch. */
const NOT_HEADLESS = "!service.kubernetes.io/headless";

/**
 * @param namespace limits the watch to one namespace. The watch then misses changes in other namespaces, although they
 * also make kube-proxy busy
 */
export function watchProxies(options: {
  kube: Kube;
  log: Logger;
  memory?: MemoryBudget;
  pace?: (event: PacedEvent) => void;
  namespace?: string;
  onRestart?: (cause: string) => void;
}): ProxyWatch {
  const { kube, log, namespace, onRestart } = options;
  let schedule = unknownSchedule(performance.now());
  const watch = watchObjects<EndpointSlice>({
    kube,
    log,
    path: PATH.endpointSlices(namespace),
    labelSelector: NOT_HEADLESS,
    memory: options.memory,
    pace: options.pace,
    identityOnly: true,
    onEvent: () => {
      schedule = afterChange(schedule, performance.now());
    },
    ...(onRestart === undefined ? {} : { onRestart }),
  });
  return {
    freeInMs: () => Math.max(0, freeAt(schedule) - performance.now()),
    stop: () => watch.stop(),
  };
}

/**
 * Watches the changes that make every kube-proxy of the cluster busy: changes of the EndpointSlices of all Services
 * that are not headless.
 */

import type { Kube } from "../../kube/client.ts";
import type { PacedEvent } from "../../kube/event-pace.ts";
import type { MemoryBudget } from "../../kube/memory-budget.ts";
import { PATH } from "../../kube/paths.ts";
import type { EndpointSlice } from "../../kube/types.ts";
import { watchObjects } from "../../kube/watch.ts";
import type { Logger } from "../../report/log.ts";
import { afterChange, freeAt, unknownSchedule } from "./proxy-schedule.ts";

export interface ProxyWatch {
  /** in how many ms kube-proxy will be free to apply a change without delay; 0: it is free */
  freeInMs(): number;
  stop(): void;
}

/** The same selector as kube-proxy's own watch. */
const NOT_HEADLESS = "!service.kubernetes.io/headless";

/**
 * @param namespace set if only this namespace may be watched. Then changes in other namespaces, which also make the
 * proxies busy, are missed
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

/**
 * The metrics of the process. webhook/metrics.ts and handlers/status/group-metrics.ts add more to the same registry. The names
 * follow Prometheus' conventions: base units, _total for counters, timestamps in seconds.
 */

import { Counter, collectDefaultMetrics, Gauge, Histogram, Registry } from "prom-client";
import type { GroupId } from "../model/facts.ts";
import { MASTER_CHANGED, REASON } from "../model/reasons.ts";

export type Metrics = ReturnType<typeof createMetrics>;

/** The buckets range from 5 ms to 60 s. The largest buckets are for recoveries that wait for pods. */
const FAILOVER_BUCKETS = [0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 20, 60];
const REQUEST_BUCKETS = [0.001, 0.002, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5];

/**
 * Creates the registry of the process. `processMetrics` adds the metrics of Node, such as memory and event loop lag.
 */
export function createMetrics(options: { processMetrics?: boolean } = {}) {
  const registry = new Registry();
  if (options.processMetrics) collectDefaultMetrics({ register: registry });
  const metrics = { registry, ...groupMetrics(registry), ...programMetrics(registry) };
  // Start this counter at 0. Prometheus sees no increase in the first sample of a counter, so the alert on
  // TlsProcessFailed would otherwise miss the first failure.
  metrics.events.inc({ reason: REASON.TlsProcessFailed }, 0);
  return metrics;
}

/** Removes the counters of a deleted group. Otherwise an alert on these counters would keep firing. */
export function forgetGroup(metrics: Metrics, { namespace, cluster }: GroupId): void {
  const labels = { namespace, group: cluster };
  metrics.lostBytes.remove(labels);
  for (const reason of MASTER_CHANGED) metrics.masterChanges.remove({ ...labels, reason });
}

function groupMetrics(registry: Registry) {
  const registers = [registry];
  return {
    events: new Counter({
      name: "redis_ha_events_total",
      help: "Occurrences of each reason.",
      labelNames: ["reason"] as const,
      registers,
    }),
    /**
     * The labels have these values (handlers/page/content/timeline-steps.ts explains the steps):
     * - `step`: detected, paused, equal, asked, voted, promoted, agreed, demoted, patched, endpoint, routed, cut,
     *   attached
     * - `cause`: failover, handover, recovery, bootstrap, sentinel
     */
    failoverSeconds: new Histogram({
      name: "redis_ha_failover_seconds",
      help: "Time until each step, from the master's loss (failover) or the pause of writes (handover).",
      labelNames: ["step", "cause"] as const,
      buckets: FAILOVER_BUCKETS,
      registers,
    }),
    /** The label `reason` is one of MASTER_CHANGED (model/reasons.ts). */
    masterChanges: new Counter({
      name: "redis_ha_master_changes_total",
      help: "Changes of master (FailedOver, HandedOver, Recovered, …).",
      labelNames: ["namespace", "group", "reason"] as const,
      registers,
    }),
    lostBytes: new Counter({
      name: "redis_ha_writes_lost_bytes_total",
      help: "Bytes of the replication stream that a former master is known to have had, and its successor lacked.",
      labelNames: ["namespace", "group"] as const,
      registers,
    }),
    groups: new Gauge({
      name: "redis_ha_groups",
      help: "Groups by state, as seen by this replica.",
      labelNames: ["state"] as const,
      registers,
    }),
    loopSeconds: new Histogram({
      name: "redis_ha_group_loop_seconds",
      help: "Duration of one round of a group's loop, by phase (observe, decide, act).",
      labelNames: ["phase"] as const,
      buckets: REQUEST_BUCKETS,
      registers,
    }),
    /** The label `result` is "done", "refused" or "failed". */
    acts: new Counter({
      name: "redis_ha_acts_total",
      help: "Actions of the handlers.",
      labelNames: ["kind", "result"] as const,
      registers,
    }),
    uninjectedPods: new Gauge({
      name: "redis_ha_uninjected_pods",
      help: "Annotated pods that the webhook has not injected.",
      registers,
    }),
  };
}

function programMetrics(registry: Registry) {
  const registers = [registry];
  return {
    certificateExpiry: new Gauge({
      name: "redis_ha_certificate_expiry_timestamp_seconds",
      help: "When the certificate in use expires.",
      labelNames: ["certificate"] as const,
      registers,
    }),
    kubeRequests: new Histogram({
      name: "redis_ha_kube_request_seconds",
      help: "Requests to the API server. Code 0 means no answer.",
      labelNames: ["method", "code"] as const,
      buckets: REQUEST_BUCKETS,
      registers,
    }),
    watchRestarts: new Counter({
      name: "redis_ha_watch_restarts_total",
      help: "Watches that broke and were restarted.",
      labelNames: ["kind", "cause"] as const,
      registers,
    }),
    leaseHeld: new Gauge({ name: "redis_ha_lease_held", help: "1 while this replica holds the Lease.", registers }),
    handlersRunning: new Gauge({
      name: "redis_ha_handlers_running",
      help: "1 once the handlers have started. 0 in the webhook's pods.",
      registers,
    }),
    droppedEvents: new Counter({
      name: "redis_ha_kube_events_dropped_total",
      help: "Events lost to a full queue or a refusal.",
      registers,
    }),
    unhandledErrors: new Counter({
      name: "redis_ha_unhandled_errors_total",
      help: "Unhandled errors. Each is a bug.",
      registers,
    }),
    buildInfo: new Gauge({
      name: "redis_ha_build_info",
      help: "Always 1, with the running version.",
      labelNames: ["version"] as const,
      registers,
    }),
  };
}

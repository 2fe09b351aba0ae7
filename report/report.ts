/**
 * Reports an occurrence in three ways with the same reason: a Kubernetes Event on each object involved, a log line, and
 * a counter. Routine work gets no Event.
 */

import type { EventRecorder } from "../kube/events.ts";
import type { ObjectRef } from "../kube/types.ts";
import { HALTED, MASTER_CHANGED, REASON, type Reason, ROUTINE, WARNING } from "../model/reasons.ts";
import { short } from "../model/text/short.ts";
import type { Logger } from "./log.ts";
import type { Metrics } from "./metrics.ts";

export interface Occurrence {
  reason: Reason;
  /** A sentence for people, used in the Event and in the log. It must not contain secrets. */
  message: string;
  /** Absent if the occurrence concerns redis-ha itself instead of one namespace. */
  namespace?: string;
  /** The group's name; absent if the occurrence concerns no group. */
  cluster?: string;
  /** The objects that get an Event: pods, Services, workloads. Empty or absent: no Event. */
  involved?: readonly ObjectRef[];
  /** More fields for the log line. */
  fields?: Readonly<Record<string, unknown>>;
}

export interface Reporter {
  /** Never throws and never waits. */
  report(occurrence: Occurrence): void;
}

/** Creates a reporter. `heard` is called for every occurrence and must not throw. */
export function createReporter(options: {
  log: Logger;
  metrics: Metrics;
  events?: EventRecorder;
  heard?: (occurrence: Occurrence) => void;
}): Reporter {
  const { log, metrics, events, heard } = options;
  return {
    report: (given) => {
      const occurrence = { ...given, message: short(given.message) };
      const { reason, message, namespace, cluster, involved = [], fields = {} } = occurrence;
      heard?.(occurrence);
      metrics.events.inc({ reason });
      if (namespace !== undefined && cluster !== undefined) {
        const labels = { namespace, group: cluster };
        if (MASTER_CHANGED.has(reason)) metrics.masterChanges.inc({ ...labels, reason });
        const { lostBytes } = fields;
        if (reason === REASON.WritesLost && typeof lostBytes === "number") metrics.lostBytes.inc(labels, lostBytes);
      }
      const line = {
        ...fields,
        reason,
        ...(namespace === undefined ? {} : { namespace }),
        ...(cluster === undefined ? {} : { cluster }),
      };
      log[levelOf(reason)](line, message);
      if (ROUTINE.has(reason)) return;
      const type = WARNING.has(reason) ? "Warning" : "Normal";
      for (const object of involved) events?.record({ involved: object, reason, message, type });
    },
  };
}

/** Returns the log level of a reason. A halted group is logged as an error, because it may need a person's help. */
function levelOf(reason: Reason): "error" | "warn" | "info" {
  if (HALTED.has(reason)) return "error";
  return WARNING.has(reason) ? "warn" : "info";
}

/** Derives the workloads and pod settings of a simulated group from its `Shape` (shape.ts). */
import { ANNOTATION } from "../../model/names.ts";
import { CLUSTER, type Part, type PodSettings } from "./cluster/pod-object.ts";
import { graceOf, type Shape } from "./shape.ts";

/** The number of sentinels if they have their own pods. */
export const SENTINELS = 3;

/**
 * Returns the workloads of the group. By default there is one workload, with a sentinel in each Redis pod.
 * With `apart`, the first master, the replicas and the sentinels each have their own Deployment.
 */
export function layout({ replicas, apart }: Shape): { name: string; replicas: number; part: Part }[] {
  if (!apart) return [{ name: CLUSTER, replicas, part: { redis: true, sentinel: true, role: undefined } }];
  return [
    { name: "first", replicas: 1, part: { redis: true, sentinel: false, role: "master" } },
    { name: "replica", replicas: replicas - 1, part: { redis: true, sentinel: false, role: "replica" } },
    { name: "sentinel", replicas: SENTINELS, part: { redis: false, sentinel: true, role: "sentinel" } },
  ];
}

/** The settings of all pods of the group. `service` is the name of the Service that a plain Redis already has. */
export function podSettings(shape: Shape, service: string): PodSettings {
  return {
    cluster: CLUSTER,
    persistence: shape.persistence,
    fsyncsAlways: shape.fsyncsAlways === true,
    volume: shape.volume,
    downAfterMs: shape.downAfterMs,
    graceS: graceOf(shape),
    limitMiB: shape.size?.memory?.limitMiB,
    diskMs: shape.diskMs ?? 0,
    hasWorkers: shape.workers === true,
    reportsLostSandbox: shape.plainStrangers !== undefined,
    annotations: {
      ...(shape.archive === true ? { [ANNOTATION.archive]: "s3://backups/cache" } : {}),
      ...(shape.replicated === true ? { [ANNOTATION.durability]: "replicated" } : {}),
      ...(shape.open === true ? { [ANNOTATION.auth]: "none" } : {}),
      [ANNOTATION.downAfter]: `${shape.downAfterMs}ms`,
      [ANNOTATION.failoverTimeout]: `${shape.failoverTimeoutMs}ms`,
      [ANNOTATION.guard]: shape.guard === true ? "enabled" : "disabled",
      ...(shape.hasDefaultWait === true ? {} : { [ANNOTATION.recoveryWait]: "15s" }),
      ...(shape.plain === true ? { [ANNOTATION.masterService]: service } : {}),
    },
  };
}

/** Builds the Pod object for the simulated API server, with or without the changes of the redis-ha webhook. */

import {
  ANNOTATION,
  ENV,
  IN_SYNC_GATE,
  INJECTED,
  LABEL,
  MARK,
  REDIS_PORT,
  SECRET_KEY,
  secretName,
} from "../../../model/names.ts";
import { ARCHIVER, ARCHIVER_ENV } from "../../../model/settings/archive-settings.ts";
import type { Meta, Thing } from "./api.ts";
import { NAMESPACE } from "./controllers.ts";
import type { Ownership } from "./workload-objects.ts";

export const CLUSTER = "cache";

export interface PodSettings {
  /** the name of the group */
  readonly cluster: string;
  readonly persistence: "none" | "rdb" | "aof";
  readonly fsyncsAlways?: boolean;
  /** true: the data is on a volume; false: it is in the container */
  readonly volume: boolean;
  readonly downAfterMs: number;
  readonly graceS: number;
  /** the time in ms that Redis needs to load its data at startup, or to save its data at shutdown */
  readonly diskMs: number;
  readonly hasWorkers?: boolean;
  /** the kubelet reports that a reboot has ended the sandbox. That matters only where strangers get the addresses */
  readonly reportsLostSandbox?: boolean;
  /** the memory limit of the Redis container; absent: it has none */
  readonly limitMiB?: number | undefined;
  readonly annotations: Readonly<Record<string, string>>;
}

/** Describes which servers a pod runs, and the value of the pod's `role` annotation. */
export interface Part {
  /** true if Redis runs without redis-ha, because the workload has not joined the group yet or has left it */
  readonly plain?: boolean;
  readonly redis: boolean;
  readonly sentinel: boolean;
  /** undefined: no annotation */
  readonly role: "master" | "replica" | "sentinel" | undefined;
}

export function podObject(made: {
  readonly name: string;
  readonly uid: string;
  readonly instance: string;
  readonly node: string | undefined;
  readonly claim: string | undefined;
  readonly part: Part;
  readonly settings: PodSettings;
  readonly ownership: Ownership;
}): Omit<Thing, "metadata"> & { metadata: Omit<Meta, "resourceVersion"> } {
  const { claim, part, settings, ownership } = made;
  const resources = settings.limitMiB === undefined ? {} : { resources: { limits: { memory: `${settings.limitMiB}Mi` } } };
  if (part.plain === true)
    return {
      metadata: { name: made.name, namespace: NAMESPACE, uid: made.uid, ...ownership },
      spec: { nodeName: made.node, containers: [{ name: "redis", ports: [{ containerPort: REDIS_PORT }], ...resources }] },
      status: { phase: "Pending", conditions: [] },
    };
  const hasVolume = claim !== undefined || (settings.volume && part.redis);
  const mounts = hasVolume ? [{ name: "data", mountPath: "/data" }] : [];
  const source = claim === undefined ? { emptyDir: {} } : { persistentVolumeClaim: { claimName: claim } };
  const password = { name: ENV.password, valueFrom: { secretKeyRef: { name: secretName(settings.cluster), key: SECRET_KEY } } };
  const env = [
    { name: ENV.cluster, value: settings.cluster },
    ...(settings.annotations[ANNOTATION.auth] === "none" ? [] : [password]),
  ];
  const archive = settings.annotations[ANNOTATION.archive];
  const archiver =
    archive === undefined ? [] : [{ name: ARCHIVER.container, env: [{ name: ARCHIVER_ENV.archive, value: archive }] }];
  const command = part.redis ? INJECTED.redisCommand : INJECTED.sentinelCommand;
  return {
    metadata: {
      name: made.name,
      namespace: NAMESPACE,
      uid: made.uid,
      ...ownership,
      labels: {
        ...ownership.labels,
        [LABEL.cluster]: settings.cluster,
        [LABEL.instance]: made.instance,
        ...(part.redis ? { [LABEL.redis]: "true" } : {}),
        ...(part.sentinel ? { [LABEL.sentinel]: "true" } : {}),
      },
      annotations: {
        [ANNOTATION.cluster]: settings.cluster,
        ...(part.role === undefined ? {} : { [ANNOTATION.role]: part.role }),
        [ANNOTATION.container]: "redis",
        [MARK.status]: "{}",
        ...settings.annotations,
      },
    },
    spec: {
      nodeName: made.node,
      terminationGracePeriodSeconds: settings.graceS,
      ...(part.redis ? { readinessGates: [{ conditionType: IN_SYNC_GATE }] } : {}),
      containers: [{ name: "redis", command: [command], env, volumeMounts: mounts, ...resources }, ...archiver],
      volumes: hasVolume ? [{ name: "data", ...source }] : [],
    },
    status: { phase: "Pending", conditions: [] },
  };
}

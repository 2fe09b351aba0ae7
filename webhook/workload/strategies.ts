/** The roll-out strategies that the webhook can give a workload, and what a Deployment's own strategy does. */
import type { JsonObject } from "../json.ts";
import type { DeploymentStrategy, WorkloadFacts } from "./workload-reader.ts";

/** An order in which pods must be replaced. */
export interface RequiredStrategy {
  /** its name in docs/adoption.md */
  readonly name: string;
  /** whether the workload's own strategy already has this order, and so stays */
  readonly isMetBy: (workload: WorkloadFacts, replicas: number) => boolean;
  /** the value for `spec.strategy`, or for `spec.updateStrategy` in a StatefulSet */
  readonly value: JsonObject | ((workload: WorkloadFacts) => JsonObject);
  readonly warning: string;
}

const inPods = (limit: number | string, replicas: number, round: (pods: number) => number): number =>
  typeof limit === "number" ? limit : round((Number.parseInt(limit, 10) * replicas) / 100);

/** Whether a Deployment's strategy may end all pods before a new one is Ready. */
export function endsAllPods({ type, maxSurge, maxUnavailable }: DeploymentStrategy, replicas: number): boolean {
  // Kubernetes rounds like this, and ends one pod if both limits are 0 (deployment/util, ResolveFenceposts).
  const unavailable = Math.max(inPods(maxUnavailable, replicas, Math.floor), inPods(maxSurge, replicas, Math.ceil) === 0 ? 1 : 0);
  return type === "Recreate" || (replicas > 0 && unavailable >= replicas);
}

/** Whether a Deployment ends one pod, and only then starts its successor. */
export const isOneByOne = ({ type, maxSurge, maxUnavailable }: DeploymentStrategy): boolean =>
  type === "RollingUpdate" && maxSurge === 0 && maxUnavailable === 1;

export const NEW_POD_FIRST: RequiredStrategy = {
  name: "new pod first",
  isMetBy: ({ strategy }, replicas) => !endsAllPods(strategy, replicas),
  value: { type: "RollingUpdate", rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } },
  warning: "spec.strategy: redis-ha sets RollingUpdate (maxSurge 1, maxUnavailable 0), so a pod stays until its data is copied",
};

/** Also takes back ONE_BY_ONE from a group that has shrunk, where it would leave too few pods for a failover. */
export const NEW_POD_FIRST_IN_POOL: RequiredStrategy = {
  ...NEW_POD_FIRST,
  isMetBy: ({ strategy }, replicas) => !endsAllPods(strategy, replicas) && (replicas >= 3 || !isOneByOne(strategy)),
};

export const OLD_POD_FIRST: RequiredStrategy = {
  name: "`Recreate`",
  isMetBy: ({ strategy }) => strategy.type === "Recreate",
  value: { type: "Recreate" },
  warning: "spec.strategy: redis-ha sets Recreate, because two servers must not write into one folder",
};

/** Also removes the `rollingUpdate` that the webhook gave the pool earlier, and that is invalid beside Recreate. */
export const OLD_POD_FIRST_IN_POOL: RequiredStrategy = {
  ...OLD_POD_FIRST,
  isMetBy: ({ strategy }) => strategy.type === "Recreate" && !strategy.hasRollingUpdate,
};

export const ONE_BY_ONE: RequiredStrategy = {
  name: "one by one",
  isMetBy: ({ strategy }) => isOneByOne(strategy),
  value: { type: "RollingUpdate", rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } },
  warning: "spec.strategy: redis-ha sets maxSurge 0 and maxUnavailable 1, so that each new pod takes over a PVC",
};

export const ROLLING_UPDATE: RequiredStrategy = {
  name: "`RollingUpdate`",
  isMetBy: ({ strategy }) => strategy.type !== "Recreate",
  value: { type: "RollingUpdate" },
  warning: "spec.strategy: redis-ha sets RollingUpdate, because Recreate would lose all data in memory",
};

/** For a StatefulSet. */
export const ALL_PODS_IN_TURN: RequiredStrategy = {
  name: "all pods, one at a time",
  isMetBy: ({ updateStrategy }) => updateStrategy === "one-at-a-time",
  value: { type: "RollingUpdate", rollingUpdate: { partition: 0 } },
  warning: "spec.updateStrategy: redis-ha sets RollingUpdate with partition 0, so that all pods are replaced, one at a time",
};

/** Whether a StatefulSet's strategy may end several pods at once, and leave no majority. */
export function endsMostPods({ endsAtOnce }: WorkloadFacts, replicas: number): boolean {
  const pods = Math.min(inPods(endsAtOnce, replicas, Math.ceil), replicas);
  return pods > 1 && pods * 2 >= replicas;
}

/** For a StatefulSet. Its partition stays, because the user may be trying a release on some pods. */
export const ONE_AT_A_TIME: RequiredStrategy = {
  name: "one at a time",
  isMetBy: (workload, replicas) => !endsMostPods(workload, replicas),
  value: ({ partition }) => ({ type: "RollingUpdate", rollingUpdate: { partition } }),
  warning:
    "spec.updateStrategy: redis-ha sets RollingUpdate without maxUnavailable, so that most pods keep running with the data",
};

/** Brings a workload into a half-finished state, and leaves it there. availability.ts checks the group meanwhile. */
import type { SimPod } from "./cluster/pod.ts";
import type { StartObstacle } from "./cluster/pod-status.ts";
import type { Workload } from "./cluster/workload.ts";

/** Begins a state, and returns the function that ends it. `other` is a pod of the workload that is not the master. */
type Begin = (workload: Workload, other: SimPod | undefined) => () => void;

/** Corrects the template, and deletes the pods that were made from the faulty one. */
function removeObstacle(workload: Workload): void {
  workload.obstacle = undefined;
  for (const pod of workload.living) if (pod.obstacle !== undefined) pod.deleteGracefully();
}

const rollout =
  (obstacle: StartObstacle | undefined): Begin =>
  (workload) => {
    workload.obstacle = obstacle;
    workload.beginRollout();
    return () => {
      workload.abandonRollout();
      removeObstacle(workload);
    };
  };

const scaleUp =
  (obstacle: StartObstacle, more: number): Begin =>
  (workload) => {
    const { replicas } = workload;
    workload.obstacle = obstacle;
    workload.scale(replicas + more);
    return () => {
      workload.scale(replicas);
      removeObstacle(workload);
    };
  };

function withFinalizer(pods: readonly SimPod[]): () => void {
  for (const pod of pods) pod.addFinalizer();
  return () => {
    for (const pod of pods) pod.removeFinalizer();
  };
}

export const LASTING_STATES = {
  "new pod is Pending": rollout("unschedulable"),
  "new pod has no image": rollout("image"),
  "new pod crashes": rollout("crash"),
  "rollout is paused": rollout(undefined),
  "pod is refused": (workload, other) => {
    workload.refusePods(true);
    other?.deleteGracefully();
    return () => workload.refusePods(false);
  },
  "pod keeps a finalizer": (_, other) => {
    other?.deleteGracefully();
    return withFinalizer(other === undefined ? [] : [other]);
  },
  "kubelet does not end a pod": (_, other) => {
    other?.markDeleted();
    return () => other?.terminate();
  },
  "scale-up finds no nodes": scaleUp("unschedulable", 4),
  "scale-up has no image": scaleUp("image", 2),
  "scale-down keeps finalizers": (workload) => {
    workload.scale(Math.max(1, workload.replicas - 1));
    return withFinalizer(workload.living);
  },
  "scaled to 1": (workload) => {
    workload.scale(1);
    return () => undefined;
  },
} as const satisfies Record<string, Begin>;

export type LastingState = keyof typeof LASTING_STATES;

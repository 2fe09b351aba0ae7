import type { RedisMember } from "../../../model/members.ts";
import type { Action } from "../../../model/plan.ts";
import type { Step } from "../policy.ts";

/**
 * Marks a waiting pod as Ready, so that its StatefulSet creates the next pod, which may have the data. Skips a pod
 * without a volume: readiness would let a roll-out continue, which could delete the only copy of the data.
 */
export function readyWhileWaiting({ member }: Pick<RedisMember, "member">): Action[] {
  const { pod } = member;
  if (!pod.hasReadinessGate || pod.inSync === true || pod.volume === undefined || pod.terminating) return [];
  return [{ kind: "mark-pod", pod, role: undefined, inSync: true }];
}

/** Adds those marks to a halt: a StatefulSet may create the pod with the data only after these pods are Ready. */
export const withReadyPods = (step: Step, up: readonly RedisMember[]): Step => ({
  ...step,
  actions: [...step.actions, ...up.flatMap(readyWhileWaiting)],
});

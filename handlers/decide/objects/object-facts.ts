/** What the watches know about the PodDisruptionBudgets and NetworkPolicies around a group. */
import type { NetworkPolicy } from "../../../kube/types.ts";

export type BudgetPart = "redis" | "sentinels";

export interface BudgetFacts {
  readonly part: BudgetPart;
  /** the name of the budget that redis-ha makes */
  readonly name: string;
  /** the number of pods of this part that have not ended and are not being deleted */
  readonly pods: number;
  readonly ready: number;
  /** the pods that no Deployment or StatefulSet manages */
  readonly unscaled: readonly string[];
  /**
   * The instance labels of Jobs' pods that an earlier release has injected. The budget must not select them: even a finished
   * one makes Kubernetes refuse every eviction. The handlers have no right to remove their labels.
   */
  readonly excluded?: readonly string[];
  /** budgets of other owners that select any of the pods */
  readonly ofUsers: readonly string[];
  /** another owner's budget has the name that redis-ha would use */
  readonly taken: boolean;
  readonly managed:
    | {
        readonly resourceVersion: string;
        readonly spec: object;
        /** whether the budget has no selector, and so selects no pod */
        readonly retired: boolean;
        /** how many pods the workloads want, as counted by Kubernetes; undefined: not counted yet */
        readonly expected: number | undefined;
      }
    | undefined;
}

/** What is known about the NetworkPolicies of the group's namespace. */
export interface NetworkPolicyFacts {
  /** the policy that redis-ha made for the group; undefined if there is none, or if `unknown` is set */
  readonly managed: NetworkPolicy | undefined;
  /** set if the policies are not loaded yet, or if they exceed the namespace's memory or CPU budget in redis-ha */
  readonly unknown?: true;
  /** all policies that may select the group's pods; absent if `unknown` is set */
  readonly near?: readonly NetworkPolicy[];
  /** true if another policy has the name that redis-ha would use */
  readonly taken: boolean;
  /**
   * whether another ingress policy selects a pod of the group. Kubernetes then denies all traffic to the pod that no
   * policy allows. True while the policies are unknown
   */
  isolated(): boolean;
}

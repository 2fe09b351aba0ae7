/** The CPU time and the memory that each namespace may cost, and the reports about a namespace that needs more. */
import { MemoryBudget } from "../kube/memory-budget.ts";
import type { Pod } from "../kube/types.ts";
import { steadyNow } from "../model/clock.ts";
import { REASON } from "../model/reasons.ts";
import type { Reporter } from "../report/report.ts";
import { CpuBudget } from "./observe/cpu-budget.ts";
import { podRef } from "./watch/workloads.ts";

/** How often to repeat a report, in ms. */
const AGAIN_MS = 60_000;

const MESSAGE = {
  cpu:
    "the servers or certificates of this namespace cost redis-ha too much CPU time. It reads their answers late, " +
    "so failovers in this namespace can be late. Look for pods of groups that run another program than Redis or Sentinel",
  memory:
    "the pods, Services, EndpointSlices, NetworkPolicies and PodDisruptionBudgets of this namespace need too much memory " +
    "in redis-ha. It does not manage the groups of this namespace: after a failover their Services do not move. " +
    "Delete large objects, or give redis-ha more memory. redis-ha tries again every 5 minutes",
} as const;

export interface BudgetOptions {
  readonly reporter: Reporter;
  /** the pods of all groups; one pod of the namespace gets the Event */
  readonly pods: () => Iterable<Pod>;
  /** must stop the groups of the namespace at once: a pod that had no room would look deleted to them */
  readonly onIncomplete: (namespace: string) => void;
  readonly onComplete: (namespace: string) => void;
}

export class NamespaceBudgets {
  readonly memory: MemoryBudget;
  readonly #options: BudgetOptions;
  readonly #cpu = new Map<string, CpuBudget>();
  readonly #exceeded = new Map<string, keyof typeof MESSAGE>();
  readonly #reportedAt = new Map<string, number>();

  constructor(options: BudgetOptions) {
    this.#options = options;
    this.memory = new MemoryBudget({
      onRefused: (namespace) => {
        this.#exceeded.set(namespace, "memory");
        options.onIncomplete(namespace);
      },
      onComplete: (namespace) => {
        this.#exceeded.delete(namespace);
        options.onComplete(namespace);
      },
    });
  }

  /** The budget that all groups of the namespace share. */
  cpuOf(namespace: string): CpuBudget {
    const onExceeded = (): void => {
      if (!this.#exceeded.has(namespace)) this.#exceeded.set(namespace, "cpu");
    };
    const budget = this.#cpu.get(namespace) ?? new CpuBudget(onExceeded);
    this.#cpu.set(namespace, budget);
    return budget;
  }

  /** Reports exceeded budgets, and forgets the namespaces without groups. Call it every few seconds. */
  review(withGroups: ReadonlySet<string>): void {
    const now = steadyNow();
    for (const namespace of this.#cpu.keys()) if (!withGroups.has(namespace)) this.#cpu.delete(namespace);
    for (const [namespace, at] of this.#reportedAt) if (now - at > AGAIN_MS) this.#reportedAt.delete(namespace);
    for (const [namespace, what] of this.#exceeded) {
      if (what === "cpu") this.#exceeded.delete(namespace);
      if (this.#reportedAt.has(namespace)) continue;
      this.#reportedAt.set(namespace, now);
      const pod = [...this.#options.pods()].find(({ metadata }) => metadata?.namespace === namespace);
      const involved = pod === undefined ? [] : [podRef(pod)];
      this.#options.reporter.report({ reason: REASON.NamespaceOverBudget, message: MESSAGE[what], namespace, involved });
    }
  }
}

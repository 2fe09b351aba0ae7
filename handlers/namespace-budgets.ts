/** Limits the CPU time, memory and output that the handlers spend on each namespace. Reports exceeded limits. */
import { getHeapStatistics } from "node:v8";
import { paceEvents } from "../kube/limits/event-pace.ts";
import { type Cost, MemoryBudget } from "../kube/limits/memory-budget.ts";
import type { KubeObject, Pod } from "../kube/types.ts";
import { steadyNow } from "../model/clock.ts";
import { MemoryRoom } from "../model/limits/memory-room.ts";
import { LABEL } from "../model/names.ts";
import { REASON } from "../model/reasons.ts";
import type { Reporter } from "../report/report.ts";
import { CertificateMemory } from "./limits/certificate-memory.ts";
import { CpuBudget } from "./limits/cpu-budget.ts";
import { OutputBudget } from "./limits/output-budget.ts";
import { ReplyMemory } from "./limits/reply-memory.ts";
import { podRef } from "./observe/watch/workload-refs.ts";
import { NamespaceTls } from "./redis/tls/namespace-tls.ts";
import { TlsSupervisor } from "./redis/tls/supervisor.ts";

/** The minimum time between two NamespaceOverBudget notices about the same namespace, in ms. */
const AGAIN_MS = 60_000;

/** Fractions of the heap: for watched objects that a failover does not need, for Secrets, and for large replies. */
const OF_HEAP = { secondary: 0.08, secrets: 0.04, replies: 0.08 } as const;
/**
 * Heap bytes reserved for the program itself and for parsing one page of an API list. The groups get the rest, but at
 * least half of the heap.
 */
const OWN_BYTES = 70 * 1024 * 1024;
/**
 * Values for estimating the memory that a group needs:
 * - `factor` multiplies the size of an object, to cover derived facts and garbage.
 * - `pod` is the number of extra bytes for the connections and facts of each pod.
 * - `group` is the minimum number of bytes reserved for a group with pods. It is enough for three pods.
 */
const COST = { factor: 2, pod: 32 * 1024, group: 200 * 1024 } as const;

/**
 * A CPU budget counts min(elapsed time, factor × CPU time). Watch events (`changes`) need a factor above 1, because the
 * handlers may get only a quarter of a core on a busy node. If only CPU time counted, one namespace could use that
 * whole quarter and stay within its budget.
 */
const MAX_SLOWDOWN = { servers: 1, changes: 4 } as const;

const MESSAGE = {
  servers:
    "the servers or certificates of this namespace cost redis-ha too much CPU time. It reads their answers late, " +
    "so failovers in this namespace can be late. Look for pods of groups that run another program than Redis or Sentinel",
  changes:
    "the changes of objects in this namespace cost redis-ha too much CPU time. It sees them late, " +
    "so failovers in this namespace can be late. Look for a program that often changes large pods, Services or EndpointSlices",
  writes:
    "the groups of this namespace need too many writes to the API server. redis-ha updates the labels and readiness gates " +
    "of their pods late. Look for pods of groups that run another program than Redis or Sentinel",
  memory:
    "redis-ha has no memory for some groups of this namespace, and does not manage them. " +
    "Delete groups or large objects, or give redis-ha more memory. redis-ha tries again every 5 minutes",
  replies:
    "redis-ha has no memory for the large replies of some servers of this namespace, so it cannot see these servers. " +
    "Look for pods of groups that run another program than Redis or Sentinel, or give redis-ha more memory",
  tls:
    "redis-ha has no memory for some TLS connections of this namespace, so it cannot see these servers. " +
    "Use fewer pods with TLS or shorter certificate chains, or give redis-ha more memory",
  secondaryMemory:
    "redis-ha has no memory for the NetworkPolicies and PodDisruptionBudgets of this namespace, and does not update those " +
    "of its groups. Delete large objects, or give redis-ha more memory. redis-ha tries again every 5 minutes",
} as const;

export interface BudgetOptions {
  readonly reporter: Reporter;
  /** the pods of all groups; the Event about an exceeded budget is attached to one pod of the namespace */
  readonly pods: () => Iterable<Pod>;
  readonly isRunning: (namespace: string, group: string) => boolean;
  /**
   * Called when an object of a group does not fit in memory. The callback must stop the group's loop at once. Otherwise
   * the loop would treat a pod that did not fit as deleted.
   */
  readonly onRefused: (namespace: string, group: string) => void;
  /** called when memory was found for objects that did not fit before */
  readonly onRoom: () => void;
  /** The memory limit per namespace, in bytes. Set only when `startHandlers` repeats a load that did not fit. */
  readonly fairLimit?: number | undefined;
}

/** The limits that a group shares with the other groups of its namespace. */
export interface GroupBudgets {
  readonly cpu: CpuBudget;
  readonly output: OutputBudget;
  readonly replies: () => ReplyMemory;
  readonly certificates: CertificateMemory;
  readonly tls: NamespaceTls;
}

export class NamespaceBudgets {
  /** for pods, Services and EndpointSlices of groups */
  readonly memory: MemoryBudget;
  /** for the watched objects that a failover does not need */
  readonly secondaryMemory: MemoryBudget;
  /** for the names of Secrets, with `--watch-secrets`. A cluster can have far more Secrets than other objects. */
  readonly secrets: MemoryBudget;
  /** delays the watch events of a namespace that has used up its CPU budget `changes` */
  readonly pace = paceEvents((namespace) => this.#budgetOf(namespace, "changes"));
  readonly #replies: MemoryRoom;
  readonly #tls: TlsSupervisor;
  readonly #options: BudgetOptions;
  /** Two budgets per namespace, so that expensive server replies (`servers`) do not delay watch events (`changes`). */
  readonly #cpu = { servers: new Map<string, CpuBudget>(), changes: new Map<string, CpuBudget>() };
  readonly #output = new Map<string, OutputBudget>();
  readonly #exceeded = new Map<string, keyof typeof MESSAGE>();
  readonly #reportedAt = new Map<string, number>();
  /** the estimated number of bytes that each namespace needs; undefined after `finishFirstLists` */
  #demands: Map<string, number> | undefined = new Map();

  constructor(options: BudgetOptions) {
    this.#options = options;
    const heap = getHeapStatistics().heap_size_limit;
    this.memory = new MemoryBudget({
      ...options,
      bytes: Math.max(heap / 2, heap - OWN_BYTES),
      costOf: (object, size) => this.#costOf(object, size),
    });
    this.memory.room.limit = options.fairLimit;
    this.secondaryMemory = new MemoryBudget({ bytes: OF_HEAP.secondary * heap });
    this.secrets = new MemoryBudget({ bytes: OF_HEAP.secrets * heap });
    this.#replies = new MemoryRoom(OF_HEAP.replies * heap);
    this.#tls = new TlsSupervisor({
      onOverBudget: (namespace) => this.#exceeded.set(namespace, "servers"),
      onFailure: (message, fields) => options.reporter.report({ reason: REASON.TlsProcessFailed, message, fields, involved: [] }),
    });
  }

  #costOf(object: KubeObject, size: number): Cost {
    const { namespace = "", labels = {} } = object.metadata ?? {};
    const isPod = (object as Pod).spec?.containers !== undefined;
    const bytes = COST.factor * size + (isPod ? COST.pod : 0);
    this.#demands?.set(namespace, (this.#demands.get(namespace) ?? 0) + bytes + (isPod ? COST.group : 0));
    return { bytes, group: labels[LABEL.cluster] ?? "", ...(isPod ? { least: COST.group } : {}) };
  }

  /**
   * Call this after the watches have loaded their initial lists. If some objects did not fit in memory, returns a
   * per-namespace limit in bytes, and `startHandlers` repeats the load with it. Lists are sorted by namespace, so
   * without a limit the first namespaces would take all the memory.
   */
  finishFirstLists(): number | undefined {
    const { room } = this.memory;
    const isUnfair = room.limit === undefined && this.memory.incomplete().size > 0;
    const limit = isUnfair ? room.fairLimit(this.#demands?.values() ?? []) : undefined;
    room.limit = this.#demands = undefined;
    return limit;
  }

  /** The limits for a new group of this namespace. */
  forGroupIn(namespace: string): GroupBudgets {
    const output = this.#output.get(namespace) ?? new OutputBudget(() => this.#exceeded.set(namespace, "writes"));
    this.#output.set(namespace, output);
    return {
      output,
      cpu: this.cpuOf(namespace),
      replies: () => new ReplyMemory(this.#replies, namespace, () => this.#exceeded.set(namespace, "replies")),
      certificates: new CertificateMemory(this.memory.room, namespace, () => this.#exceeded.set(namespace, "tls")),
      tls: new NamespaceTls(this.#tls, namespace),
    };
  }

  /** Returns the CPU budget `servers`, which all groups of the namespace share. */
  cpuOf(namespace: string): CpuBudget {
    return this.#budgetOf(namespace, "servers");
  }

  #budgetOf(namespace: string, what: "servers" | "changes"): CpuBudget {
    const budget =
      this.#cpu[what].get(namespace) ?? new CpuBudget(() => this.#exceeded.set(namespace, what), undefined, MAX_SLOWDOWN[what]);
    this.#cpu[what].set(namespace, budget);
    return budget;
  }

  /** Reports exceeded budgets, and forgets the namespaces without groups. Call it every few seconds. */
  review(withGroups: ReadonlySet<string>): void {
    const now = steadyNow();
    for (const budgets of [...Object.values(this.#cpu), this.#output])
      for (const [namespace, budget] of budgets) if (!withGroups.has(namespace) && budget.isUnused()) budgets.delete(namespace);
    for (const [namespace, at] of this.#reportedAt) if (now - at > AGAIN_MS) this.#reportedAt.delete(namespace);
    for (const namespace of this.secondaryMemory.incomplete())
      if (withGroups.has(namespace)) this.#exceeded.set(namespace, "secondaryMemory");
    for (const namespace of this.memory.incomplete()) this.#exceeded.set(namespace, "memory");
    for (const [namespace, what] of this.#exceeded) {
      this.#exceeded.delete(namespace);
      if (this.#reportedAt.has(namespace)) continue;
      this.#reportedAt.set(namespace, now);
      const pod = [...this.#options.pods()].find(({ metadata }) => metadata?.namespace === namespace);
      const involved = pod === undefined ? [] : [podRef(pod)];
      this.#options.reporter.report({ reason: REASON.NamespaceOverBudget, message: MESSAGE[what], namespace, involved });
    }
  }
}

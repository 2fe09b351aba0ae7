/** Starts and stops the handlers: the loops of the groups, the Lease, and the checks that belong to no loop. */

import { setTimeout as sleep } from "node:timers/promises";
import { electLeader, type Leadership } from "../kube/lease.ts";
import type { Service } from "../kube/types.ts";
import { steadyNow } from "../model/clock.ts";
import { handlersName, LABEL } from "../model/names.ts";
import type { Notice } from "../model/plan.ts";
import { REASON } from "../model/reasons.ts";
import { LEADERSHIP, LEAVING } from "../model/timing.ts";
import type { Metrics } from "../report/metrics.ts";
import { watchAbandoned } from "./abandoned-services.ts";
import { refusedHandlersNotice } from "./decide/rules/refused-handlers.ts";
import { FailedCreates } from "./failed-creates.ts";
import { keepInUse } from "./in-use.ts";
import { type LaterParts, Loops } from "./loops.ts";
import type { GroupView } from "./observe/source.ts";
import { watchUninjected } from "./observe/watch/uninjected.ts";
import { type HandlersOptions, scopeOf } from "./options.ts";
import { untilNoCompetingPods } from "./other-handlers.ts";
import { groupSummary } from "./status/group-summary.ts";

export interface Handlers {
  /** the groups as this process sees them, for the admin port */
  groups(): GroupView[];
  /** whether this process holds the Lease */
  leads(): boolean;
  /** identity of the Lease's holder as this process last saw it; undefined: none, or not known */
  leader(): string | undefined;
  /** why this process cannot manage any group; undefined: the API server does not refuse it */
  refusal(): Notice | undefined;
  stop(): Promise<void>;
}

const HOUSEKEEPING_MS = 5000;

/** Resolves when the loops run, and no other handlers can manage the same groups (other-handlers.ts). */
export async function startHandlers(options: HandlersOptions): Promise<Handlers> {
  // The loops start first, because they route clients without the Lease.
  const later: { lease?: Leadership; checks?: Checks } = {};
  const laterParts: LaterParts = {
    leading: () => later.lease?.held ?? false,
    term: () => later.lease?.term ?? 0,
    failedCreates: () => later.checks?.failedCreates,
    onPodDeleted: () => later.checks?.onPodDeleted(),
  };
  let loops = new Loops(options, laterParts);
  await loops.loaded();
  const fairLimit = loops.budgets.finishFirstLists();
  // The objects did not fit in memory. Load them again, with a limit for each namespace.
  if (fairLimit !== undefined) {
    loops.discard();
    loops = new Loops(options, laterParts, fairLimit);
    await loops.loaded();
    loops.budgets.finishFirstLists();
  }
  await untilNoCompetingPods(options);
  const lease = competeForLease(options, loops);
  later.lease = lease;
  const checks = startChecks(options, loops);
  later.checks = checks;
  options.metrics.handlersRunning.set(1);

  const refusal = (): Notice | undefined =>
    lease.refusal && refusedHandlersNotice(lease.refusal, options.namespace, handlersName(options.handlersFor));
  const groups = (): GroupView[] =>
    loops.all().map((group) => {
      const view = group.view();
      return { ...view, halted: refusal() ?? view.halted };
    });
  const markInUse = keepInUse(options);
  const housekeeping = setInterval(() => {
    if (lease.held) markInUse(checks.remainingGroups(), lease.term);
    loops.forgetDeleted();
    const views = groups();
    loops.budgets.review(new Set(views.map(({ group }) => group.namespace)));
    countStates(views, options.metrics);
  }, HOUSEKEEPING_MS);

  return {
    groups,
    refusal,
    leads: () => lease.held,
    leader: () => lease.holder,
    stop: async () => {
      // A drain ends this process and a master together. The next leader would need seconds to finish the hand-over.
      const latest = steadyNow() + LEAVING.finishMs;
      while (steadyNow() < latest && loops.all().some((group) => group.isChangingMaster)) await sleep(LEAVING.pollMs);
      clearInterval(housekeeping);
      loops.stop();
      await checks.stop();
      await lease.stop();
    },
  };
}

function competeForLease(options: HandlersOptions, loops: Loops): Leadership {
  const { kube, log, metrics, namespace, identity, isEarlierProcess } = options;
  const wakeAll = (): void => {
    for (const group of loops.all()) group.wakeInTurn();
  };
  return electLeader({
    kube,
    log,
    namespace,
    name: handlersName(options.handlersFor),
    ...LEADERSHIP,
    identity,
    ...(isEarlierProcess === undefined ? {} : { isEarlierProcess }),
    onRenewal: (renewal) => loops.schedule.batches.yieldTo(renewal),
    onGained: () => {
      metrics.leaseHeld.set(1);
      log.info({ reason: REASON.LeaseTaken }, "this replica leads");
      wakeAll();
    },
    onLost: () => {
      metrics.leaseHeld.set(0);
      log.warn({ reason: REASON.LeaseLost }, "this replica no longer leads");
      wakeAll();
    },
  });
}

interface Checks {
  readonly failedCreates: FailedCreates;
  onPodDeleted(): void;
  remainingGroups(): string[];
  stop(): Promise<unknown>;
}

/** Looks for what no loop can see: pods that missed the webhook, pods that cannot be created, and Services without pods. */
function startChecks(options: HandlersOptions, loops: Loops): Checks {
  const { kube, reporter, metrics, log } = options;
  const { pods, services, workloads, leading } = loops.watches;
  const common = { kube, reporter, log, leading };
  const uninjected = watchUninjected({ ...common, ...scopeOf(options), metrics, workloads });
  const failedCreates = new FailedCreates({ ...common, ...scopeOf(options), isRunning: (group) => loops.isRunning(group) });
  const isComplete = ({ metadata }: Service): boolean =>
    loops.budgets.memory.isComplete(metadata?.namespace ?? "", metadata?.labels?.[LABEL.cluster]);
  const abandoned = watchAbandoned({
    ...common,
    services: () => [...services.items().values()].filter(isComplete),
    pods: () => pods.items().values(),
    budgetsOf: (namespace) => loops.budgets.forGroupIn(namespace),
  });
  return {
    failedCreates,
    onPodDeleted: () => abandoned.wake(),
    remainingGroups: abandoned.remaining,
    stop: () => Promise.all([uninjected.stop(), abandoned.stop(), failedCreates.stop()]),
  };
}

function countStates(views: readonly GroupView[], metrics: Metrics): void {
  const byState = Map.groupBy(views, (view) => groupSummary(view).state);
  metrics.groups.reset();
  for (const [state, { length }] of byState) if (state !== "unknown") metrics.groups.set({ state }, length);
}

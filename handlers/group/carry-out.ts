/**
 * Carries out a plan: urgent actions one by one, then the others in parallel or in the background. `ACTIONS`
 * (act/actions.ts) gives the phase of each action.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { steadyNow } from "../../model/clock.ts";
import type { GroupFacts } from "../../model/facts.ts";
import type { Memory } from "../../model/memory.ts";
import type { Action } from "../../model/plan.ts";
import type { Timeline } from "../../model/status/timeline.ts";
import { messageOf } from "../../model/text/error.ts";
import { FAILED_WRITES, FAILOVER, TRANSFER } from "../../model/timing.ts";
import { ACTIONS, act } from "../act/actions.ts";
import type { ActContext, ActResult, Passwords } from "../act/context.ts";
import { keepTimeline } from "../act/keep-timeline.ts";
import type { GroupNotifier } from "../act/notifier.ts";
import { nextTryAfterMs } from "../decide/failover/attempts.ts";
import type { GroupLinks } from "../observe/servers/group-links.ts";
import type { GroupOptions } from "../observe/source.ts";

export interface CarriedOut {
  /** the actions changed the facts: start another round at once */
  readonly again: boolean;
  /** the changes to the group's memory: the retry times, and the count of failed promotions and requested elections */
  readonly memory: Partial<Memory>;
}

export class CarryOut {
  readonly #options: GroupOptions;
  readonly #links: GroupLinks;
  readonly #passwords: Passwords;
  readonly #notifier: GroupNotifier;
  readonly #recordTimeline: (timeline: Timeline) => void;
  readonly #onService: (() => void) | undefined;
  readonly #inFlight = new Set<string>();
  readonly #facts: () => GroupFacts | undefined;
  /** Whether an action runs that clients may wait for, such as a hand-over. */
  isChangingMaster = false;

  constructor(parts: {
    options: GroupOptions;
    links: GroupLinks;
    passwords: Passwords;
    notifier: GroupNotifier;
    /** the newest facts of the group */
    facts: () => GroupFacts | undefined;
    recordTimeline: (timeline: Timeline) => void;
    /** called when an action has a newer version of the master Service */
    onService?: () => void;
  }) {
    this.#options = parts.options;
    this.#links = parts.links;
    this.#passwords = parts.passwords;
    this.#notifier = parts.notifier;
    this.#facts = parts.facts;
    this.#recordTimeline = parts.recordTimeline;
    this.#onService = parts.onService;
  }

  async run(actions: readonly Action[], facts: GroupFacts, before: Memory): Promise<CarriedOut> {
    const context = this.#context();
    // Rate-limit `route` actions with `recordOnly`, which update the master record but not the selector. A malicious
    // master could trigger such a write in every round by reporting a new replication ID.
    const urgent = actions
      .filter(({ kind }) => ACTIONS[kind].phase === "first")
      .filter((action) => action.kind !== "route" || !action.recordOnly || this.#admitWrite());
    const outcomes: ActResult["outcome"][] = [];
    this.isChangingMaster = true;
    try {
      for (const action of urgent) outcomes.push(await this.#one(context, action));
    } finally {
      this.isChangingMaster = false;
    }
    const skipsMark = urgent.some(({ kind }, index) => outdatesMark(kind, outcomes[index]));
    const background = actions.filter(({ kind }) => ACTIONS[kind].phase === "background");
    for (const action of background) if (!(skipsMark && action.kind === "mark-service")) this.#later(context, action);
    const others = actions.filter(({ kind }) => ACTIONS[kind].phase === "parallel");
    const memory = remember(urgent, outcomes, facts, before);
    outcomes.push(...(await Promise.all(others.map((action) => this.#one(context, action)))));
    // Only a successful action starts another round at once. A failed action would only fail again.
    const again = [...urgent, ...others].some(({ kind }, index) => outcomes[index] === "done" && ACTIONS[kind].changesRoles);
    return { again, memory };
  }

  /**
   * Runs an action in the background, because a hanging API server must not delay a failover. Skips the action if it is
   * already in flight, or if the namespace has reached its write limit. A later round plans a skipped action again.
   */
  #later(context: ActContext, action: Action): void {
    const key = `${action.kind} ${subjectOf(action)}`;
    if (this.#inFlight.has(key)) return;
    // Removing a user's request bypasses the write limit. Otherwise the next round would carry out the request again.
    const removesRequest = action.kind === "mark-service" && action.clearRequests.length > 0;
    // The policies of a Deployment limit their writes themselves, and would not plan a skipped one again soon.
    const isForServers = action.kind === "order" || action.kind === "set-users";
    const isLimited = !removesRequest && !isForServers && !("deployment" in action);
    if (isLimited && !this.#admitWrite()) return;
    this.#inFlight.add(key);
    const write = async (): Promise<void> => {
      if ((await this.#one(context, action)) !== "done" && isLimited) this.#options.output?.writeFailed();
    };
    context.background(write().finally(() => this.#inFlight.delete(key)));
  }

  #admitWrite(): boolean {
    return this.#options.output?.admit("writes") !== false;
  }

  async #one(context: ActContext, action: Action): Promise<ActResult["outcome"]> {
    const { metrics } = this.#options;
    const result = await act(context, action);
    metrics.acts.inc({ kind: action.kind, result: result.outcome });
    if (result.outcome === "done") return result.outcome;
    const level = result.outcome === "failed" ? "warn" : "info";
    const message = result.outcome === "failed" ? result.why : `skipped, and tried again if still needed: ${result.why}`;
    this.#notifier.logFailure(message, { action: action.kind, outcome: result.outcome }, level);
    return result.outcome;
  }

  #context(): ActContext {
    const { kube, group, source } = this.#options;
    const background = (work: Promise<unknown>): void => {
      work.catch((error: unknown) => this.#notifier.logFailure("an action in the background failed", { err: messageOf(error) }));
    };
    const term = source.term();
    const newestFacts = (): GroupFacts => {
      const facts = this.#facts();
      if (facts === undefined) throw new Error("an action ran before the first round");
      return facts;
    };
    return {
      kube,
      group,
      links: this.#links,
      passwords: this.#passwords,
      log: (reason, message, fields) => this.#notifier.log(reason, message, fields),
      endpoints: source.endpoints,
      get facts() {
        return newestFacts();
      },
      leading: () => source.leading() && source.term() === term,
      say: (reason, message, fields) => {
        // If the group's loop has stopped, only log. `report` would recreate the group's metrics, and nothing would
        // remove them.
        if (this.#links.isClosed) this.#notifier.log(reason, message, fields, "warn");
        else this.#notifier.report(reason, message, fields);
      },
      learnService: (service) => {
        source.learnService(service);
        this.#onService?.();
      },
      recordTimeline: (timeline) => {
        if (this.#links.isClosed) return;
        this.#recordTimeline(timeline);
        const service = source.masterServiceName();
        if (source.service(service) === undefined || !this.#admitWrite()) return;
        const keep = (): Promise<void> => keepTimeline(kube, group, service, timeline);
        // No round repeats this write, and only a repeated failure gets a Warning.
        const keepLater = async (): Promise<void> => {
          await sleep(FAILED_WRITES.reportAfterMs, undefined, { ref: false });
          if (!this.#links.isClosed) await keep();
        };
        background(keep().catch(keepLater));
      },
      background,
    };
  }
}

/**
 * Whether the outcome of an urgent action outdates the `mark-service` of the same plan. After a promotion that did not
 * succeed, the halt goes on. After a switchover that succeeded, the patch that moved the Service has removed the request.
 */
function outdatesMark(kind: Action["kind"], outcome: ActResult["outcome"] | undefined): boolean {
  return outcome === "done" ? kind === "handover" : kind === "promote";
}

/** Actions of one kind can run at the same time for different subjects. */
function subjectOf(action: Action): string {
  if ("deployment" in action) return action.deployment.name;
  if ("service" in action) return action.service.name;
  return "pod" in action ? (action.pod?.uid ?? "") : "";
}

/**
 * Returns the changes to the group's memory: the retry times and `promotionsTried`. That number counts failed `promote`
 * actions, and `sentinel-failover` actions that were not refused. `decide` resets it to 0 when there is a master.
 */
function remember(
  urgent: readonly Action[],
  outcomes: readonly ActResult["outcome"][],
  facts: GroupFacts,
  before: Memory,
): Partial<Memory> {
  const now = steadyNow();
  let memory: Partial<Memory> = {};
  for (const [index, { kind }] of urgent.entries()) {
    const outcome = outcomes[index];
    const { retry } = ACTIONS[kind];
    if (retry === "handover" && outcome !== "done") memory = { ...memory, handoverNotBefore: now + TRANSFER.nextTryMs };
    if (retry !== "promotion" && retry !== "election") continue;
    // A refused promotion does not count as a try: usually another handler or a sentinel is promoting.
    if (outcome === "refused") memory = { ...memory, promoteNotBefore: now + FAILOVER.nextTryMs.refused };
    else if (outcome === "failed" || retry === "election") {
      const promotionsTried = before.promotionsTried + 1;
      memory = { ...memory, promotionsTried, promoteNotBefore: now + nextTryAfterMs(promotionsTried, facts.settings) };
    }
  }
  return memory;
}

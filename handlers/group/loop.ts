/**
 * The loop of one group: observe, decide, act. One round runs at a time: after each event, and also on a timer (law 2
 * in docs/architecture.md). All I/O of the group starts here. The decisions are in decide/.
 */

import { steadyNow } from "../../model/clock.ts";
import type { GroupFacts } from "../../model/facts.ts";
import { freshMemory, type Memory } from "../../model/memory.ts";
import type { Plan } from "../../model/plan.ts";
import { mergeTimelines, type Timeline } from "../../model/status/timeline.ts";
import { ROUTINE, ROUTING } from "../../model/timing.ts";
import { GroupNotifier } from "../act/notifier.ts";
import { hasDeadline } from "../decide/deadlines.ts";
import { decide } from "../decide/decide.ts";
import { afterPulse } from "../decide/losses/marks.ts";
import { Schedule } from "../limits/schedule.ts";
import type { GroupOptions, GroupView } from "../observe/source.ts";
import { CarryOut } from "./carry-out.ts";
import { Conditions } from "./conditions.ts";
import { FailedWrites } from "./failed-writes.ts";
import { pauseBeforeNextRound } from "./next-round.ts";
import { GroupObjects } from "./objects.ts";
import { type NoFacts, Observer } from "./observer.ts";
import { Rounds } from "./rounds.ts";

export class Group {
  readonly #options: GroupOptions;
  readonly #notifier: GroupNotifier;
  readonly #objects: GroupObjects;
  readonly #observer: Observer;
  readonly #carryOut: CarryOut;
  readonly #rounds: Rounds;
  #timelines: readonly Timeline[] = [];
  /** the last round has completed a failover */
  #hasFailedOver = false;
  /** why the last round decided nothing; undefined: it had facts */
  #skipped: NoFacts | undefined;
  /** undefined before the first round */
  #memory: Memory | undefined;
  /** the last plan, without its actions: they refer to the round's facts, and would keep those in memory */
  #plan: Plan | undefined;

  constructor(given: GroupOptions) {
    const failedWrites = new FailedWrites(() => given.source.leading());
    const options = { ...given, kube: failedWrites.watching(given.kube), failedWrites };
    const wake = (): void => this.wake();
    const notifier = new GroupNotifier(options);
    const objects = new GroupObjects(options, notifier, wake);
    this.#options = options;
    this.#notifier = notifier;
    this.#objects = objects;
    this.#observer = new Observer({ options, notifier, objects, wake });
    this.#carryOut = new CarryOut({
      options,
      notifier,
      links: this.#observer.links,
      passwords: objects.passwords,
      facts: () => this.#observer.facts,
      recordTimeline: (timeline) => this.#record(timeline),
      onService: () => objects.followMasterService(),
    });
    const conditions = new Conditions(options);
    this.#rounds = new Rounds({
      schedule: options.schedule ?? new Schedule(),
      namespace: options.group.namespace,
      round: () => this.#round().then(() => conditions.keep(() => this.view())),
      pulse: (count) => this.#pulse(count),
      state: () => this.#plan?.state,
      needsMaster: () => this.#needsMaster(),
      leads: () => options.source.leading(),
      pauseMs: () => this.#pauseMs(),
      onError: (err) => {
        options.metrics.unhandledErrors.inc();
        options.log.error({ err, ...options.group }, "a round of the group's loop failed: this is a bug of redis-ha");
      },
    });
    this.#rounds.begin();
  }

  async #round(): Promise<void> {
    const memory = this.#recall();
    const startedAt = performance.now();

    const facts = await this.#observer.observe({ memory, state: this.#plan?.state });
    this.#skipped = typeof facts === "string" ? facts : undefined;
    if (typeof facts === "string") return;
    const observedAt = performance.now();

    const plan = decide(facts, memory);
    const decidedAt = performance.now();

    await this.#act(plan, facts);

    const { loopSeconds } = this.#options.metrics;
    loopSeconds.observe({ phase: "observe" }, (observedAt - startedAt) / 1000);
    loopSeconds.observe({ phase: "decide" }, (decidedAt - observedAt) / 1000);
    loopSeconds.observe({ phase: "act" }, (performance.now() - decidedAt) / 1000);
  }

  /** Reports the plan's notices, carries out its actions, and keeps its memory. */
  async #act(plan: Plan, facts: GroupFacts): Promise<void> {
    this.#plan = { ...plan, actions: [] };
    this.#memory = plan.memory;
    this.#notifier.reportRound(plan.notices);
    const { endpointsLate } = plan.memory;
    if (endpointsLate !== undefined && facts.at - endpointsLate.since >= ROUTING.askMs) this.#options.source.askEndpoints();
    const { again, memory } = await this.#carryOut.run(plan.actions, facts, plan.memory);
    this.#memory = { ...plan.memory, ...memory };
    if (plan.actions.length > 0) this.#rounds.noteActivity();
    this.#hasFailedOver = again && plan.actions.some((action) => action.kind === "promote" && action.cause === "failover");
    if (again) this.#rounds.wake();
  }

  /** Runs while the group waits for its round. Returns whether that round should come soon. */
  async #pulse(count: number): Promise<boolean> {
    const [askedAt, plan] = [steadyNow(), this.#plan];
    const pulses = await this.#observer.links.pulse(count % ROUTINE.replicaPulse === 0);
    const { facts } = this.#observer;
    if (plan === undefined || plan !== this.#plan || facts === undefined || this.#memory === undefined) return false;
    for (const { master } of pulses) if (master !== undefined) this.#memory = afterPulse(this.#memory, master, askedAt);
    if (pulses.some(({ hasChanged }) => hasChanged)) return true;
    return count === 1 && facts.leading && hasDeadline(facts, plan, this.#memory, ROUTINE.longestWaitMs.leading);
  }

  /** Returns the memory with which a round begins. */
  #recall(): Memory {
    const { source } = this.#options;
    // Start the group's timeouts only now. With many groups, the first round may have been queued for a long time.
    this.#memory ??= freshMemory(steadyNow());
    if (source.pods().length > 0) return this.#memory;
    // Forget the group only if the master Service is gone too. Later pods then form a new group.
    const isGone = source.service(source.masterServiceName()) === undefined;
    if (isGone) this.#observer.forgetGroup();
    this.#memory = isGone ? freshMemory(steadyNow()) : { ...this.#memory, deadSince: new Map() };
    return this.#memory;
  }

  /** Starts a round soon, because something may have changed. Cheap: many calls lead to one round. */
  wake(): void {
    this.#rounds.wake();
  }

  /**
   * Like `wake`, for an event that concerns all groups. Healthy, idle groups wait in a queue, so that their rounds do
   * not all start at once.
   */
  wakeInTurn(): void {
    this.#rounds.wakeInTurn();
  }

  view(): GroupView {
    const { group, source } = this.#options;
    const { facts, plainPod } = this.#observer;
    const certificate = this.#objects.tls.certificateOf(facts?.settings.tlsSecret);
    return {
      group,
      plan: this.#plan,
      facts,
      at: steadyNow(),
      halted: this.#objects.halted ?? this.#objects.tls.halted,
      plainPod,
      standing: this.#notifier.shown,
      workloadsWant: this.#options.workloadsWant?.(),
      waitedUntil: this.#rounds.waitedUntil,
      timelines: mergeTimelines(this.#timelines, source.timelines()),
      ...(certificate === undefined ? {} : { certificateUntil: certificate.until }),
    };
  }

  get isChangingMaster(): boolean {
    return this.#carryOut.isChangingMaster;
  }

  stop(): void {
    this.#rounds.stop();
    this.#objects.tls.forget();
    this.#observer.stop();
  }

  /**
   * Whether clients may be waiting for a master. If so, this group's round starts before the rounds of other groups.
   * The round after a failover is not urgent, because it only writes labels.
   */
  #needsMaster(): boolean {
    const state = this.#plan?.state;
    if (state === "ok" || state === "degraded") return !this.#observer.links.reachesMaster;
    return state === "handover" || (state === "masterless" && !this.#hasFailedOver);
  }

  #pauseMs(): number {
    const now = steadyNow();
    const { facts, hints } = this.#observer;
    const memory = this.#memory ?? freshMemory(now);
    const state = this.#plan?.state;
    // A recovery that has waited for the logins in this round may go on in the next.
    const hasWaitedForLogins = this.#skipped === undefined && facts?.loginsPending === true;
    return pauseBeforeNextRound({
      now,
      facts,
      memory,
      state,
      isSentinelPromoting: hints.hint(now) !== undefined,
      waitsForTls: this.#skipped === "tls" && this.#objects.tls.halted === undefined,
      areLoginsPending: hasWaitedForLogins || this.#observer.areLoginsPending(memory),
      proxiesFreeInMs: state === "handover" ? this.#options.source.proxiesFreeInMs() : 0,
    });
  }

  #record(timeline: Timeline): void {
    const { metrics } = this.#options;
    this.#timelines = mergeTimelines([timeline], this.#timelines);
    for (const { step, ms } of timeline.steps) metrics.failoverSeconds.observe({ step, cause: timeline.kind }, ms / 1000);
  }
}

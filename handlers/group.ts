/**
 * The serial loop of one group: observe, decide, act. It runs after each event, and regularly without one (law 2).
 * All I/O of the group starts here. The decisions are in policies/.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { steadyNow } from "../model/clock.ts";
import type { GroupFacts, MemberFact, PodFact, ServiceFact } from "../model/facts.ts";
import { freshMemory, type Memory } from "../model/memory.ts";
import { masterName } from "../model/names.ts";
import type { Plan } from "../model/plan.ts";
import type { GroupSettings } from "../model/settings.ts";
import { mergeTimelines, type Timeline } from "../model/timeline.ts";
import { FAILOVER, ROUTINE, ROUTING } from "../model/timing.ts";
import { logFault } from "../report/log.ts";
import { CarryOut } from "./group/carry-out.ts";
import { GroupNotifier } from "./group/notifier.ts";
import { GroupObjects } from "./group/objects.ts";
import { Outsiders } from "./group/outsiders.ts";
import { Pace } from "./group/pace.ts";
import { Schedule } from "./group/schedule.ts";
import type { GroupOptions, GroupView } from "./group/source.ts";
import { GroupLinks } from "./observe/group-links.ts";
import { SentinelHints } from "./observe/sentinel-hints.ts";
import { decide } from "./policies/decide.ts";

export type { GroupOptions, GroupSource, GroupView } from "./group/source.ts";

/** The pause between rounds while something happens that no event announces, such as a replica's new role. */
const BUSY_MS = 20;
/** Limits of the pause between rounds while a planned hand-over waits for kube-proxy. */
const PROXY_WAIT_ROUND_MS = { least: 50, most: 200 } as const;

export class Group {
  readonly #options: GroupOptions;
  readonly #links: GroupLinks;
  readonly #hints = new SentinelHints();
  readonly #notifier: GroupNotifier;
  readonly #objects: GroupObjects;
  readonly #outsiders: Outsiders;
  readonly #carryOut: CarryOut;
  readonly #pace = new Pace(steadyNow());
  readonly #schedule: Schedule;
  /** when the last event came or the last action ran; undefined: the first round waits for its turn */
  #activeAt: number | undefined;
  #timelines: readonly Timeline[] = [];
  #memory: Memory;
  #facts: GroupFacts | undefined;
  #plan: Plan | undefined;
  #wanted = true;
  /** a routine round waits for its turn */
  #isQueued = false;
  /** when the last such wait ended */
  #waitedUntil = 0;
  /** an event has come while the group was calm: its master may have failed */
  #isDisturbed = false;
  #running = false;
  #stopped = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(options: GroupOptions) {
    this.#options = options;
    this.#memory = freshMemory(steadyNow());
    this.#links = new GroupLinks({
      masterName: masterName(options.group.namespace, options.group.cluster),
      cpu: options.cpu,
      replies: options.replies,
      wake: () => this.wake(),
      onEvent: (event) => {
        this.#hints.add(event, this.#links.masterName);
        this.wake();
      },
      tls: (secretName) => this.#objects.tls.optionsFor(secretName),
    });
    this.#notifier = new GroupNotifier(options);
    this.#objects = new GroupObjects(options, this.#notifier);
    this.#outsiders = new Outsiders(options, this.#links);
    this.#carryOut = new CarryOut({
      options,
      links: this.#links,
      notifier: this.#notifier,
      recordTimeline: (timeline) => this.#record(timeline),
    });
    this.#schedule = options.schedule ?? new Schedule();
    this.#schedule.add("unsettled", this.#start);
  }

  /** Starts a round soon, because something may have changed. Cheap: many calls lead to one round. */
  wake(): void {
    if (this.#activeAt === undefined) return;
    this.#isDisturbed ||= this.#isCalm;
    this.#activeAt = steadyNow();
    this.#start();
  }

  /** Like `wake`, for an event that concerns all groups: calm groups take turns. */
  wakeInTurn(): void {
    if (this.#isCalm) this.#schedule.add("unsettled", this.#start);
    else this.wake();
  }

  get #isCalm(): boolean {
    return this.#plan?.state === "ok" && steadyNow() - (this.#activeAt ?? 0) >= ROUTINE.calmAfterMs;
  }

  readonly #start = (): void => {
    if (this.#isQueued) this.#waitedUntil = steadyNow();
    this.#isQueued = false;
    this.#schedule.remove(this.#start);
    this.#activeAt ??= steadyNow();
    this.#wanted = true;
    if (!this.#running && !this.#stopped) {
      this.#running = true;
      this.#run().catch(logFault(this.#options.log, "the group's loop ended", { ...this.#options.group }));
    }
  };

  view(): GroupView {
    const { group, source } = this.#options;
    const certificate = this.#objects.tls.certificateOf(this.#facts?.settings.tlsSecret);
    return {
      group,
      plan: this.#plan,
      facts: this.#facts,
      halted: this.#objects.halted,
      waitedUntil: this.#isQueued ? steadyNow() : this.#waitedUntil,
      timelines: mergeTimelines(this.#timelines, source.timelines()),
      ...(certificate === undefined ? {} : { certificateUntil: certificate.until }),
    };
  }

  stop(): void {
    this.#stopped = true;
    clearTimeout(this.#timer);
    this.#schedule.remove(this.#start);
    this.#links.close();
  }

  async #run(): Promise<void> {
    clearTimeout(this.#timer);
    while (this.#wanted && !this.#stopped) {
      const wait = this.#pace.next(steadyNow());
      if (wait > 0) await sleep(wait);
      const batch = this.#schedule.batches.enter(this.#isDisturbed || this.#plan?.state === "masterless");
      if (batch !== undefined) await batch;
      if (this.#stopped) break;
      this.#isDisturbed = false;
      this.#wanted = false;
      try {
        await this.#round();
      } catch (error) {
        this.#options.metrics.unhandledErrors.inc();
        this.#options.log.error(
          { err: error, ...this.#options.group },
          "a round of the group's loop failed: this is a bug of redis-ha",
        );
      }
    }
    this.#running = false;
    if (!this.#stopped) this.#planNextRound();
  }

  /** A round that is due at a fixed time, or of a group without its master, does not wait for other groups. */
  #planNextRound(): void {
    const pauseMs = this.#pauseMs();
    const isUrgent = pauseMs < ROUTINE.roundMs || this.#plan?.state === "masterless";
    const inTurn = (): void => {
      this.#schedule.add(this.#isCalm ? "calm" : "unsettled", this.#start);
      this.#isQueued = !this.#running;
    };
    this.#timer = setTimeout(isUrgent ? this.#start : inTurn, pauseMs);
  }

  /** How long to wait for the next round if no event comes. */
  #pauseMs(): number {
    const now = steadyNow();
    if (this.#hints.hint(now) !== undefined) return BUSY_MS;
    if (this.#plan?.state === "handover") {
      return Math.max(PROXY_WAIT_ROUND_MS.least, Math.min(PROXY_WAIT_ROUND_MS.most, this.#options.source.proxiesFreeInMs()));
    }
    const { promoteNotBefore, handoverNotBefore, majority } = this.#memory;
    // No event announces these times. At the third, `failover` stops waiting for a silent replica.
    const retries = [promoteNotBefore, handoverNotBefore, (majority?.since ?? 0) + FAILOVER.silentReplicaMs]
      .map((at) => at - now)
      .filter((wait) => wait > 0);
    return Math.min(ROUTINE.roundMs, ...retries);
  }

  async #round(): Promise<void> {
    const { source, metrics } = this.#options;
    const pods = source.pods();
    const settings = source.settings();
    if (!(await this.#prepared(pods, settings)) || this.#stopped) return;
    const { passwords, users } = this.#objects;
    await passwords.carryOut(this.#facts?.members ?? [], this.#links, this.#plan);
    // A group that was stopped meanwhile must not open connections, or act on what it has read.
    if (this.#stopped) return;
    this.#links.sync(pods, passwords.inUse, passwords.others, this.#objects.systemLogins);
    users.carryOut(pods, this.#links, this.#facts, this.#plan);
    const observed = performance.now();
    // Read the Service before the members. If the Service changes after that, the patch fails with a conflict. In the
    // other order, a patch with old facts could undo a newer route.
    const masterService = source.masterService(source.masterServiceName());
    const members = await this.#links.read(pods);
    if (this.#stopped) return;
    const outsiders = await this.#outsiders.read(pods, this.#memory.lostAt === undefined ? undefined : this.#facts);
    if (outsiders === undefined || this.#stopped) return;
    const facts = this.#gather(members, settings, outsiders, masterService);
    const decided = performance.now();
    const decision = decide(facts, this.#memory);
    const plan = { ...decision, notices: [...decision.notices, ...passwords.notices] };
    this.#facts = facts;
    this.#plan = plan;
    this.#memory = plan.memory;
    this.#notifier.reportRound(plan.notices);
    const { endpointsLate } = plan.memory;
    if (endpointsLate !== undefined && facts.at - endpointsLate.since >= ROUTING.askMs) source.askEndpoints();
    const acting = performance.now();
    const { again, memory } = await this.#carryOut.run(plan.actions, facts, plan.memory);
    this.#memory = { ...this.#memory, ...memory };
    if (plan.actions.length > 0) this.#activeAt = steadyNow();
    if (again) this.#wanted = true;
    metrics.loopSeconds.observe({ phase: "observe" }, (decided - observed) / 1000);
    metrics.loopSeconds.observe({ phase: "decide" }, (acting - decided) / 1000);
    metrics.loopSeconds.observe({ phase: "act" }, (performance.now() - acting) / 1000);
  }

  /** Prepares Secret, Services and password. Returns whether the round can go on. */
  async #prepared(pods: readonly PodFact[], settings: GroupSettings): Promise<boolean> {
    if (pods.length > 0) return this.#objects.ensure(pods, settings, this.#facts);
    this.#emptied();
    return this.#objects.passwordKnown;
  }

  /**
   * Handles a group without pods: creates nothing, since its namespace may be about to be deleted. If the master
   * Service is gone too, later pods form a new group. The password is kept, because servers run on for a while if their
   * pods were deleted by force.
   */
  #emptied(): void {
    const { source } = this.#options;
    this.#objects.onEmpty();
    if (source.service(source.masterServiceName()) !== undefined) return;
    this.#memory = freshMemory(steadyNow());
    this.#hints.forgetEpoch();
  }

  #gather(
    members: readonly MemberFact[],
    settings: GroupSettings,
    outsiders: Pick<GroupFacts, "outsiders" | "outsiderSelector" | "outsidersUnread">,
    masterService: ServiceFact | undefined,
  ): GroupFacts {
    const { source, group } = this.#options;
    const at = steadyNow();
    return {
      group,
      at,
      wallTime: Date.now(),
      leading: source.leading(),
      settings,
      members,
      ...outsiders,
      masterService,
      endpoints: source.endpoints.pods(),
      proxiesFreeInMs: source.proxiesFreeInMs(),
      hint: this.#hints.hint(at),
      epochHeard: this.#hints.epochHeard,
    };
  }

  #record(timeline: Timeline): void {
    const { metrics } = this.#options;
    this.#timelines = mergeTimelines([timeline], this.#timelines);
    for (const { step, ms } of timeline.steps) metrics.failoverSeconds.observe({ step, cause: timeline.kind }, ms / 1000);
  }
}

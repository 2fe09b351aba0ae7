/**
 * The loop of one group: observe, decide, act. One round runs at a time: after each event, and also on a timer (law 2
 * in docs/principles.md). All I/O of the group starts here. The decisions are in policies/.
 */

import { steadyNow } from "../../model/clock.ts";
import type { GroupFacts, MemberFact, PodFact, ServiceFact } from "../../model/facts.ts";
import { freshMemory, type Memory } from "../../model/memory.ts";
import { masterName } from "../../model/names.ts";
import type { Plan } from "../../model/plan.ts";
import type { GroupSettings } from "../../model/settings/settings.ts";
import type { FailedWrite } from "../../model/status/failed-writes.ts";
import { mergeTimelines, type Timeline } from "../../model/status/timeline.ts";
import { ARCHIVING, FAILOVER, ROUTINE, ROUTING } from "../../model/timing.ts";
import { pauseState } from "../act/pause.ts";
import { Schedule } from "../limits/schedule.ts";
import { groupLookups } from "../lookups/index.ts";
import { lookUpStillServing } from "../lookups/still-serving.ts";
import { separateLost } from "../model/lost-pods.ts";
import { GroupLinks } from "../observe/group-links.ts";
import { SentinelHints } from "../observe/sentinel-hints.ts";
import { unusable } from "../owned/master-service.ts";
import { decide } from "../policies/decide.ts";
import { leavingMaster } from "../policies/workloads/leaving.ts";
import { SecretUsersReader } from "../secrets/secret-users.ts";
import { userServices } from "../service/user-service.ts";
import { CarryOut } from "./carry-out.ts";
import { Comparisons } from "./comparisons.ts";
import { failedWriteNotices } from "./failed-write-notices.ts";
import { FailedWrites } from "./failed-writes.ts";
import { installationOf } from "./missing-rights.ts";
import { GroupNotifier } from "./notifier.ts";
import { GroupObjects } from "./objects.ts";
import { type FoundOutside, Outsiders } from "./outsiders.ts";
import { Rounds } from "./rounds.ts";
import type { GroupOptions, GroupView } from "./source.ts";
import { UserKeeper } from "./user-keeper.ts";

export type { GroupOptions, GroupView } from "./source.ts";

/**
 * The pause between rounds while Sentinel promotes a replica. Sentinel reports the new role late, so redis-ha polls.
 */
const PROMOTION_POLL_MS = 20;
/** The shortest and longest pause between rounds while a planned hand-over waits for kube-proxy. */
const PROXY_WAIT_ROUND_MS = { least: 50, most: 200 } as const;
/**
 * The retry delay for a round that was skipped because the TLS process was unavailable. That separate process holds the
 * TLS connections (docs/design/tls.md). The delay is short, because the skipped round may have left an event unhandled.
 */
const TLS_WAIT_ROUND_MS = 200;
/** The pause between the steps that let the sentinels log in to a restarted server. A recovery waits for these steps. */
const LOGIN_ROUND_MS = 50;
/** The pause while a group without a master loads its data. No event announces the end of a load. */
const LOADING_ROUND_MS = 200;

export class Group {
  readonly #options: GroupOptions;
  readonly #failedWrites: FailedWrites;
  readonly #links: GroupLinks;
  readonly #hints = new SentinelHints();
  readonly #notifier: GroupNotifier;
  readonly #objects: GroupObjects;
  readonly #outsiders: Outsiders;
  readonly #lookUpStillServing: ReturnType<typeof lookUpStillServing>;
  readonly #comparisons: Comparisons;
  readonly #secretUsers: SecretUsersReader;
  readonly #userKeeper: UserKeeper;
  readonly #withLookups: ReturnType<typeof groupLookups>;
  readonly #carryOut: CarryOut;
  readonly #rounds: Rounds;
  #timelines: readonly Timeline[] = [];
  /** the last round has completed a failover */
  #hasFailedOver = false;
  #hasBegun = false;
  /** the last round decided nothing, because the TLS process was late or was being replaced */
  #waitsForTls = false;
  /** the plain Redis that still had the clients in the last round in which redis-ha could not manage the group */
  #plainPod: string | undefined;
  #memory: Memory;
  #facts: GroupFacts | undefined;
  /** the last plan, without its actions: they refer to the round's facts, and would keep those in memory */
  #plan: Plan | undefined;

  constructor(given: GroupOptions) {
    this.#failedWrites = new FailedWrites(() => given.source.leading());
    const options = { ...given, kube: this.#failedWrites.watching(given.kube), failedWrites: this.#failedWrites };
    this.#options = options;
    this.#memory = freshMemory(steadyNow());
    this.#links = new GroupLinks({
      masterName: masterName(options.group.namespace, options.group.cluster),
      cpu: options.cpu,
      replies: options.replies,
      addressState: (pod) => options.source.addressState(pod),
      wake: () => this.wake(),
      onRelease: () => this.#dropStaleFacts(),
      onEvent: (event) => {
        this.#hints.add(event, this.#links.masterName);
        this.wake();
      },
      tls: (secretName) => this.#objects.tls.clientFor(secretName),
    });
    this.#notifier = new GroupNotifier(options);
    this.#objects = new GroupObjects(options, this.#notifier);
    this.#outsiders = new Outsiders(options, this.#links, this.#notifier);
    this.#lookUpStillServing = lookUpStillServing(options);
    this.#comparisons = new Comparisons(options, this.#links, this.#notifier);
    this.#secretUsers = new SecretUsersReader(options, () => this.wake());
    this.#userKeeper = new UserKeeper(options, this.#notifier, () => this.wake());
    this.#withLookups = groupLookups({
      ...options,
      wake: () => this.wake(),
      listReplicas: async (uid) => (await this.#links.redisLink(uid)?.all([["CLIENT", "LIST", "TYPE", "replica"]]))?.[0],
    });
    this.#carryOut = new CarryOut({
      options,
      links: this.#links,
      notifier: this.#notifier,
      facts: () => this.#facts,
      recordTimeline: (timeline) => this.#record(timeline),
      onService: () => this.#objects.followMasterService(),
    });
    this.#rounds = new Rounds({
      schedule: options.schedule ?? new Schedule(),
      namespace: options.group.namespace,
      round: () => this.#round(),
      state: () => this.#plan?.state,
      needsMaster: () => this.#needsMaster(),
      pauseMs: () => this.#pauseMs(),
      onError: (err) => {
        options.metrics.unhandledErrors.inc();
        options.log.error({ err, ...options.group }, "a round of the group's loop failed: this is a bug of redis-ha");
      },
    });
    this.#rounds.begin();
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
    const certificate = this.#objects.tls.certificateOf(this.#facts?.settings.tlsSecret);
    return {
      group,
      plan: this.#plan,
      facts: this.#facts,
      at: steadyNow(),
      halted: this.#objects.halted ?? this.#objects.tls.halted,
      plainPod: this.#plainPod,
      standing: this.#notifier.standing,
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
    this.#outsiders.stop();
    this.#userKeeper.forget();
    this.#links.close();
  }

  /**
   * Whether clients may be waiting for a master. If so, this group's round starts before the rounds of other groups.
   * The round after a failover is not urgent, because it only writes labels.
   */
  #needsMaster(): boolean {
    const state = this.#plan?.state;
    if (state === "ok" || state === "degraded") return !this.#links.reachesMaster;
    return state === "handover" || (state === "masterless" && !this.#hasFailedOver);
  }

  /** How long to wait for the next round if no event comes. */
  #pauseMs(): number {
    const now = steadyNow();
    if (this.#hints.hint(now) !== undefined) return PROMOTION_POLL_MS;
    if (this.#waitsForTls && this.#objects.tls.halted === undefined) return TLS_WAIT_ROUND_MS;
    if (this.#objects.passwords.areLoginsPending(this.#facts?.members ?? [], this.#links)) return LOGIN_ROUND_MS;
    if (this.#plan?.state === "handover") {
      return Math.max(PROXY_WAIT_ROUND_MS.least, Math.min(PROXY_WAIT_ROUND_MS.most, this.#options.source.proxiesFreeInMs()));
    }
    const { promoteNotBefore, handoverNotBefore, ableToChoose, restoreWait, lostAt } = this.#memory;
    // Wake up in time for the next deadline, because no event announces it. The deadlines are the retry of a promotion,
    // the retry of a hand-over, and the timeout for an unresponsive replica (policy `failover`).
    const retries = [promoteNotBefore, handoverNotBefore, (ableToChoose?.since ?? 0) + FAILOVER.silentReplicaMs]
      .map((at) => at - now)
      .filter((wait) => wait > 0);
    const isRestoring = restoreWait !== undefined && now - restoreWait.since < ARCHIVING.answerMs;
    const isLoading = this.#facts?.members.some(({ redis }) => redis?.state === "up" && redis.loading) === true;
    const usualMs = isLoading && lostAt !== undefined ? LOADING_ROUND_MS : ROUTINE.roundMs;
    return Math.min(isRestoring ? ARCHIVING.roundMs : usualMs, ...retries);
  }

  async #round(): Promise<void> {
    const { source, metrics } = this.#options;
    // Start the group's timeouts now. With many groups, the first round may have been queued for a long time.
    if (!this.#hasBegun) this.#memory = freshMemory(steadyNow());
    this.#hasBegun = true;
    this.#waitsForTls = false;
    const pods = source.pods();
    const settings = source.settings();
    this.#options.pools?.look(() => this.wake());
    this.#reportFailedWrites(pods);
    if (!(await this.#prepare(pods, settings)) || this.#rounds.isStopped) {
      // A halted group must not keep its connections to pods that are gone.
      this.#links.closeUnused(pods);
      if (!this.#rounds.isStopped) this.#plainPod = this.#lookUpStillServing(pods);
      return this.#endWithoutFacts();
    }
    const { passwords, users } = this.#objects;
    await passwords.carryOut(this.#facts?.members ?? [], this.#links, this.#plan);
    // A group that was stopped meanwhile must not open connections, or act on what it has read.
    if (this.#rounds.isStopped) return;
    this.#links.sync(pods, passwords.inUse, passwords.others, this.#objects.systemLogins);
    users.carryOut(pods, this.#links, this.#facts, this.#plan);
    const observed = performance.now();
    // Read the Service before the members, so that stale member facts cannot move the Service back to an old master. If
    // the Service changes while the members are read, this round's patch fails with a conflict.
    const masterService = source.masterService(source.masterServiceName());
    this.#links.askArchivers(masterService?.restoration);
    const members = await this.#links.read(pods, source.leading());
    if (this.#rounds.isStopped) return;
    // Decide nothing while the TLS process is unavailable, because healthy servers would appear to be down (docs/design/tls.md).
    this.#waitsForTls = this.#objects.tls.isInterrupted;
    if (this.#waitsForTls) return this.#endWithoutFacts();
    // This fact comes from the last round's lookup, because it decides whether this round searches for outsiders.
    const leaving = source.leading() ? leavingMaster(pods, this.#facts?.mastersDeployment) : undefined;
    const sinceLoss = this.#memory.lostAt === undefined ? undefined : this.#facts;
    const outsiders = await this.#outsiders.read(pods, sinceLoss, members, leaving);
    if (outsiders === undefined || this.#rounds.isStopped) return this.#endWithoutFacts();
    let facts = this.#gather(members, settings, outsiders, masterService);
    if (facts.leading && facts.outsiders.length > 0) facts = { ...facts, comparison: await this.#comparisons.read(facts) };
    if (this.#rounds.isStopped) return;
    const decided = performance.now();
    const decision = decide(facts, this.#memory);
    const plan = { ...decision, notices: [...decision.notices, ...passwords.notices] };
    this.#facts = facts;
    this.#plan = { ...plan, actions: [] };
    this.#memory = plan.memory;
    this.#notifier.reportRound(plan.notices);
    const { endpointsLate } = plan.memory;
    if (endpointsLate !== undefined && facts.at - endpointsLate.since >= ROUTING.askMs) source.askEndpoints();
    const acting = performance.now();
    const { again, memory } = await this.#carryOut.run(plan.actions, facts, plan.memory);
    this.#memory = { ...this.#memory, ...memory };
    if (plan.actions.length > 0) this.#rounds.noteActivity();
    this.#hasFailedOver = again && plan.actions.some((action) => action.kind === "promote" && action.cause === "failover");
    if (again) this.#rounds.wake();
    metrics.loopSeconds.observe({ phase: "observe" }, (decided - observed) / 1000);
    metrics.loopSeconds.observe({ phase: "decide" }, (acting - decided) / 1000);
    metrics.loopSeconds.observe({ phase: "act" }, (performance.now() - acting) / 1000);
  }

  /** No policy does this, because a refused Secret or Service can leave the group without facts. */
  #reportFailedWrites(pods: readonly PodFact[]): void {
    const isOfPod = ({ purpose }: FailedWrite): boolean => purpose === "pod" || purpose === "eviction";
    this.#failedWrites.forget((write) => pods.length === 0 || (isOfPod(write) && !pods.some(({ name }) => name === write.name)));
    this.#notifier.replace("write", failedWriteNotices(this.#failedWrites.lasting(), installationOf(this.#options)));
  }

  #dropStaleFacts(): void {
    this.#facts &&= withCurrentPodsAndLinks(this.#facts, this.#options.source.pods(), this.#links);
  }

  /**
   * Ends a round early. Refreshes the Kubernetes data in the cached facts, so that old versions of the objects can be
   * garbage-collected (docs/design/limits.md).
   */
  #endWithoutFacts(): void {
    const { source } = this.#options;
    const masterService = source.masterService(source.masterServiceName());
    const followers = source.followers?.() ?? [];
    this.#facts &&= { ...this.#facts, settings: source.settings(), masterService, followers, endpoints: source.endpoints.pods() };
    this.#dropStaleFacts();
  }

  /** Prepares the group's Secret, Services and password. Returns whether the round can continue. */
  async #prepare(pods: readonly PodFact[], settings: GroupSettings): Promise<boolean> {
    if (pods.length > 0) return this.#objects.ensure(pods, settings, this.#facts);
    this.#handleNoPods();
    return this.#objects.passwordKnown;
  }

  /**
   * Handles a group without pods. Creates nothing, because the namespace may be about to be deleted. Keeps the
   * password, because the servers of force-deleted pods can still run for a while.
   */
  #handleNoPods(): void {
    const { source } = this.#options;
    this.#objects.onEmpty();
    this.#memory = { ...this.#memory, deadSince: new Map() };
    // Reset the group's state only if the master Service is gone too. Later pods then form a new group.
    if (source.service(source.masterServiceName()) !== undefined) return;
    this.#memory = freshMemory(steadyNow());
    this.#hints.forgetEpoch();
    this.#userKeeper.forget();
  }

  #gather(
    members: readonly MemberFact[],
    settings: GroupSettings,
    outsiders: FoundOutside,
    masterService: ServiceFact | undefined,
  ): GroupFacts {
    const { source, group } = this.#options;
    const at = steadyNow();
    const service = source.service(source.masterServiceName());
    const facts: GroupFacts = {
      group,
      at,
      wallTime: Date.now(),
      leading: source.leading(),
      settings,
      ...separateLost(members),
      nodes: source.nodes?.(),
      ...outsiders,
      secretUsers: source.leading() ? this.#secretUsers.of(members) : undefined,
      hasPassword: this.#links.password !== undefined,
      loginsPending: this.#objects.passwords.areLoginsPending(members, this.#links),
      masterService,
      followers: source.followers?.() ?? [],
      serviceFlaw: service && unusable(service, source.pods()),
      failedWrites: this.#failedWrites.lasting(),
      userServices: userServices(source.services?.() ?? []),
      endpoints: source.endpoints.pods(),
      proxiesFreeInMs: source.proxiesFreeInMs(),
      pauses: new Map([
        ...members.map(({ pod }) => [pod.uid, pauseState(this.#links.redisLink(pod.uid))] as const),
        ...outsiders.outsiders.map(({ uid, address }) => [uid, pauseState(this.#links.outsiderLinkAt(address)?.link)] as const),
      ]),
      hint: this.#hints.hint(at),
      epochHeard: this.#hints.epochHeard,
      pool: this.#options.pools?.fact(),
    };
    const withLookups = this.#withLookups(facts, this.#memory);
    return { ...withLookups, userRecord: this.#userKeeper.of(withLookups) };
  }

  #record(timeline: Timeline): void {
    const { metrics } = this.#options;
    this.#timelines = mergeTimelines([timeline], this.#timelines);
    for (const { step, ms } of timeline.steps) metrics.failoverSeconds.observe({ step, cause: timeline.kind }, ms / 1000);
  }
}

/**
 * Returns the facts with the current `pods`. Drops the cached replies of pods and outsiders to which redis-ha has no
 * link any more, because the namespace's memory budget no longer counts them (docs/design/limits.md).
 */
function withCurrentPodsAndLinks(facts: GroupFacts, pods: readonly PodFact[], links: GroupLinks): GroupFacts {
  const linked = facts.members.filter(({ pod }) => (links.redisLink(pod.uid) ?? links.sentinelLink(pod.uid)) !== undefined);
  const members = new Map(linked.map((member) => [member.pod.uid, member]));
  // Add new pods even before their servers have answered, so that a password change includes them.
  for (const pod of pods) members.set(pod.uid, { redis: undefined, sentinel: undefined, ...members.get(pod.uid), pod });
  const outsiders = facts.outsiders.filter(({ address }) => links.outsiderLinkAt(address) !== undefined);
  return { ...facts, lost: [], ...separateLost([...members.values()]), outsiders, comparison: undefined };
}

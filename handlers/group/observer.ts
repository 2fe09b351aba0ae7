/** The first step of a round: reads the facts of one group from the watches, its servers and its lookups. */
import { steadyNow } from "../../model/clock.ts";
import type { GroupFacts, MemberFact, PodFact } from "../../model/facts.ts";
import type { Memory } from "../../model/memory.ts";
import { masterName } from "../../model/names.ts";
import type { Plan } from "../../model/plan.ts";
import type { PasswordFacts } from "../../model/users/passwords.ts";
import { passwordSecretOf } from "../../model/users/passwords.ts";
import type { GroupNotifier } from "../act/notifier.ts";
import { pauseState } from "../act/pause.ts";
import { separateLost } from "../decide/rules/lost-pods.ts";
import { leavingMaster } from "../decide/workloads/leaving.ts";
import { groupLookups } from "../observe/lookups/index.ts";
import { lookUpStillServing } from "../observe/lookups/still-serving.ts";
import { givenUsers } from "../observe/servers/given-users.ts";
import { GroupLinks } from "../observe/servers/group-links.ts";
import { ACL_LOG } from "../observe/servers/logins-log.ts";
import { LoginsReader } from "../observe/servers/logins-reader.ts";
import { SentinelHints } from "../observe/servers/sentinel-hints.ts";
import { unusable } from "../observe/services/master-service.ts";
import { userServices } from "../observe/services/user-service.ts";
import type { GroupOptions } from "../observe/source.ts";
import { SecretUsersReader } from "../secrets/secret-users.ts";
import { Comparisons } from "./comparisons.ts";
import type { GroupObjects } from "./objects.ts";
import { type FoundOutside, Outsiders } from "./outsiders.ts";
import { UserKeeper } from "./user-keeper.ts";

/**
 * Why a round has no facts.
 * - "unmanaged": redis-ha cannot manage the group, for example without its password.
 * - "tls": the TLS process is late or is being replaced, so healthy servers would appear to be down (docs/design/security.md).
 * - "plain-pods": they could not be listed, and one of them may have the data.
 * - "stopped": the group was stopped during the round.
 */
export type NoFacts = "unmanaged" | "tls" | "plain-pods" | "stopped";

interface Parts {
  readonly options: GroupOptions;
  readonly notifier: GroupNotifier;
  readonly objects: GroupObjects;
  /** starts a round soon */
  readonly wake: () => void;
}

/** What the last round has left. */
interface Before {
  readonly memory: Memory;
  readonly state: Plan["state"] | undefined;
}

class Stopped extends Error {}

export class Observer {
  readonly links: GroupLinks;
  readonly hints = new SentinelHints();
  /** the newest facts */
  facts: GroupFacts | undefined;
  /** the plain Redis that still had the clients in the last round in which redis-ha could not manage the group */
  plainPod: string | undefined;
  readonly #parts: Parts;
  readonly #logins: LoginsReader;
  readonly #outsiders: Outsiders;
  readonly #comparisons: Comparisons;
  readonly #secretUsers: SecretUsersReader;
  readonly #userKeeper: UserKeeper;
  readonly #withLookups: ReturnType<typeof groupLookups>;
  readonly #lookUpStillServing: ReturnType<typeof lookUpStillServing>;

  constructor(parts: Parts) {
    const { options, notifier, objects, wake } = parts;
    this.#parts = parts;
    this.links = new GroupLinks({
      masterName: masterName(options.group.namespace, options.group.cluster),
      cpu: options.cpu,
      replies: options.replies,
      addressState: (pod) => options.source.addressState(pod),
      wake,
      onRelease: () => this.#dropStaleFacts(),
      onEvent: (event) => {
        this.hints.add(event, this.links.masterName);
        wake();
      },
      tls: (secretName) => objects.tls.clientFor(secretName),
    });
    this.#logins = new LoginsReader(this.links);
    this.#outsiders = new Outsiders(options, this.links, notifier);
    this.#comparisons = new Comparisons(options, this.links, notifier);
    this.#secretUsers = new SecretUsersReader(options, wake);
    this.#userKeeper = new UserKeeper(options, notifier, wake);
    this.#lookUpStillServing = lookUpStillServing(options);
    this.#withLookups = groupLookups({
      ...options,
      wake,
      links: this.links,
      readAclLog: async (uid) => (await this.links.redisLink(uid)?.all([ACL_LOG]))?.[0],
      listReplicas: async (uid) => (await this.links.redisLink(uid)?.all([["CLIENT", "LIST", "TYPE", "replica"]]))?.[0],
    });
  }

  /** Returns the facts of this round, or why there are none. */
  async observe(before: Before): Promise<GroupFacts | NoFacts> {
    try {
      const observed = await this.#read(before);
      if (typeof observed === "string") this.#refreshOldFacts();
      else this.facts = observed;
      return observed;
    } catch (error) {
      if (error instanceof Stopped) return "stopped";
      throw error;
    }
  }

  /** Whether a server has just started during a password change, and the sentinels may not be logged in to it yet. */
  areLoginsPending(memory: Memory, members: readonly MemberFact[] = this.facts?.members ?? []): boolean {
    return this.#parts.objects.passwords.isChanging && this.#logins.arePending(members, memory.password);
  }

  /** Called when all pods and the master Service are gone. Later pods form a new group. */
  forgetGroup(): void {
    this.hints.forgetEpoch();
    this.#userKeeper.forget();
  }

  stop(): void {
    this.#outsiders.stop();
    this.#userKeeper.forget();
    this.links.close();
  }

  async #read(before: Before): Promise<GroupFacts | NoFacts> {
    const { options, objects } = this.#parts;
    const { source } = options;
    const [pods, settings] = [source.pods(), source.settings()];
    if (!(await this.#unlessStopped(objects.prepare(pods, settings, this.facts)))) return this.#unmanaged(pods);
    this.links.sync(pods, objects.passwords.inUse, objects.passwords.others, objects.systemLogins);

    // Read the Service before the members, so that stale member facts cannot move the Service back to an old master. If
    // the Service changes while the members are read, this round's patch fails with a conflict.
    const masterService = source.masterService(source.masterServiceName());
    this.links.askArchivers(masterService?.restoration);
    const askedAt = steadyNow();
    const members = await this.#unlessStopped(this.links.read(pods, source.leading()));
    if (objects.tls.isInterrupted) return "tls";

    const passwords = await this.#unlessStopped(this.#readPasswords(members, before));
    // This fact comes from the last round's lookup, because it decides whether this round searches for plain pods.
    const leaving = source.leading() ? leavingMaster(pods, this.facts?.mastersDeployment) : undefined;
    const sinceLoss = before.memory.lostAt === undefined ? undefined : this.facts;
    const outside = await this.#unlessStopped(this.#outsiders.read(pods, sinceLoss, members, leaving));
    if (outside === undefined) return "plain-pods";

    const facts = this.#gather(members, { askedAt, settings, masterService, ...passwords, ...outside }, before.memory);
    if (!facts.leading || facts.outsiders.length === 0) return facts;
    return { ...facts, comparison: await this.#unlessStopped(this.#comparisons.read(facts)) };
  }

  /** A group that was stopped during a wait must not open connections, or act on what it has read. */
  async #unlessStopped<T>(work: Promise<T>): Promise<T> {
    const result = await work;
    if (this.links.isClosed) throw new Stopped();
    return result;
  }

  #unmanaged(pods: readonly PodFact[]): NoFacts {
    // A halted group must not keep its connections to pods that are gone.
    this.links.closeUnused(pods);
    this.plainPod = this.#lookUpStillServing(pods);
    return "unmanaged";
  }

  async #readPasswords(members: readonly MemberFact[], { memory, state }: Before): Promise<PasswordFacts> {
    const { passwords } = this.#parts.objects;
    const runTimePassword = this.#reviewRunTimePassword(members);
    // An orderly change would let the servers accept the former password again.
    if (runTimePassword !== undefined) return { runTimePassword };
    const loginsPending = this.areLoginsPending(memory, members);
    const lacksFurtherPassword = members.some(
      ({ pod, redis }) => redis?.state === "up" && this.links.runTimePassword.rulesFor(pod.uid).length > 0,
    );
    // In the round that finds the master lost, the failover comes first.
    const mayAsk = !this.#hasJustLostMaster() && passwords.store(state === "ok" || state === "degraded");
    const change = passwords.change();
    const hashes = change === undefined ? [] : [change.wanted, ...change.others];
    const servers = mayAsk && change !== undefined ? await this.#logins.read(members, hashes, memory.password) : undefined;
    const passwordChange = change && { ...change, servers };
    return { loginsPending, lacksFurtherPassword, passwordProblem: passwords.problem, passwordChange };
  }

  #reviewRunTimePassword(members: readonly MemberFact[]): PasswordFacts["runTimePassword"] {
    const { objects, options } = this.#parts;
    const { wanted, inUse, others } = objects.passwords;
    const { runTimePassword } = this.links;
    const pods = members.map(({ pod }) => pod);
    runTimePassword.reviewFurther(pods, [wanted, inUse, ...others]);
    runTimePassword.review(pods, wanted, options.source.leading());
    this.links.usePasswords(inUse, others);
    const { set } = runTimePassword;
    if (set === undefined) return undefined;
    const secret = wanted === undefined ? undefined : passwordSecretOf(options.group, options.source.settings());
    return { isEmpty: set.text === "", secret, isInSecret: wanted !== undefined && set.text === wanted };
  }

  #hasJustLostMaster(): boolean {
    return (this.facts?.members ?? []).some(({ pod, redis }) => {
      const link = this.links.redisLink(pod.uid);
      return redis?.state === "up" && redis.role === "master" && link !== undefined && link.state !== "up";
    });
  }

  /** Adds to what the round has waited for the facts that are at hand. */
  #gather(members: readonly MemberFact[], read: AwaitedFacts, memory: Memory): GroupFacts {
    const { source, group, pools, failedWrites } = this.#parts.options;
    const { links, hints } = this;
    const at = steadyNow();
    const leading = source.leading();
    const service = source.service(source.masterServiceName());
    const hasHadSeparateUsers = memory.usersOfAll !== undefined || members.some(({ pod }) => pod.settings.users !== undefined);
    const facts: GroupFacts = {
      ...read,
      group,
      at,
      wallTime: Date.now(),
      leading,
      ...separateLost(members),
      nodes: source.nodes?.(),
      secretUsers: leading ? this.#secretUsers.of(members) : undefined,
      givenUsers: leading && hasHadSeparateUsers ? givenUsers(members, links) : undefined,
      hasPassword: links.password !== undefined && read.settings.authOptional !== true,
      followers: source.followers?.() ?? [],
      serviceFlaw: service && unusable(service, source.pods()),
      failedWrites: failedWrites?.lasting() ?? [],
      standing: this.#parts.notifier.standing,
      userServices: userServices(source.services?.() ?? []),
      selectingServices: source.selectingServices?.(),
      endpoints: source.endpoints.pods(),
      proxiesFreeInMs: source.proxiesFreeInMs(),
      pauses: new Map([
        ...members.map(({ pod }) => [pod.uid, pauseState(links.redisLink(pod.uid))] as const),
        ...read.outsiders.map(({ uid, address }) => [uid, pauseState(links.outsiderLinkAt(address)?.link)] as const),
      ]),
      hint: hints.hint(at),
      epochHeard: hints.epochHeard,
      pool: pools?.fact(),
    };
    const withLookups = this.#withLookups(facts, memory);
    return { ...withLookups, userRecord: this.#userKeeper.of(withLookups) };
  }

  /** Lets old versions of the Kubernetes objects be garbage-collected while no new facts come (docs/design/security.md). */
  #refreshOldFacts(): void {
    const { source } = this.#parts.options;
    this.facts &&= {
      ...this.facts,
      settings: source.settings(),
      masterService: source.masterService(source.masterServiceName()),
      followers: source.followers?.() ?? [],
      endpoints: source.endpoints.pods(),
    };
    this.#dropStaleFacts();
  }

  #dropStaleFacts(): void {
    this.facts &&= withCurrentPodsAndLinks(this.facts, this.#parts.options.source.pods(), this.links);
  }
}

type AwaitedFacts = Pick<GroupFacts, "askedAt" | "settings" | "masterService"> & PasswordFacts & FoundOutside;

/**
 * Returns the facts with the current `pods`. Drops the cached replies of pods and plain pods to which redis-ha has no
 * link any more, because the namespace's memory budget no longer counts them (docs/design/security.md).
 */
function withCurrentPodsAndLinks(facts: GroupFacts, pods: readonly PodFact[], links: GroupLinks): GroupFacts {
  const linked = facts.members.filter(({ pod }) => (links.redisLink(pod.uid) ?? links.sentinelLink(pod.uid)) !== undefined);
  const members = new Map(linked.map((member) => [member.pod.uid, member]));
  for (const pod of pods) members.set(pod.uid, { redis: undefined, sentinel: undefined, ...members.get(pod.uid), pod });
  const outsiders = facts.outsiders.filter(({ address }) => links.outsiderLinkAt(address) !== undefined);
  return { ...facts, lost: [], ...separateLost([...members.values()]), outsiders, comparison: undefined };
}

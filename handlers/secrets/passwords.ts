/**
 * Tracks the password in a group's Secret, and old passwords that servers may still accept or use. When the Secret
 * changes, this code first stores all passwords on the master Service (docs/design/passwords.md). Then it changes the servers step by
 * step (policies/users/password.ts, docs/design/passwords.md).
 */

import { ADVICE } from "../../model/advice/catalogue.ts";
import { workloadNamed } from "../../model/advice/kubectl.ts";
import { steadyNow } from "../../model/clock.ts";
import type { MemberFact } from "../../model/facts.ts";
import type { Notice, Plan } from "../../model/plan.ts";
import { REASON } from "../../model/reasons.ts";
import { listed } from "../../model/text/short.ts";
import { RECOVERY } from "../../model/timing.ts";
import { messageOf } from "../act/context.ts";
import { accept, hashOf, type LinkedLogin, readLogins, refuse, use } from "../act/logins.ts";
import type { GroupNotifier } from "../group/notifier.ts";
import type { GroupOptions } from "../group/source.ts";
import { BackgroundTask } from "../model/background-task.ts";
import type { Login } from "../model/login.ts";
import type { GroupLinks } from "../observe/group-links.ts";
import { type PasswordPlan, planPassword } from "../policies/users/password.ts";
import type { Link } from "../redis/link.ts";
import { KeptPasswords, limited } from "./kept-passwords.ts";
import { passwordSecretOf, type SecretPlace } from "./password-secret.ts";

/**
 * The interval for reading the servers' passwords while a password change only waits for containers to restart. A new
 * connection to a server triggers an immediate read.
 */
const LOOK_MS = 10_000;
/** The delay before a retry if the passwords could not be stored on the master Service. */
const KEEP_AGAIN_MS = 5000;

/** The log message of each step. */
const DONE = {
  accept: "the server accepts an additional password of the group",
  use: "the server logs in to the other servers with the password that all of them accept",
  refuse: "the server no longer accepts a former password of the group",
} as const;

/** Whether the connection to a master was lost since the last round. Then a password change waits for the failover. */
function lostMaster(members: readonly MemberFact[], links: GroupLinks): boolean {
  return members.some(({ pod, redis }) => {
    const link = links.redisLink(pod.uid);
    return redis?.state === "up" && redis.role === "master" && link !== undefined && link.state !== "up";
  });
}

const hasConnectedWithin = (link: Link | undefined, ms: number): boolean => link?.state === "up" && link.forMs <= ms;

export class GroupPasswords {
  readonly #options: GroupOptions;
  readonly #notifier: GroupNotifier;
  readonly #kept: KeptPasswords;
  /** the wanted password first, then older passwords with which a container may have been started */
  #all: readonly string[] = [];
  #inUse: string | undefined;
  /** whether this process has read the stored passwords since it started or became the leader */
  #readKept = false;
  /** whether this process has read the Secret since it became the leader; an earlier read may be stale */
  #hasReadSecret = false;
  readonly #keeping = new BackgroundTask();
  /** when the servers' passwords were last read */
  #lookedAt = 0;
  /** whether the last password plan had steps, or postponed some; the next round then reads the passwords again */
  #hadSteps = false;
  #hasPostponed = false;
  /** true if this process has seen an unfinished password change, and has not reported its end yet */
  #changing = false;
  /** why the password in the Secret is not used */
  #problem: Notice | undefined;
  #lastingNotices: readonly Notice[] = [];
  /** maps a sentinel connection to the hash of the auth-pass that this process set; Sentinel does not reveal it */
  #given = new WeakMap<object, string>();

  constructor(options: GroupOptions, notifier: GroupNotifier) {
    this.#options = options;
    this.#notifier = notifier;
    this.#kept = new KeptPasswords(options);
  }

  /**
   * The password with which servers and sentinels log in to each other; undefined: the group has none, or it is not
   * known yet.
   */
  get inUse(): string | undefined {
    return this.#inUse;
  }

  /** All known passwords except `inUse`. A server may accept one of them when redis-ha logs in. */
  get others(): readonly string[] {
    return this.#all.filter((one) => one !== this.#inUse);
  }

  /** The notices about a change that is not complete. */
  get notices(): readonly Notice[] {
    return this.#problem === undefined ? this.#lastingNotices : [this.#problem];
  }

  /**
   * Returns the password that the group should have, without reading the Secret. Returns undefined if none is known.
   * Rejects if the stored passwords cannot be read from the API server.
   */
  async last(): Promise<string | undefined> {
    if (!this.#readKept) {
      const kept = await this.#kept.read();
      if (kept.length > 0) this.#all = kept;
      // Default to the oldest password: during a password change, all servers from before the change accept it.
      if (this.#inUse === undefined || !this.#all.includes(this.#inUse)) this.#inUse = this.#all.at(-1);
      this.#readKept = true;
    }
    return this.#all[0];
  }

  /**
   * Records the password from the group's Secret (undefined: no password). Returns the password that the group should
   * have. Rejects if the stored passwords cannot be read.
   */
  async take(value: string | undefined): Promise<string | undefined> {
    if (value === undefined) {
      [this.#all, this.#inUse] = [[], undefined];
      return undefined;
    }
    const wanted = await this.last();
    this.#hasReadSecret = this.#options.source.leading();
    const rest = this.#all.filter((one) => one !== value);
    const problem = value === wanted ? undefined : unusable(value, this.#options);
    // Always refuse an empty password. Refuse control characters only if the group already has a password.
    this.#problem = wanted === undefined && value !== "" ? undefined : problem;
    if (this.#problem !== undefined) {
      // Keep the unusable password at the end of the list, because a container may have been started with it.
      this.#all = value === "" ? rest : limited([...rest, value]);
    } else {
      this.#all = limited([value, ...rest]);
    }
    this.#inUse ??= this.#all[0];
    this.#lookedAt = 0;
    return this.#all[0];
  }

  /**
   * Takes the next steps of a password change, if there is one. Never rejects.
   * @param plan the plan of the previous round
   */
  async carryOut(members: readonly MemberFact[], links: GroupLinks, plan: Plan | undefined): Promise<void> {
    if (!this.#options.source.leading()) {
      [this.#readKept, this.#hasReadSecret] = [false, false];
      return;
    }
    if (this.#all.length === 0 || !this.#hasReadSecret || lostMaster(members, links)) return;
    const calm = plan?.state === "ok" || plan?.state === "degraded";
    if (!this.#kept.holds(this.#all)) {
      // Do not write to a new group's Service before the group has a master. The write would change the
      // resourceVersion, and the conditional write of the first master record would fail.
      if (calm || this.#all.length > 1) this.#keep();
      return;
    }
    if (this.#all.length === 1 || !this.#due(members, links)) return;
    this.#lookedAt = steadyNow();
    const all = this.#all;
    const hashes = all.map(hashOf);
    const [wanted = "", ...others] = hashes;
    const read = (await Promise.all(members.map((member) => readLogins(member, links, hashes)))).flat();
    // The Secret was read meanwhile and may have changed: the next round continues.
    if (read.length === 0 || this.#all !== all) return;
    const logins = read.flatMap((one) => (one === undefined ? [] : [this.#withKnownAuthPass(one)]));
    const inUse = hashOf(this.#inUse ?? "");
    const next = planPassword({ wanted, others, inUse, logins, complete: logins.length === read.length, calm });
    this.#inUse = this.#withHash(next.inUse);
    await this.#do(next, links.masterName);
    this.#forgetRefusedAuthPass(logins);
    if (this.#all !== all) return;
    this.#hadSteps = next.steps.length > 0;
    this.#hasPostponed = next.postponed;
    this.#changing ||= this.#hadSteps || this.#hasPostponed || next.waitingFor.length > 0;
    if (next.over.length > 0) this.#all = this.#all.filter((one) => !next.over.includes(hashOf(one)));
    // Update the notices only when no steps are left, or when ACL rules block the change.
    if (next.steps.length === 0 || next.blockedBy.length > 0) this.#lastingNotices = noticesOf(next, this.#options);
    if (!this.#changing || this.#all.length > 1) return;
    this.#changing = false;
    this.#lastingNotices = [];
    this.#notifier.report(REASON.PasswordChanged, changedTo(this.#options));
  }

  /** Whether a server has just started during a password change, and the sentinels may not be logged in to it yet. */
  areLoginsPending(members: readonly MemberFact[], links: GroupLinks): boolean {
    if (this.#all.length <= 1 || !this.#options.source.leading()) return false;
    const hasNewServer = members.some(({ pod }) => hasConnectedWithin(links.redisLink(pod.uid), RECOVERY.loginsMs));
    return hasNewServer && (this.#hadSteps || this.#hasUnreadLogin(members, links));
  }

  /**
   * Stores the passwords in the background: a hanging API server must not delay a failover. The watch of the Service
   * then starts the next round.
   */
  #keep(): void {
    if (this.#options.source.service(this.#service) === undefined) return;
    const onError = (error: unknown): void => {
      this.#keeping.backOff.begin(KEEP_AGAIN_MS);
      this.#notifier.logFailure("the group's passwords could not be stored", { err: messageOf(error) });
      if (this.#all.length > 1) this.#lastingNotices = [notKept(messageOf(error), this.#options)];
    };
    this.#keeping.start(() => this.#writeKept(), onError);
  }

  async #writeKept(): Promise<void> {
    // If another leader has changed the stored list, start from that list, so that none of its passwords is lost. Put
    // the Secret's password first, because the list may not include it yet.
    const kept = this.#kept.changed ? await this.#kept.read() : [];
    if (kept.length > 0) this.#all = limited([...new Set([...this.#all.slice(0, 1), ...kept])]);
    if (this.#inUse !== undefined && !this.#all.includes(this.#inUse)) [this.#inUse] = this.#all;
    if (!this.#kept.holds(this.#all)) await this.#kept.write(this.#all);
  }

  get #service(): string {
    return this.#options.source.masterServiceName();
  }

  #due(members: readonly MemberFact[], links: GroupLinks): boolean {
    const isTime = steadyNow() - this.#lookedAt >= LOOK_MS;
    return this.#hadSteps || this.#hasPostponed || isTime || this.#hasUnreadLogin(members, links);
  }

  #hasUnreadLogin(members: readonly MemberFact[], links: GroupLinks): boolean {
    const sinceMs = steadyNow() - this.#lookedAt;
    const allLinks = members.flatMap(({ pod }) => [links.redisLink(pod.uid), links.sentinelLink(pod.uid)]);
    return allLinks.some((link) => hasConnectedWithin(link, sinceMs));
  }

  /** Fills in `uses` for a sentinel from `#given`, because a sentinel does not report its password for Redis. */
  #withKnownAuthPass(login: LinkedLogin): LinkedLogin {
    return login.part === "sentinel" ? { ...login, uses: login.uses ?? this.#given.get(login.link) } : login;
  }

  /**
   * Makes the plan set a sentinel's password again if a server has refused it. That reconnects the sentinel, which does
   * not repeat a refused login by itself.
   */
  #forgetRefusedAuthPass(logins: readonly LinkedLogin[]): void {
    const managed = logins.filter(({ userDecides }) => !userDecides);
    for (const { link } of logins) {
      const given = this.#given.get(link);
      if (given !== undefined && managed.some(({ accepts }) => !accepts.includes(given))) this.#given.delete(link);
    }
  }

  #withHash(hash: string): string | undefined {
    return this.#all.find((one) => hashOf(one) === hash);
  }

  /** Takes the steps in parallel. Failed steps are planned again from the next facts. */
  async #do({ steps }: PasswordPlan<LinkedLogin>, masterName: string): Promise<void> {
    const results = await Promise.allSettled(
      steps.map(async (step) => {
        if (step.kind === "accept") await accept(step.login, step.passwords);
        else if (step.kind === "refuse") await refuse(step.login, step.passwords);
        else await this.#use(step.login, this.#withHash(step.password), masterName);
      }),
    );
    for (const [index, result] of results.entries()) {
      const step = steps[index];
      const where = { pod: step?.login.pod, part: step?.login.part, step: step?.kind };
      if (result.status === "fulfilled") this.#notifier.log(REASON.PasswordChanging, DONE[step?.kind ?? "accept"], where);
      else this.#notifier.logFailure(messageOf(result.reason), where);
    }
  }

  async #use(login: LinkedLogin, password: string | undefined, masterName: string): Promise<void> {
    if (password === undefined) return;
    await use(login, password, masterName);
    if (login.part === "sentinel") this.#given.set(login.link, hashOf(password));
  }
}

type Options = Pick<GroupOptions, "group" | "source">;

/**
 * Characters that a password must not contain. Redis and Sentinel write passwords into configuration files line by
 * line, and Valkey 9 refuses these characters.
 */
// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for
const CONTROL = /[\u0000-\u001f\u007f]/;

/** Returns a notice if a running group cannot change to the password `value`. Otherwise returns undefined. */
function unusable(value: string, options: Options): Notice | undefined {
  const { name, key } = placeOf(options);
  const stays = "The former password stays in use";
  const refused = (message: string): Notice => ({ reason: REASON.PasswordNotChanged, message });
  if (value === "")
    return refused(
      `Secret ${name} has no password under the key ${key}, or the password is too long. ${stays}, but new pods do not work. Store a password under this key`,
    );
  if (!CONTROL.test(value)) return undefined;
  return refused(
    `the password in Secret ${name}, key ${key}, contains a line break or another control character. ${stays}. ` +
      "Store the password without this character: use `kubectl create secret --from-literal`, or `printf %s` instead of `echo`",
  );
}

/** The notice that the old password could not be stored. A change begins only after it is stored (docs/design/passwords.md). */
const notKept = (why: string, options: Options): Notice => ({
  reason: REASON.PasswordNotChanged,
  message: `Secret ${placeOf(options).name} has a new password, but redis-ha could not store the former password. The former password stays in use, and redis-ha tries again every few seconds: ${why}`,
});

/**
 * Returns the notices about an unfinished password change. Either the user's own ACL rules block the change, or pods
 * must be restarted.
 */
function noticesOf(plan: PasswordPlan, options: Options): Notice[] {
  const { name, key } = placeOf(options);
  const { namespace } = options.group;
  if (plan.blockedBy.length > 0) {
    const read = ADVICE.hashPassword(namespace, { name, key }).text;
    const message =
      `Secret ${name} has a new password, but the ACL rules of ${podsOf(plan.blockedBy)} define the user default without the new password. ` +
      `The former password stays in use. Add #HASH to the rule of the user default, and run ACL LOAD or restart the pods. HASH is the output of: ${read}`;
    return [{ reason: REASON.PasswordNotChanged, message }];
  }
  // The next notice invites clients to use the new password. So wait until all servers accept and use that password.
  if (plan.waitingFor.length === 0 || plan.steps.length > 0) return [];
  const workloads = options.source.involved().filter(({ kind }) => kind !== "Service");
  const message =
    `the group accepts the new password in Secret ${name}. The former one stays valid until all pods that were started with it have been restarted. ` +
    ADVICE.endFormerPassword(workloads.map((one) => workloadNamed(namespace, one))).text;
  return [{ reason: REASON.PasswordChanging, message }];
}

/** Returns the message for a finished password change. The message is reported once. */
const changedTo = (options: Options): string =>
  `the group accepts only the password in Secret ${placeOf(options).name} from now on`;

const placeOf = ({ group, source }: Options): SecretPlace => passwordSecretOf(group, source.settings()) ?? { name: "", key: "" };

const podsOf = (logins: readonly Login[]): string => listed([...new Set(logins.map(({ pod }) => pod))].sort());

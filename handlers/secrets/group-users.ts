/**
 * Gives all servers and sentinels the ACL users that the group needs (docs/design/passwords.md), and removes these users when no pod
 * has `redis-ha.io/users: separate` any more. Does nothing for a group that never had this annotation.
 */

import { steadyNow } from "../../model/clock.ts";
import type { GroupFacts, PodFact } from "../../model/facts.ts";
import type { Plan } from "../../model/plan.ts";
import { REASON } from "../../model/reasons.ts";
import type { Users } from "../../model/users/separate-users.ts";
import { messageOf } from "../act/context.ts";
import { use } from "../act/logins.ts";
import { setUsers, type UsersStep } from "../act/set-users.ts";
import type { GroupNotifier } from "../group/notifier.ts";
import type { GroupOptions } from "../group/source.ts";
import { BackgroundTask } from "../model/background-task.ts";
import type { GroupLinks } from "../observe/group-links.ts";
import { usersOf } from "../policies/users/needed-users.ts";
import type { Link } from "../redis/link.ts";
import type { SystemSecret } from "./system-secret.ts";

/** The delay before a server's users are set again. It applies after a failure, and while the group is not `ok`. */
const AGAIN_MS = 5000;

const MESSAGE = {
  separate: "all pods have separate users now: applications can no longer change replication, users or modules, or stop a server",
  shared: "no pod has separate users any more: applications have all rights again",
} as const;

/** The last attempt to set the users of one server. `users` is undefined if the attempt failed. */
interface Done {
  readonly users: Users | undefined;
  readonly at: number;
}

interface Wanted {
  readonly users: Users;
  /** the group is `ok` */
  readonly settled: boolean;
  /** a plain Redis of the same workload runs beside the group */
  readonly outsiders: boolean;
}

export class GroupUsers {
  readonly #options: GroupOptions;
  readonly #notifier: GroupNotifier;
  readonly #secret: SystemSecret;
  #done = new WeakMap<Link, Done>();
  /** the last set of users that redis-ha gave to every server of the group */
  #last: Users | undefined;
  /** the pods, by UID, whose sentinel may have been refused by a server that did not have redis-ha's user yet */
  #mustLogInAgain = new Set<string>();
  readonly #task = new BackgroundTask();

  constructor(options: GroupOptions, notifier: GroupNotifier, secret: SystemSecret) {
    this.#options = options;
    this.#notifier = notifier;
    this.#secret = secret;
  }

  /**
   * Gives each connected server its users, after a new connection or a change of the group. Works in the background: a
   * hanging server must not delay a failover.
   * @param before the facts of the previous round
   * @param plan the plan of the previous round
   */
  carryOut(pods: readonly PodFact[], links: GroupLinks, before: GroupFacts | undefined, plan: Plan | undefined): void {
    const { source } = this.#options;
    if (!source.leading()) {
      this.#done = new WeakMap();
      this.#last = undefined;
      return;
    }
    // Include the deleted pods of the previous round, because their servers may still run for a while.
    const deleted = before?.members.map(({ pod }) => pod).filter(({ uid }) => !pods.some((pod) => pod.uid === uid)) ?? [];
    const all = [...pods, ...deleted].filter(({ ended }) => !ended);
    const outsiders = (before?.outsiders.length ?? 0) > 0;
    const users = usersOf({ pods: all, outsiders });
    if (users === "shared" && (this.#last ?? "shared") === "shared") return;
    this.#task.start(
      () => this.#giveAll(all, links, { users, settled: plan?.state === "ok", outsiders }),
      (error) => this.#notifier.logFailure("the users of the group could not be set", { err: messageOf(error) }),
    );
  }

  async #giveAll(pods: readonly PodFact[], links: GroupLinks, { users, settled, outsiders }: Wanted): Promise<void> {
    const separate = pods.filter(({ settings }) => settings.users !== undefined);
    const steps = pods.flatMap((pod) =>
      (["redis", "sentinel"] as const).map(async (part) => {
        const link = part === "redis" ? links.redisLink(pod.uid) : links.sentinelLink(pod.uid);
        if (link === undefined) return true;
        if (link.state !== "up") return false;
        const done = this.#done.get(link);
        if (!isDue(done, users, link, settled)) return done?.users === users;
        const passwords = this.#secret.logins.map(({ password }) => password);
        const startedSeparate = pod.settings.users !== undefined;
        const lackedUsers = !startedSeparate && (done?.users !== users || mayHaveRestarted(link, done));
        const isGiven = await this.#give(link, pod.name, { part, startedSeparate, users, passwords, setsMasterUser: !outsiders });
        if (isGiven && lackedUsers) this.#mustLogInAgain = new Set(separate.map(({ uid }) => uid));
        return isGiven;
      }),
    );
    const done = await Promise.all(steps);
    this.#finish(users, !done.includes(false));
    await this.#logInAgain(links);
  }

  /** A sentinel never repeats a refused login by itself, and would report that server as down for good. */
  async #logInAgain(links: GroupLinks): Promise<void> {
    const logins = [...this.#mustLogInAgain].map(async (uid) => {
      const link = links.sentinelLink(uid);
      if (link?.state !== "up" || links.own === undefined) return;
      await use({ link, part: "sentinel" }, links.own.password, links.masterName);
      this.#mustLogInAgain.delete(uid);
    });
    await Promise.all(logins);
  }

  async #give(link: Link, pod: string, step: UsersStep): Promise<boolean> {
    const { part, users } = step;
    const failure = await setUsers(link, step).catch(messageOf);
    const before = this.#done.get(link)?.users;
    this.#done.set(link, { users: failure === undefined ? users : undefined, at: steadyNow() });
    const where = { pod, part, users };
    if (failure !== undefined) this.#notifier.logFailure(failure, where);
    else if (before !== users) this.#notifier.log(REASON.UsersChanged, "the server has the users that the group needs", where);
    return failure === undefined;
  }

  #finish(users: Users, complete: boolean): void {
    if (!complete || users === this.#last) return;
    if (this.#last !== undefined && users !== "both") this.#notifier.report(REASON.UsersChanged, MESSAGE[users]);
    this.#last = users;
  }
}

/** The connection is newer than the last attempt, so the server may have restarted and lost its users. */
const mayHaveRestarted = (link: Link, done: Done): boolean => link.forMs <= steadyNow() - done.at;

function isDue(done: Done | undefined, users: Users, link: Link, settled: boolean): boolean {
  if (done === undefined) return true;
  const since = steadyNow() - done.at;
  if (mayHaveRestarted(link, done)) return true;
  if (done.users === undefined || !settled) return since > AGAIN_MS || (done.users !== undefined && done.users !== users);
  return done.users !== users;
}

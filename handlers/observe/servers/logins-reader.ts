/** Decides in which rounds of a password change the servers are asked for their passwords, and asks them. */
import { steadyNow } from "../../../model/clock.ts";
import type { MemberFact } from "../../../model/facts.ts";
import { RECOVERY } from "../../../model/timing.ts";
import type { PasswordMemory, ServerLogins } from "../../../model/users/passwords.ts";
import type { Link } from "../../redis/link.ts";
import type { GroupLinks } from "./group-links.ts";
import { readAllLogins } from "./logins.ts";

/**
 * The interval while a change only waits for containers to restart. A newly connected server is asked in each round until
 * it gives its login, but no longer than this, because one without a password or without ACL GETUSER never does.
 */
const LOOK_MS = 10_000;

const hasConnectedWithin = (link: Link | undefined, ms: number): boolean => link?.state === "up" && link.forMs <= ms;

export class LoginsReader {
  readonly #links: GroupLinks;
  #readAt = 0;
  #readFor = "";
  /** By link: the start of the last reading that its server has answered. */
  readonly #answeredAt = new WeakMap<Link, number>();

  constructor(links: GroupLinks) {
    this.#links = links;
  }

  /**
   * Returns undefined if no reading is due. Never rejects.
   * @param hashes those of the group's passwords
   */
  async read(
    members: readonly MemberFact[],
    hashes: readonly string[],
    last: PasswordMemory | undefined,
  ): Promise<ServerLogins | undefined> {
    const isNew = last === undefined || hashes.join() !== this.#readFor;
    const isTime = steadyNow() - this.#readAt >= LOOK_MS;
    if (!isNew && !last.hadSteps && !last.hasPostponed && !isTime && !this.#hasUnreadLogin(members)) return undefined;
    this.#readAt = steadyNow();
    this.#readFor = hashes.join();
    const servers = await readAllLogins(members, this.#links, hashes);
    for (const { uid, part } of servers?.logins ?? []) {
      const link = part === "redis" ? this.#links.redisLink(uid) : this.#links.sentinelLink(uid);
      if (link !== undefined) this.#answeredAt.set(link, this.#readAt);
    }
    return servers;
  }

  /** Whether a server has just started, and the sentinels may not be logged in to it yet. */
  arePending(members: readonly MemberFact[], last: PasswordMemory | undefined): boolean {
    const hasNewServer = members.some(({ pod }) => hasConnectedWithin(this.#links.redisLink(pod.uid), RECOVERY.loginsMs));
    return hasNewServer && (last?.hadSteps === true || this.#hasUnreadLogin(members));
  }

  /** A new server may refuse the sentinels until it is read. If it became the master meanwhile, they would replace it. */
  #hasUnreadLogin(members: readonly MemberFact[]): boolean {
    const links = members.flatMap(({ pod }) => [this.#links.redisLink(pod.uid), this.#links.sentinelLink(pod.uid)]);
    const sinceAnswerMs = (link: Link): number => steadyNow() - (this.#answeredAt.get(link) ?? 0);
    return links.some((link) => link !== undefined && hasConnectedWithin(link, Math.min(LOOK_MS, sinceAnswerMs(link))));
  }
}

/** What the leader has last given to each server of a group with separate users. The record ends with the server's link. */
import { steadyNow } from "../../../model/clock.ts";
import type { MemberFact } from "../../../model/facts.ts";
import type { GivenUsers, Users } from "../../../model/users/separate-users.ts";
import type { Link } from "../../redis/link.ts";
import type { GroupLinks } from "./group-links.ts";

/** `users` is undefined if the try failed. */
const lastTries = new WeakMap<Link, { readonly users: Users | undefined; readonly at: number }>();

/** The links to the sentinels that a server may have refused, because it did not have redis-ha's user yet. */
export const mustLogInAgain = new WeakSet<Link>();

export function noteGivenUsers(link: Link, users: Users | undefined): void {
  lastTries.set(link, { users, at: steadyNow() });
}

export function givenUsers(members: readonly MemberFact[], links: GroupLinks): GivenUsers[] {
  return members.flatMap(({ pod }) =>
    (["redis", "sentinel"] as const).flatMap((part): GivenUsers[] => {
      const link = pod.ended ? undefined : links.linkTo(pod.uid, part);
      if (link === undefined) return [];
      const last = lastTries.get(link);
      const lastTry = last && { ...last, isOlderThanLink: link.forMs <= steadyNow() - last.at };
      const startedSeparate = pod.settings.users !== undefined;
      const server = { pod: pod.name, uid: pod.uid, part, startedSeparate };
      return [{ ...server, isConnected: link.state === "up", lastTry, mustLogInAgain: mustLogInAgain.has(link) }];
    }),
  );
}

/** Reads the passwords that a Redis or a Sentinel accepts and uses. */

import type { MemberFact } from "../../../model/facts.ts";
import { lastAnswer } from "../../../model/members.ts";
import { short } from "../../../model/text/short.ts";
import { hashOf } from "../../../model/users/password-hash.ts";
import type { Login, ServerLogins } from "../../../model/users/passwords.ts";
import type { Link } from "../../redis/link.ts";
import { withParameters } from "../../redis/parameters.ts";
import { flatFields } from "../../redis/reply-fields.ts";
import type { GroupLinks } from "./group-links.ts";

const HASH_LENGTH = 64;

/** By the link to a sentinel: the hash of the auth-pass that this process has set. Sentinel does not reveal it. */
const authPasses = new WeakMap<Link, string>();

export function noteAuthPass(link: Link, hash: string): void {
  authPasses.set(link, hash);
}

/** Returns undefined if the group has no server. */
export async function readAllLogins(
  members: readonly MemberFact[],
  links: GroupLinks,
  groupHashes: readonly string[],
): Promise<ServerLogins | undefined> {
  const answers = (await Promise.all(members.map((member) => readLogins(member, links, groupHashes)))).flat();
  const answered = answers.filter((login) => login !== undefined);
  // A server that has started without a password gets none: with `masterauth` alone it could not follow an open master.
  const logins = answered.filter(({ startedWith }) => startedWith !== hashOf(""));
  // A sentinel does not repeat a refused login by itself. So if a server refuses its password, forget that it has been set:
  // the next plan then sets it again, which reconnects the sentinel.
  const managed = logins.filter(({ userDecides }) => !userDecides);
  for (const { uid, part, uses } of logins) {
    const link = part === "sentinel" ? links.sentinelLink(uid) : undefined;
    if (link !== undefined && uses !== undefined && managed.some(({ accepts }) => !accepts.includes(uses)))
      authPasses.delete(link);
  }
  return answers.length === 0 ? undefined : { logins, complete: answered.length === answers.length };
}

/**
 * The logins of a member's Redis and sentinel. An entry is undefined if that server does not answer or has not started
 * yet.
 * @param groupHashes the hashes of the group's passwords. All count as accepted if the ACL user `default` has `nopass`
 */
export async function readLogins(
  member: MemberFact,
  links: GroupLinks,
  groupHashes: readonly string[],
): Promise<(Login | undefined)[]> {
  const { pod } = member;
  if (pod.ended) return [];
  const report = lastAnswer(member)?.report;
  const userDecides = (report?.defaultUser ?? "requirepass") !== "requirepass";
  const where = { pod: pod.name, uid: pod.uid, hasOwnUser: pod.settings.users !== undefined };
  return await Promise.all([
    ...(pod.hasRedis ? [redisLogin(where, links.redisLink(pod.uid), groupHashes, userDecides)] : []),
    ...(pod.hasSentinel ? [sentinelLogin(where, links.sentinelLink(pod.uid), groupHashes)] : []),
  ]);
}

async function redisLogin(
  where: Pick<Login, "pod" | "uid" | "hasOwnUser">,
  link: Link | undefined,
  groupHashes: readonly string[],
  userDecides: boolean,
): Promise<Login | undefined> {
  if (link === undefined) return undefined;
  const [user, config] = await withParameters(link, [["ACL", "GETUSER", "default"]], ["masterauth", "requirepass", "aclfile"]);
  const accepts = acceptedBy(user, groupHashes);
  const fields = flatFields(config);
  const [started, uses] = [fields.get("requirepass"), fields.get("masterauth")];
  if (accepts === undefined || started === undefined || uses === undefined) return undefined;
  return {
    ...where,
    part: "redis",
    accepts: ofGroup(accepts.passwords, groupHashes),
    startedWith: hashOf(started),
    uses: hashOf(uses),
    userDecides: userDecides || accepts.open || (fields.get("aclfile") ?? "") !== "",
  };
}

async function sentinelLogin(
  where: Pick<Login, "pod" | "uid" | "hasOwnUser">,
  link: Link | undefined,
  groupHashes: readonly string[],
): Promise<Login | undefined> {
  if (link === undefined) return undefined;
  const user = await link.call(["ACL", "GETUSER", "default"]).catch(() => undefined);
  const accepts = acceptedBy(user, groupHashes);
  if (accepts === undefined) return undefined;
  // The sentinel was started with the first password of its user `default`. Unless `sentinel-pass` is set, it also logs
  // in to other sentinels with this password (sentinel.c, sentinelSendAuthIfNeeded).
  const [startedWith] = accepts.passwords;
  return {
    ...where,
    part: "sentinel",
    accepts: ofGroup(accepts.passwords, groupHashes),
    startedWith: startedWith && short(startedWith, HASH_LENGTH),
    uses: authPasses.get(link),
    userDecides: accepts.open,
  };
}

/** A hostile server can list any number of passwords, and the facts outlast the round. */
const ofGroup = (listed: readonly string[], groupHashes: readonly string[]): string[] =>
  groupHashes.filter((hash) => listed.includes(hash));

/** Parses the reply of ACL GETUSER, a flat list of names and values. Returns undefined for any other reply. */
function acceptedBy(reply: unknown, groupHashes: readonly string[]): { passwords: readonly string[]; open: boolean } | undefined {
  if (!Array.isArray(reply)) return undefined;
  const words = (name: string): string[] | undefined => {
    const value: unknown = reply[reply.indexOf(name) + 1];
    return reply.includes(name) && Array.isArray(value) ? value.filter((one) => typeof one === "string") : undefined;
  };
  const [flags, passwords] = [words("flags"), words("passwords")];
  if (flags === undefined || passwords === undefined) return undefined;
  const open = flags.includes("nopass");
  return { passwords: open ? groupHashes : passwords, open };
}

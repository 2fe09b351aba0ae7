/**
 * Reads and changes the passwords that a Redis or a Sentinel accepts and uses. The steps come from
 * policies/users/password.ts.
 */
import { createHash } from "node:crypto";
import type { MemberFact } from "../../model/facts.ts";
import { lastAnswer } from "../../model/members.ts";
import type { Login } from "../model/login.ts";
import type { GroupLinks } from "../observe/group-links.ts";
import { flatFields } from "../observe/replies.ts";
import type { Link } from "../redis/link.ts";
import { withParameters } from "../redis/parameters.ts";

/** A password in the form in which `ACL GETUSER` shows it. */
export const hashOf = (password: string): string => createHash("sha256").update(password).digest("hex");

export interface LinkedLogin extends Login {
  readonly link: Link;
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
): Promise<(LinkedLogin | undefined)[]> {
  const { pod } = member;
  if (pod.ended) return [];
  const report = lastAnswer(member)?.report;
  const userDecides = (report?.defaultUser ?? "requirepass") !== "requirepass";
  const where = { pod: pod.name, hasOwnUser: pod.settings.users !== undefined };
  return await Promise.all([
    ...(pod.hasRedis ? [redisLogin(where, links.redisLink(pod.uid), groupHashes, userDecides)] : []),
    ...(pod.hasSentinel ? [sentinelLogin(where, links.sentinelLink(pod.uid), groupHashes)] : []),
  ]);
}

async function redisLogin(
  where: Pick<Login, "pod" | "hasOwnUser">,
  link: Link | undefined,
  groupHashes: readonly string[],
  userDecides: boolean,
): Promise<LinkedLogin | undefined> {
  if (link === undefined) return undefined;
  const [user, config] = await withParameters(link, [["ACL", "GETUSER", "default"]], ["masterauth", "requirepass", "aclfile"]);
  const accepts = acceptedBy(user, groupHashes);
  const fields = flatFields(config);
  const [started, uses] = [fields.get("requirepass"), fields.get("masterauth")];
  if (accepts === undefined || started === undefined || uses === undefined) return undefined;
  return {
    ...where,
    part: "redis",
    link,
    accepts: accepts.passwords,
    startedWith: hashOf(started),
    uses: hashOf(uses),
    userDecides: userDecides || accepts.open || (fields.get("aclfile") ?? "") !== "",
  };
}

/**
 * Reads the passwords of a sentinel. `uses` is undefined, because a sentinel does not report its password for Redis.
 */
async function sentinelLogin(
  where: Pick<Login, "pod" | "hasOwnUser">,
  link: Link | undefined,
  groupHashes: readonly string[],
): Promise<LinkedLogin | undefined> {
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
    link,
    accepts: accepts.passwords,
    startedWith,
    uses: undefined,
    userDecides: accepts.open,
  };
}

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

/**
 * Makes the user `default` accept more passwords. They are sent as hashes, so no password goes over the network and any
 * character is possible.
 */
export const accept = async ({ link }: LinkedLogin, hashes: readonly string[]): Promise<unknown> =>
  await link.call(["ACL", "SETUSER", "default", ...hashes.map((hash) => `#${hash}`)]);

/** Makes the user `default` refuse these passwords. Existing connections stay. */
export const refuse = async ({ link }: LinkedLogin, hashes: readonly string[]): Promise<unknown> =>
  await link.call(["ACL", "SETUSER", "default", ...hashes.map((hash) => `!${hash}`)]);

/**
 * Sets the password with which a server logs in to other servers. A Redis keeps its connections. A sentinel reconnects.
 */
export async function use(
  { link, part }: Pick<LinkedLogin, "link" | "part">,
  password: string,
  masterName: string,
): Promise<void> {
  if (part === "redis") {
    await link.call(["CONFIG", "SET", "masterauth", password]);
    return;
  }
  // This command also makes the sentinel reconnect to all peers. The reconnect is needed, because a sentinel never
  // retries a refused login on the same connection.
  await link.call(["SENTINEL", "CONFIG", "SET", "sentinel-pass", password]);
  // Ignore "No such master": a sentinel that watches no master yet gets the password later, with SENTINEL MONITOR.
  await link.call(["SENTINEL", "SET", masterName, "auth-pass", password]).catch((error: unknown) => {
    if (!(error instanceof Error && /No such master/i.test(error.message))) throw error;
  });
}

/** Gives all servers and sentinels the password that a client has set on one (decide/users/run-time-password.ts). */
import type { PodFact } from "../../model/facts.ts";
import { messageOf } from "../../model/text/error.ts";
import type { SetPassword } from "../decide/rules/run-time-password.ts";
import { ALL_USERS } from "../observe/servers/users-reader.ts";
import type { Link } from "../redis/link.ts";
import { withParameters } from "../redis/parameters.ts";
import { flatFields } from "../redis/reply-fields.ts";
import { type ActContext, type ActResult, DONE, refused } from "./context.ts";
import { closeConnections, use } from "./passwords.ts";

export async function spreadPassword(context: ActContext): Promise<ActResult> {
  const { links, facts } = context;
  const { set } = links.runTimePassword;
  if (set === undefined) return await spreadFurther(context);
  const pods = facts.members.map(({ pod }) => pod).filter(({ ended }) => !ended);
  const sentinels = (some: readonly PodFact[]): Link[] => some.flatMap(({ uid }) => ifUp(links.sentinelLink(uid)) ?? []);
  const changes = await Promise.allSettled([
    ...pods.map((pod) => toRedis(context, pod, set)),
    ...sentinels(pods).map((link) => acceptOnly(link, set.hashes)),
  ]);
  // Sentinel repeats no refused login. `use` makes it reconnect, so it comes after each change of another server.
  const hasChanged = changes.some((result) => result.status === "rejected" || result.value);
  const { text } = set;
  const asDefault = sentinels(pods.filter(({ settings }) => settings.users === undefined));
  const mustUse = text !== undefined && (hasChanged || set.isSpread === undefined);
  const logins = mustUse ? await Promise.allSettled(asDefault.map((link) => use(link, "sentinel", text, links.masterName))) : [];
  links.runTimePassword.noteSpread(set, !hasChanged);
  const failure = [...changes, ...logins].find((result) => result.status === "rejected");
  return failure === undefined ? DONE : refused(`a server has not got the new password: ${messageOf(failure.reason)}`);
}

async function spreadFurther({ links, facts }: ActContext): Promise<ActResult> {
  const send = async ({ uid }: PodFact): Promise<unknown[]> => {
    const [link, rules] = [ifUp(links.redisLink(uid)), links.runTimePassword.rulesFor(uid)];
    if (link === undefined || rules.length === 0) return [];
    // One command for each, because a server refuses to remove a password that it has just lost.
    const replies = await link.all([...rules.map((rule) => ["ACL", "SETUSER", "default", rule]), ALL_USERS]);
    const list = replies.at(-1);
    if (Array.isArray(list)) links.runTimePassword.noteRule(uid, list);
    return replies;
  };
  const failure = (await Promise.all(facts.members.map(({ pod }) => send(pod)))).flat().find((reply) => reply instanceof Error);
  return failure === undefined ? DONE : refused(`a server has not got a further password of default: ${messageOf(failure)}`);
}

const ifUp = (link: Link | undefined): Link | undefined => (link?.state === "up" ? link : undefined);

/** Lets the user `default` accept just these passwords. Returns whether that was a change. */
async function acceptOnly(link: Link, hashes: readonly string[]): Promise<boolean> {
  const user = await link.call(["ACL", "GETUSER", "default"]);
  const list = (name: string): string => (Array.isArray(user) ? String(user[user.indexOf(name) + 1]) : "");
  if (
    hashes.length === 0
      ? list("flags").includes("nopass")
      : list("passwords").split(",").sort().join() === hashes.toSorted().join()
  )
    return false;
  await link.call([
    "ACL",
    "SETUSER",
    "default",
    "resetpass",
    ...(hashes.length === 0 ? ["nopass"] : hashes.map((hash) => `#${hash}`)),
  ]);
  return true;
}

/** Returns whether it has changed who can log in. */
async function toRedis({ links, facts }: ActContext, pod: PodFact, { hashes, text }: SetPassword): Promise<boolean> {
  const [link, known] = [ifUp(links.redisLink(pod.uid)), links.runTimePassword.processes.get(pod.uid)];
  if (link === undefined || known === undefined) return false;
  const [config] = await withParameters(link, [], ["masterauth", "requirepass"]);
  if (config instanceof Error) throw config;
  // A client has just set a newer password here, or the server has restarted. The next round reads that.
  if (flatFields(config).get("requirepass") !== known.setting) return true;
  // With separate users, the replicas have a password of their own.
  if (text !== undefined && pod.settings.users === undefined && flatFields(config).get("masterauth") !== text)
    await use(link, "redis", text, links.masterName);
  const isOtherSetting = text !== undefined && known.setting !== text;
  if (isOtherSetting) await link.call(["CONFIG", "SET", "requirepass", text]);
  // The setting may have had this value already, beside a rule that lets everybody in.
  const hasChanged = (await acceptOnly(link, hashes)) || isOtherSetting;
  links.runTimePassword.noteSent(known, { hashes, text });
  if (hasChanged && known.isLate) await closeConnections(link, facts);
  return hasChanged;
}

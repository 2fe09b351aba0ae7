/** Changes the passwords that a Redis or a Sentinel accepts and uses. The steps come from decide/users/password.ts. */
import type { GroupFacts } from "../../model/facts.ts";
import { REASON } from "../../model/reasons.ts";
import { messageOf } from "../../model/text/error.ts";
import type { ChangePasswordAction, Login, PasswordStep, SettlePasswordsAction } from "../../model/users/passwords.ts";
import { noteAuthPass } from "../observe/servers/logins.ts";
import { addressIn } from "../observe/servers/logins-log.ts";
import type { Link } from "../redis/link.ts";
import { type ActContext, type ActResult, DONE, failed, refused } from "./context.ts";
import { DISCONNECT } from "./demote.ts";

const MAX_REPLICAS = 100;

/** The log message of each step. */
const LOGGED: Readonly<Record<PasswordStep["kind"], string>> = {
  accept: "the server accepts an additional password of the group",
  use: "the server logs in to the other servers with the password that all of them accept",
  refuse: "the server no longer accepts a former password of the group, and has closed the connections of the user default",
};

export async function changePassword(context: ActContext, { step }: ChangePasswordAction): Promise<ActResult> {
  const { links, passwords } = context;
  const { pod, uid, part } = step.login;
  const link = links.linkTo(uid, part);
  if (link === undefined) return refused(`redis-ha is not connected to ${pod}`);
  if (step.kind === "refuse" && step.passwords.some((hash) => passwords.isWanted(hash)))
    return refused("the Secret has got its former password back");
  try {
    if (step.kind === "use") {
      const password = passwords.withHash(step.password);
      if (password === undefined) return refused("the group's passwords have changed");
      await use(link, part, password, links.masterName);
      if (part === "sentinel") noteAuthPass(link, step.password);
    } else {
      // With hashes, no password goes over the network, and any character is possible.
      const sign = step.kind === "accept" ? "#" : "!";
      const change = link.call(["ACL", "SETUSER", "default", ...step.passwords.map((hash) => `${sign}${hash}`)]);
      // Both are sent at once: after the change, no later round could tell that the connections are still to be closed.
      await Promise.all([change, step.kind === "refuse" && closeConnections(link, context.facts)]);
    }
  } catch (error) {
    return failed(`the step ${step.kind} of the password's change, at the ${part} of ${pod}: ${messageOf(error)}`);
  }
  context.log(REASON.PasswordChanging, LOGGED[step.kind], { pod, part, step: step.kind });
  return DONE;
}

/** A server does not note with which password a client has logged in, so all of `default` go, except the group's replicas. */
export async function closeConnections(link: Link, { members }: GroupFacts): Promise<void> {
  const kills = DISCONNECT.map((command) => [...command, "USER", "default"]);
  const [replicas] = await link.all([["CLIENT", "LIST", "TYPE", "replica"], ...kills]);
  const own = ["127.0.0.1", "::1", ...members.flatMap(({ pod }) => pod.ip ?? [])];
  const lines = typeof replicas === "string" ? replicas.split("\n", MAX_REPLICAS) : [];
  const foreign = lines.filter((line) => line.includes(" user=default") && !own.includes(addressIn(line) ?? ""));
  await link.all(foreign.map((line) => ["CLIENT", "KILL", "ID", String(Number.parseInt(line.slice("id=".length), 10))]));
}

export function settlePasswords({ passwords, links }: ActContext, { inUse, over }: SettlePasswordsAction): Promise<ActResult> {
  passwords.settle(inUse, over);
  links.usePasswords(passwords.inUse, passwords.others);
  return Promise.resolve(DONE);
}

/** Sets the password with which a server logs in to other servers. A Redis keeps its connections. A sentinel reconnects. */
export async function use(link: Link, part: Login["part"], password: string, masterName: string): Promise<void> {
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

/** Closes connections to a replica (decide/routing/stray-clients.ts). */
import type { MemberFact } from "../../model/facts.ts";
import type { DisconnectAction } from "../../model/plan.ts";
import { REASON } from "../../model/reasons.ts";
import { connectionsAfter } from "../observe/servers/client-list.ts";
import type { Link } from "../redis/link.ts";
import { type ActContext, type ActResult, DONE, redisLink, refused } from "./context.ts";
import { killClients } from "./cut.ts";

/** With more connections, the reply to CLIENT LIST could exceed REPLY_LIMITS.bytes, and the server would count as invalid. */
const MAX_LISTED = 1000;
/** These run other commands, so they write or not. */
const SCRIPTS: readonly string[] = ["eval", "evalsha", "fcall", "exec"];

export async function disconnect(context: ActContext, action: DisconnectAction): Promise<ActResult> {
  const { name } = action.member.pod;
  const link = redisLink(context, action.member);
  if (link === undefined) return refused(`redis-ha is not connected to ${name}`);
  const isAll = action.kind === "disconnect-all";
  const closed = await (isAll ? killClients(link) : closeWriters(link, action.member, action.withScripts));
  if (closed instanceof Error) return refused(`the writers at the replica ${name} were not disconnected: ${closed.message}`);
  const why = isAll ? "a name of the master has led there" : "it has refused writes";
  // A client comes back until its DNS cache expires, so only the first time makes an Event.
  const tell = action.isFirst ? context.say : context.log;
  if (closed > 0) tell(REASON.ConnectionsCut, `${closed} connections to the replica ${name} were cut, because ${why}`);
  return DONE;
}

/** Returns the number of closed connections. */
async function closeWriters(link: Link, { redis }: MemberFact, withScripts: boolean): Promise<number | Error> {
  if (redis?.state === "up" && (redis.usage?.clients ?? 0) > MAX_LISTED)
    return new Error(`it has over ${MAX_LISTED} connections`);
  const [list, writes] = await link.all([
    ["CLIENT", "LIST", "TYPE", "normal"],
    ["ACL", "CAT", "write"],
  ]);
  if (list instanceof Error) return list;
  const commands = [...(Array.isArray(writes) ? writes : []), ...(withScripts ? SCRIPTS : [])];
  const writers = connectionsAfter(commands, list, 2 * MAX_LISTED);
  if (writers.length === 0) return 0;
  const answers = await link.all(writers.map((id) => ["CLIENT", "KILL", "ID", id]));
  // 0: the client had left. A busy server that has not answered in time still closes the connection.
  return answers.filter((answer) => answer !== 0).length;
}

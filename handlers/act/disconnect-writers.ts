/** Closes the connections that write to a replica (policies/routing/stray-writers.ts). */
import type { DisconnectWritersAction } from "../../model/plan.ts";
import { REASON } from "../../model/reasons.ts";
import { NAMES } from "../../model/timing.ts";
import { type Connection, connectionsOf, writersAmong } from "../observe/client-list.ts";
import { COMMAND_COUNTS } from "../observe/command-counts.ts";
import type { Link } from "../redis/link.ts";
import { type ActContext, type ActResult, DONE, redisLink, refused } from "./context.ts";
import { killClients } from "./cut.ts";

/** With more connections, the reply to CLIENT LIST could exceed REPLY_LIMITS.bytes, and the server would count as invalid. */
const MAX_LISTED = 1000;

export async function disconnectWriters(context: ActContext, action: DisconnectWritersAction): Promise<ActResult> {
  const { name } = action.member.pod;
  const link = redisLink(context, action.member);
  if (link === undefined) return refused(`redis-ha is not connected to ${name}`);
  const closed = await (action.clients > MAX_LISTED ? closeAll(link, action) : closeWriters(link, action));
  if (closed instanceof Error)
    return refused(`the clients that write to the replica ${name} were not disconnected: ${closed.message}`);
  if (closed === 0) return DONE;
  // A client comes back until its cache of DNS expires, so only the first time makes an Event.
  const tell = action.isFirst ? context.say : context.log;
  tell(REASON.ConnectionsCut, `${closed} connections to the replica ${name} were cut, because it has refused writes`);
  return DONE;
}

/** Returns the number of closed connections. */
async function closeWriters(link: Link, { staleAgeMs }: DisconnectWritersAction): Promise<number | Error> {
  const [list, statistics, writeCommands] = await link.all([
    ["CLIENT", "LIST", "TYPE", "normal"],
    COMMAND_COUNTS,
    ["ACL", "CAT", "write"],
  ]);
  if (list instanceof Error) return list;
  const connections = connectionsOf(list, 2 * MAX_LISTED);
  const writers = writersAmong(connections, statistics, writeCommands);
  const isStale = ({ ageMs, idleMs }: Connection): boolean =>
    staleAgeMs !== undefined && ageMs >= staleAgeMs && idleMs <= NAMES.disconnectLastingMs;
  const chosen = writers.length > 0 ? writers : connections.filter(isStale);
  if (chosen.length === 0) return 0;
  const answers = await link.all(chosen.map(({ id }) => ["CLIENT", "KILL", "ID", id]));
  // 0: the client had left. A busy server that has not answered in time still closes the connection.
  return answers.filter((answer) => answer !== 0).length;
}

/** Without a list no reader can be spared, so this happens only at a former master, while any connection can be stale. */
async function closeAll(link: Link, { staleAgeMs }: DisconnectWritersAction): Promise<number | Error> {
  return staleAgeMs === 0 ? await killClients(link) : new Error(`it has more than ${MAX_LISTED} connections`);
}

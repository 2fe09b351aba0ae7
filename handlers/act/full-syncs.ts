/** Actions on the server that sends a full copy. */

import { REASON } from "../../model/reasons.ts";
import type { BreakCopyAction, TuneCopiesAction } from "../../model/servers/full-sync-actions.ts";
import { messageOf } from "../../model/text/error.ts";
import { type ActContext, type ActResult, DONE, failed, NOT_LEADING, refused } from "./context.ts";

export async function tuneCopies(context: ActContext, { server, settings, message }: TuneCopiesAction): Promise<ActResult> {
  const link = context.links.anyLinkAt(server.address);
  if (link === undefined) return refused(`redis-ha is not connected to ${server.name}`);
  const replies = await link.all(Object.entries(settings).map((setting) => ["CONFIG", "SET", ...setting]));
  context.links.readSettingsAgain(server.uid);
  const error = replies.find((reply) => reply instanceof Error);
  if (error !== undefined) return failed(`${server.name}: ${messageOf(error)}`);
  if (message === undefined) context.log(REASON.ReplicaConfigured, "parameters set", { pod: server.name, ...settings });
  else context.say(REASON.BufferResized, message);
  return DONE;
}

/** A replica has two connections at most. The limit protects against a hostile server. */
const MAX_CONNECTIONS = 64;

/** The IDs of the connections that these replicas have in a reply to CLIENT LIST. */
export function connectionsOf(ips: readonly string[], list: string, serverIp: string): string[] {
  // `redis-cli --rdb` asks with SYNC. It may run in one of these pods, and is never ours.
  const connections = list.split("\n", MAX_CONNECTIONS).flatMap((line) => {
    const [, id, ip = ""] = /^id=(\d{1,20}) addr=\[?(?:::ffff:)?([^\]\s]{1,64})\]?:\d+ /.exec(line) ?? [];
    return id === undefined || line.includes(" cmd=sync ") ? [] : [{ id, ip }];
  });
  const direct = connections.filter(({ ip }) => ips.includes(ip));
  // Behind a sidecar, all connections come from the server's own pod. Replicas that have the data get a partial resync.
  const proxied = connections.filter(({ ip }) => ip === serverIp || /^(127\.|::\d$)/.test(ip));
  return (direct.length > 0 ? direct : proxied).map(({ id }) => id);
}

/** Acts on the sender, because a replica that loads its copy from the socket refuses REPLICAOF. */
export async function breakCopy(context: ActContext, { server, ips, message }: BreakCopyAction): Promise<ActResult> {
  const link = context.links.anyLinkAt(server.address);
  if (link === undefined) return refused(`redis-ha is not connected to ${server.name}`);
  if (!context.leading()) return refused(NOT_LEADING);
  const [list] = await link.all([["CLIENT", "LIST", "TYPE", "replica"]]);
  const ids = connectionsOf(ips, typeof list === "string" ? list : "", server.address.ip);
  const kills = ids.map((id) => ["CLIENT", "KILL", "ID", id]);
  if (kills.length === 0) return refused(`the full sync from ${server.name} has ended already`);
  const error = (await link.all(kills)).find((reply) => reply instanceof Error);
  if (error !== undefined) return failed(`the full sync from ${server.name} could not be aborted: ${messageOf(error)}`);
  context.say(REASON.CopyBrokenOff, message);
  return DONE;
}

/** Simple actions on one Redis: follow the master and set parameters. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Address } from "../../model/facts.ts";
import { PLACEHOLDER } from "../../model/names.ts";
import type { AttachAction, ConfigureRedisAction, DemoteUnusedAction, ResumeAction } from "../../model/plan.ts";
import { REASON } from "../../model/reasons.ts";
import { messageOf } from "../../model/text/error.ts";
import { isMasterRole } from "../observe/servers/replies.ts";
import type { Link } from "../redis/link.ts";
import { type ActContext, type ActResult, DONE, failed, NOT_LEADING, redisLink, refused, type Server } from "./context.ts";
import { replaceLoop } from "./newest-loop.ts";
import { replicationOf } from "./replication-info.ts";

const FOLLOW_PLACEHOLDER = ["REPLICAOF", PLACEHOLDER.host, String(PLACEHOLDER.port)];

/** Sends the commands in one pipeline. */
export async function send(
  context: ActContext,
  member: AttachAction["member"],
  ...commands: (readonly string[])[]
): Promise<ActResult> {
  const link = redisLink(context, member);
  if (link === undefined) return refused(`redis-ha is not connected to ${member.pod.name}`);
  const error = (await link.all(commands)).find((answer) => answer instanceof Error);
  return error === undefined ? DONE : failed(`${member.pod.name}: ${messageOf(error)}`);
}

/** Makes a replica follow the master, or connect to the master again. */
export async function attach(context: ActContext, { member, master, reconnect }: AttachAction): Promise<ActResult> {
  // To force a reconnect, first point the replica to a dummy address (PLACEHOLDER). Redis ignores a REPLICAOF for its
  // current master, and CLIENT KILL cannot close a link that is still connecting.
  const first = reconnect ? [FOLLOW_PLACEHOLDER] : [];
  const result = await send(context, member, ...first, ["REPLICAOF", master.ip, String(master.port)]);
  if (result.outcome === "done")
    context.say(REASON.ReplicaAttached, `${member.pod.name} ${reconnect ? "connects again to" : "follows"} master ${master.ip}`);
  return result;
}

/**
 * Demotes a master that no sentinel watches, for example after an interrupted adoption. Like a newly started server, it
 * then follows a dummy address (PLACEHOLDER) until it gets a real master.
 */
export async function demoteUnused(context: ActContext, { member }: DemoteUnusedAction): Promise<ActResult> {
  const result = await send(context, member, FOLLOW_PLACEHOLDER);
  if (result.outcome === "done")
    context.say(REASON.Adopting, `${member.pod.name} refuses writes until a user has chosen the data to keep`);
  return result;
}

export async function resume(context: ActContext, { member }: ResumeAction): Promise<ActResult> {
  if (!context.leading()) return refused(NOT_LEADING);
  const result = await send(context, member, ["REPLICAOF", "NO", "ONE"]);
  if (result.outcome === "done")
    context.say(
      REASON.MasterResumed,
      `${member.pod.name} is the master again: most sentinels reach it, and have not replaced it`,
    );
  return result;
}

export async function configureRedis(context: ActContext, action: ConfigureRedisAction): Promise<ActResult> {
  // Before Redis 7, CONFIG SET takes only one parameter.
  const commands = Object.entries(action.parameters).map((parameter) => ["CONFIG", "SET", ...parameter]);
  const result = await send(context, action.member, ...commands);
  if (result.outcome === "done")
    context.log(REASON.ReplicaConfigured, "parameters set", { pod: action.member.pod.name, ...action.parameters });
  return result;
}

/** Asks a server whether it is a master. Returns false if the server does not answer. */
export async function isMaster(link: Link | undefined): Promise<boolean> {
  return isMasterRole(await link?.call(["ROLE"]).catch(() => undefined));
}

/**
 * Returns the server's replication ID (master_replid) for the master record. Each promotion creates a new ID. Returns
 * "" if the server does not answer.
 */
export async function replicationIdOf({ link }: Server): Promise<string> {
  return (await replicationOf(link))?.get("master_replid") ?? "";
}

/** The timeout and the polling interval of `untilAttached`. */
const ATTACHED_MS = 10_000;
const ATTACHED_POLL_MS = 50;

/**
 * Waits until all reachable replicas are connected to `master`, so that the timeline can record this step. Returns
 * false on a timeout, if no replica answers, or if the master has changed again.
 */
export async function untilAttached(context: ActContext, replicas: readonly Server[], master: Address): Promise<boolean> {
  const goesOn = replaceLoop(context.links, "attached");
  const deadline = performance.now() + ATTACHED_MS;
  for (;;) {
    const following = await Promise.all(replicas.map((replica) => follows(replica, master)));
    if (!following.includes(false)) return following.includes(true);
    if (performance.now() > deadline || !goesOn()) return false;
    await sleep(ATTACHED_POLL_MS);
  }
}

/** Whether a replica's link to `master` is up. undefined: the replica does not answer. */
async function follows({ link }: Server, master: Address): Promise<boolean | undefined> {
  const fields = await replicationOf(link);
  if (fields === undefined) return undefined;
  return fields.get("master_host") === master.ip && fields.get("master_link_status") === "up";
}

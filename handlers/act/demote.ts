/** Makes a master a replica, and confirms that with ROLE (docs/design/switchover.md). Used by hand-over, adoption, release and fence. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Address } from "../../model/facts.ts";
import { messageOf } from "../../model/text/error.ts";
import { TRANSFER } from "../../model/timing.ts";
import type { Link } from "../redis/link.ts";
import { type ActContext, NOT_LEADING } from "./context.ts";

/** Returns the command that pauses writes for `ms` milliseconds. */
export const pauseFor = (ms: number): readonly string[] => ["CLIENT", "PAUSE", String(ms), "WRITE"];

export const DISCONNECT_SUBSCRIBERS: readonly string[] = ["CLIENT", "KILL", "TYPE", "pubsub"];

/** The commands that close the connections of clients and subscribers, except the sender's. Replication continues. */
export const DISCONNECT: readonly (readonly string[])[] = [
  ["CLIENT", "KILL", "TYPE", "normal", "SKIPME", "yes"],
  DISCONNECT_SUBSCRIBERS,
];

const TRY_AGAIN_MS = 50;

/**
 * The result of a demotion. The field `end` has one of these values:
 * - "replica": the server is now a replica.
 * - "ended": nothing listens at the server's address any more.
 * - "master": the server is still a master.
 * - "silent": ROLE got no answer or failed, so the role is unknown. REPLICAOF may have run, or may still run.
 */
export type Demotion = Demoted | { readonly end: "master" | "silent"; readonly why: string };
interface Demoted {
  readonly end: "replica" | "ended";
}

/** Whether the server takes no writes now, so that the pause may be lifted. */
export const isDemoted = (demotion: Demotion): demotion is Demoted => demotion.end === "replica" || demotion.end === "ended";

/**
 * Sends REPLICAOF, and retries for up to `withinMs` until ROLE confirms the change or the server has exited. Writes
 * stay paused. Stops early if this handlers pod loses the Lease, because the new leader may want that server as master.
 * @param clients "disconnect" closes the connections in the same write as REPLICAOF, so that no client is left to get an
 *   error reply
 */
export async function demote(
  context: ActContext,
  link: Link,
  master: Address,
  withinMs: number,
  clients: "disconnect" | "keep clients" = "keep clients",
): Promise<Demotion> {
  const deadline = performance.now() + withinMs;
  let last: Demotion = { end: "silent", why: "not asked" };
  for (let attempt = 0; ; attempt += 1) {
    last = await tryOnce(link, master, attempt > 0, clients === "disconnect" ? DISCONNECT : []);
    if (isDemoted(last) || performance.now() > deadline) return last;
    await sleep(TRY_AGAIN_MS);
    if (!context.leading()) return { end: last.end === "master" ? "master" : "silent", why: NOT_LEADING };
  }
}

async function tryOnce(
  link: Link,
  { ip, port }: Address,
  again: boolean,
  first: readonly (readonly string[])[],
): Promise<Demotion> {
  // Do not resend while the server is unresponsive. TCP still delivers the earlier command if the connection is open.
  if (again && link.state !== "up") return link.state === "refused" ? { end: "ended" } : { end: "silent", why: "no answer" };
  // A server answers the commands of one connection in order, so ROLE shows the role after REPLICAOF.
  const commands = [...(again ? [pauseFor(TRANSFER.pauseMs)] : []), ...first, ["REPLICAOF", ip, String(port)], ["ROLE"]];
  const [reply, role] = (await link.all(commands, TRANSFER.answerMs)).slice(-2);
  if (Array.isArray(role)) {
    if (String(role[0]) !== "master") return { end: "replica" };
    return { end: "master", why: reply instanceof Error ? messageOf(reply) : "it still reports the role of a master" };
  }
  if (link.state === "refused") return { end: "ended" };
  return { end: "silent", why: role instanceof Error ? messageOf(role) : "no answer" };
}

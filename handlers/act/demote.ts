/** Makes a master a replica, and confirms that with ROLE (ADR 0068). Used by hand-over, adoption, release and fence. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Address } from "../../model/facts.ts";
import { TRANSFER } from "../../model/timing.ts";
import type { Link } from "../observe/link.ts";
import { type ActContext, messageOf, NOT_LEADING } from "./context.ts";

/** Returns the command that pauses writes for `ms` milliseconds. */
export const pauseFor = (ms: number): readonly string[] => ["CLIENT", "PAUSE", String(ms), "WRITE"];

/** The command that pauses writes for long enough to demote the server. */
export const PAUSE: readonly string[] = pauseFor(TRANSFER.pauseMs);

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
 */
export async function demote(context: ActContext, link: Link, master: Address, withinMs: number): Promise<Demotion> {
  const deadline = performance.now() + withinMs;
  let last: Demotion = { end: "silent", why: "not asked" };
  for (let attempt = 0; ; attempt += 1) {
    last = await tryOnce(link, master, attempt > 0);
    if (isDemoted(last) || performance.now() > deadline) return last;
    await sleep(TRY_AGAIN_MS);
    if (!context.leading()) return { end: last.end === "master" ? "master" : "silent", why: NOT_LEADING };
  }
}

async function tryOnce(link: Link, { ip, port }: Address, again: boolean): Promise<Demotion> {
  // Do not resend while the server is unresponsive. TCP still delivers the earlier command if the connection is open.
  if (again && link.state !== "up") return link.state === "refused" ? { end: "ended" } : { end: "silent", why: "no answer" };
  // A server answers the commands of one connection in order, so ROLE shows the role after REPLICAOF.
  const paused = again ? link.call(PAUSE, TRANSFER.answerMs) : undefined;
  const replicaOf = link.call(["REPLICAOF", ip, String(port)], TRANSFER.answerMs);
  const roleReply = link.call(["ROLE"], TRANSFER.answerMs);
  const [command, role] = await Promise.allSettled([replicaOf, roleReply, paused]);
  if (role.status === "fulfilled" && Array.isArray(role.value)) {
    if (String(role.value[0]) !== "master") return { end: "replica" };
    return {
      end: "master",
      why: command.status === "rejected" ? messageOf(command.reason) : "it still reports the role of a master",
    };
  }
  if (link.state === "refused") return { end: "ended" };
  return { end: "silent", why: role.status === "rejected" ? messageOf(role.reason) : "no answer" };
}

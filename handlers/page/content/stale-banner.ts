/**
 * Decides whether the page is up to date, from the state of the connection and from when a group was last read. In this
 * file, "replica" means the pod of redis-ha that serves the page. Pure.
 */
import type { GroupRow, ServingPod } from "../wire.ts";
import { TICK_MS } from "../wire.ts";
import { absolute } from "./format.ts";

/** The state of the event stream in the browser. Times are in ms by the browser's clock. */
export interface Connection {
  /** "paused": another tab has taken its slot (browser/tab-slot.ts) */
  readonly state: "connecting" | "open" | "full" | "paused";
  /** time of the last message; undefined: none yet */
  readonly heardAt: number | undefined;
}

/**
 * The connection counts as lost after this many ms without a message, even if the browser reports it as open. The
 * replica sends a message at least every TICK_MS.
 */
export const SILENT_MS = 3 * TICK_MS;

export interface Banner {
  readonly tone: "warn" | "bad";
  readonly text: string;
}

export const isLive = ({ state, heardAt }: Connection, now: number): boolean =>
  state === "open" && heardAt !== undefined && now - heardAt < SILENT_MS;

export const hasOtherLeader = (replica: ServingPod | undefined): boolean =>
  replica?.leads === false && replica.leader !== undefined && replica.leader !== replica.pod;

/**
 * The warning at the top of the page; undefined if the page is up to date. The text contains no relative time such as
 * "5 s ago", because screen readers would announce every update.
 */
export function bannerOf(connection: Connection, replica: ServingPod | undefined, now: number): Banner | undefined {
  const { heardAt } = connection;
  if (connection.state === "full") {
    return { tone: "warn", text: "Too many browsers are connected to this pod of redis-ha. Trying again." };
  }
  if (connection.state === "paused")
    return { tone: "warn", text: "This page is paused, because other tabs use the browser's connections. Click it to go on." };
  if (heardAt === undefined) {
    return connection.state === "open" ? undefined : { tone: "warn", text: "Connecting to redis-ha…" };
  }
  if (!isLive(connection, now)) {
    return {
      tone: "bad",
      text: `No answer from redis-ha since ${absolute(heardAt)}. The page shows the state of that time. Trying again.`,
    };
  }
  if (replica !== undefined && !replica.handlers) {
    return { tone: "warn", text: `${replica.pod} runs no handlers, or they are still starting, so it shows no groups.` };
  }
  if (hasOtherLeader(replica))
    return {
      tone: "warn",
      text: `Events are missing here, because ${replica?.leader} leads. redis-ha dashboard follows the leader.`,
    };
  return undefined;
}

/** The warning for a group that the replica has not read recently, although the replica still answers. */
export function staleBanner({ staleSince }: GroupRow): Banner | undefined {
  if (staleSince === undefined) return undefined;
  return {
    tone: "bad",
    text: `This pod of redis-ha has not read the group since ${absolute(staleSince)}. The page shows the state of that time.`,
  };
}

/** Describes which replica serves the page, and whether that replica is the leader. */
export function replicaText({ pod, leads, leader, version }: ServingPod): { short: string; long: string } {
  if (leads)
    return { short: "leads", long: `${pod} answers, version ${version}. It leads: only the leader changes Redis and Sentinel.` };
  const other = leader === undefined || leader === pod ? "the leader is not known" : `${leader} does`;
  return {
    short: "does not lead",
    long: `${pod} answers, version ${version}. It does not lead (${other}). It reads the same facts, but only the leader has the events and timelines of its actions.`,
  };
}

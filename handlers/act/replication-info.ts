/**
 * Reads INFO for an action, and returns only a few short fields. The result must be small, because no
 * memory budget counts it and an action may keep it during a long wait.
 */
import { copyOf } from "../../model/text/short.ts";
import { writeCountOf } from "../observe/servers/last-write.ts";
import { infoFields } from "../observe/servers/replies.ts";
import type { Link } from "../redis/link.ts";

const FIELDS = [
  "master_host",
  "master_link_status",
  "master_replid",
  "master_replid2",
  "master_repl_offset",
  "min_slaves_good_slaves",
  "repl_backlog_size",
  "second_repl_offset",
  "slave_repl_offset",
] as const;
const OTHER_LINES = new RegExp(`(?!(${FIELDS.join("|")}):)`, "y");
/** The maximum length of a value, in characters. A replication ID has 40, and an IP address has at most 45. */
const MAX_LENGTH = 64;

export type Replication = ReadonlyMap<string, string>;

/**
 * Returns the FIELDS of INFO replication. Returns undefined if there is no link, or if the command fails or takes
 * longer than `withinMs`.
 */
export async function replicationOf(link: Link | undefined, withinMs?: number): Promise<Replication | undefined> {
  const info = await link?.call(["INFO", "replication"], withinMs).catch(() => undefined);
  if (info === undefined) return undefined;
  return new Map([...infoFields(info, OTHER_LINES)].map(([name, value]) => [copyOf(name), copyOf(value.slice(0, MAX_LENGTH))]));
}

/** Returns the number of connections of clients, or undefined if the command fails. */
export async function connectedClients(link: Link): Promise<number | undefined> {
  const [info] = await link.all([["INFO", "clients"]]);
  return info instanceof Error ? undefined : Number(infoFields(info, /(?!connected_clients:)/y).get("connected_clients"));
}

/** Returns the text that changes with each write (observe/servers/last-write.ts), or undefined if the command fails. */
export async function readWriteCount(link: Link, withinMs: number): Promise<string | undefined> {
  const [info] = await link.all([["INFO", "persistence"]], withinMs);
  return info instanceof Error ? undefined : writeCountOf(infoFields(info, /(?!rdb_)/y));
}

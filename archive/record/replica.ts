/** Opens links to the pod's Redis, but only while it is a replica: a master would count them as replicas. */
import { isReplayId } from "../../model/archive.ts";
import type { History } from "../format/history.ts";
import { Connection, type Endpoint, LinkError } from "../stream/connection.ts";
import { Link, type Position } from "../stream/link.ts";

export interface ReplicaState extends Position {
  /** the ID before the last failover, and the offset up to which both are the same */
  readonly former: Position;
  /** the lowest offset from which it can continue */
  readonly backlog: number;
}

export interface Attached {
  readonly link: Link;
  /** the replica's offset when it was asked */
  readonly head: number;
}

/** @param startAt chooses where the stream begins; absent: only a snapshot */
export async function attach(
  endpoint: Endpoint,
  signal: AbortSignal,
  startAt?: (state: ReplicaState) => Position,
): Promise<Attached> {
  const connection = await Connection.open(endpoint, signal);
  let link: Link | undefined;
  try {
    const version = (await connection.info("server")).get("valkey_version");
    const state = await stateOf(connection);
    const from = startAt?.(state);
    link = await Link.open(endpoint, { from, snapshotOnly: from === undefined, version, signal });
    await stateOf(connection);
    if (link.replid !== state.replid || (from !== undefined && link.full))
      throw new LinkError("not-ready", "its Redis cannot continue the stream; repl-backlog-size may be too small");
    return { link, head: state.offset };
  } catch (error) {
    link?.close();
    throw error;
  } finally {
    connection.close();
  }
}

async function stateOf(connection: Connection): Promise<ReplicaState> {
  const info = await connection.info("replication");
  const replid = info.get("master_replid") ?? "";
  if (info.get("role") !== "slave") throw new LinkError("not-ready", "its Redis is a master, and only a replica is recorded");
  if (info.get("master_link_status") !== "up") throw new LinkError("not-ready", "its Redis has no link to a master");
  // Half of a replay must never become the end of the archive.
  if (isReplayId(replid)) throw new LinkError("not-ready", "its Redis loads a replay, which is recorded after its promotion");
  return {
    replid,
    offset: Number(info.get("master_repl_offset")),
    former: { replid: info.get("master_replid2") ?? "", offset: Number(info.get("second_repl_offset")) - 1 },
    backlog: Number(info.get("repl_backlog_first_byte_offset")) - 1,
  };
}

/** The last place that the archive and the replica share, if the replica can continue there. Pure. */
export function sharedPlace({ end, chain }: History, state: ReplicaState): Position | undefined {
  const known = [state, state.former].find(({ replid }) => replid === end?.replid);
  if (end === undefined || known === undefined) return undefined;
  const place = { replid: end.replid, offset: Math.min(end.offset, known.offset) };
  return place.offset >= state.backlog && chain.route(place) ? place : undefined;
}

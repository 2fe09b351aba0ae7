/** Opens links to the pod's Redis. */
import { isReplayId } from "../../model/archive/archiver.ts";
import type { History } from "../format/history.ts";
import { Connection, type Endpoint, LinkError } from "../stream/connection.ts";
import { Link, type Position } from "../stream/link.ts";
import { type MasterState, masterState, NEEDS_REPLICAS, pauseFor } from "./master.ts";

export interface ReplicaState extends Position {
  /** the ID before the last failover, and the offset up to which both are the same */
  readonly former: Position;
  /** the lowest offset from which it can continue */
  readonly backlog: number;
}

export interface Attached {
  readonly link: Link;
  /** the server's offset when it was asked */
  readonly head: number;
  /** absent: the server is a replica */
  readonly master: MasterState | undefined;
  close(): void;
}

export interface StreamWish {
  /** chooses where the stream begins */
  startAt(state: ReplicaState): Position;
  /** whether it wants a short link to a master that needs replicas */
  wantsLast(master: MasterState): Promise<boolean>;
}

/** @param stream absent: only a snapshot */
export async function attach(endpoint: Endpoint, signal: AbortSignal, stream?: StreamWish): Promise<Attached> {
  const connection = await Connection.open(endpoint, signal);
  let link: Link | undefined;
  const close = (): void => {
    link?.close();
    connection.close();
  };
  try {
    const version = (await connection.info("server")).get("valkey_version");
    const master = await masterState(connection);
    if (master === "ending" && stream) throw new LinkError("not-ready", "its Redis shuts down");
    const isCounted = master === "replicated" || master === "refusing";
    if (isCounted && !(await stream?.wantsLast(master))) throw new LinkError("not-ready", NEEDS_REPLICAS);
    const state = await stateOf(connection, master !== undefined);
    const from = stream?.startAt(state);
    const beforeSync = isCounted ? (own: Connection): Promise<void> => pauseFor(own, connection) : undefined;
    const neverConfirm = master !== undefined;
    link = await Link.open(endpoint, { from, snapshotOnly: from === undefined, neverConfirm, beforeSync, version, signal });
    // A promotion changes the ID. So does the first link to a master without a backlog, and the next try works.
    if (link.replid !== state.replid || (from !== undefined && link.full))
      throw new LinkError("not-ready", "its Redis cannot continue the stream; repl-backlog-size may be too small");
    if (!isCounted) connection.close();
    return { link, head: state.offset, master, close };
  } catch (error) {
    close();
    throw error;
  }
}

async function stateOf(connection: Connection, mayBeMaster: boolean): Promise<ReplicaState> {
  const info = await connection.info("replication");
  const replid = info.get("master_replid") ?? "";
  const hasStream = info.get("role") === "master" ? mayBeMaster : info.get("master_link_status") === "up";
  if (!hasStream) throw new LinkError("not-ready", "its Redis has no link to a master");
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

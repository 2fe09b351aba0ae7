/**
 * The rules for a link to a master (docs/design/data.md). A master counts every link for min-replicas-to-write, so
 * a link may exist only while that is 0, or while writes are paused.
 */
import { Connection, type Endpoint, LinkError } from "../stream/connection.ts";
import { RECORD } from "./limits.ts";
import { pause } from "./outbox.ts";

/**
 * - "open": it takes writes without a replica.
 * - "replicated": it needs replicas, and has them or is held.
 * - "refusing": it needs more replicas than it has.
 * - "ending": it has paused writes for its shutdown, and waits for its replicas.
 */
export type MasterState = "open" | "replicated" | "refusing" | "ending";

export const NEEDS_REPLICAS = "its Redis is a master with min-replicas-to-write, which would count the archiver as a replica";

/** Returns undefined for a replica that goes on. */
export async function masterState(connection: Connection): Promise<MasterState | undefined> {
  if ((await connection.info("server")).has("shutdown_in_milliseconds")) return "ending";
  const info = await connection.info("replication");
  if (info.get("role") !== "master") return undefined;
  const needed = Number(await connection.parameter("min-replicas-to-write"));
  if (needed === 0) return "open";
  return Number(info.get("min_slaves_good_slaves")) < needed ? "refusing" : "replicated";
}

/** Pauses writes for the life of `link`. The server itself closes the link in time, also if the archiver hangs. */
export async function pauseFor(link: Connection, control: Connection): Promise<void> {
  const id = (await link.ask("CLIENT", "ID")).slice(1);
  control.sendAll([
    ["CLIENT", "PAUSE", String(RECORD.lastPauseMs), "WRITE"],
    // No group has so many replicas, so this is a timer.
    ["WAIT", "10000", String(RECORD.lastLinkMs)],
    ["CLIENT", "KILL", "ID", id],
  ]);
  const answer = await control.line();
  if (answer !== "+OK") throw control.refusal("CLIENT PAUSE", answer);
}

/**
 * Resolves when a link to an "open" master must end, or at the signal.
 * @param hasAll whether the recorder needs nothing more from a server with this offset
 */
export async function untilUnwelcome(
  endpoint: () => Endpoint | Promise<Endpoint>,
  hasAll: (offset: number) => boolean,
  signal: AbortSignal,
): Promise<void> {
  let connection: Connection | undefined;
  for (; !signal.aborted; await pause(RECORD.masterLookMs, signal)) {
    try {
      connection ??= await Connection.open(await endpoint(), signal);
      const state = await masterState(connection);
      if (state === "replicated" || state === "refusing") return;
      if (state === "ending" && hasAll(Number((await connection.info("replication")).get("master_repl_offset")))) return;
    } catch (error) {
      // A hand-over closes all clients, and a server that has ended may have left writes in the link.
      if (!(error instanceof LinkError && ["unreachable", "not-ready"].includes(error.problem))) return;
      connection?.close();
      connection = undefined;
    }
  }
}

/** The replies of the Redis model to INFO and ROLE. */
import type { RedisProcess } from "./redis-process.ts";
import { NO_HISTORY } from "./replication.ts";

/** The reply to ROLE. */
export function role(server: RedisProcess): unknown {
  const { master } = server.following;
  if (master === undefined) return ["master", server.offset, []];
  return ["slave", master.ip, master.port, server.following.roleState, server.following.up ? server.offset : -1];
}

/**
 * Returns the values that INFO reports about the data. A server that is still loading reports the keys loaded so far,
 * offset 0, and a temporary replication ID (loadDataFromDisk and genRedisInfoString in server.c).
 */
function reportedData(
  server: RedisProcess,
  loadedPart: () => number,
): { keys: number; replid: string; replid2: string; offset: number; secondOffset: number } {
  const { head, replid, replid2, offset, secondOffset } = server;
  if (!server.loading) return { keys: head.keys, replid, replid2, offset, secondOffset };
  const keys = Math.floor(head.keys * loadedPart());
  return { keys, replid: server.runId, replid2: NO_HISTORY, offset: 0, secondOffset: -1 };
}

/** The reply to INFO. `loadedPart` returns the server's loading progress, from 0 to 1. */
export function info(server: RedisProcess, loadedPart: () => number): string {
  const { master } = server.following;
  const reported = reportedData(server, loadedPart);
  const lines = [
    `run_id:${server.runId}`,
    `loading:${server.loading || server.following.loading ? 1 : 0}`,
    `aof_enabled:${server.disk.kind === "aof" ? 1 : 0}`,
    `role:${master === undefined ? "master" : "slave"}`,
  ];
  if (master !== undefined) {
    const { up, downSince, syncing } = server.following;
    lines.push(
      `master_host:${master.ip}`,
      `master_port:${master.port}`,
      `master_link_status:${up ? "up" : "down"}`,
      `master_sync_in_progress:${syncing ? 1 : 0}`,
      `slave_repl_offset:${server.loading ? 1 : server.following.offset}`,
      `slave_priority:${server.parameters.get("replica-priority") ?? "100"}`,
    );
    if (!up)
      lines.push(
        `master_link_down_since_seconds:${downSince === undefined ? -1 : Math.floor((server.proc.world.now - downSince) / 1000)}`,
      );
  }
  lines.push(...server.followers.infoLines());
  lines.push(
    `master_replid:${reported.replid}`,
    `master_replid2:${reported.replid2}`,
    `master_repl_offset:${reported.offset}`,
    `second_repl_offset:${reported.secondOffset}`,
  );
  if (server.hasWorkers) lines.push("pubsub_patterns:1", "cmdstat_brpop:calls=1");
  if (reported.keys > 0) lines.push(`db0:keys=${reported.keys},expires=0,avg_ttl=0`);
  return lines.join("\r\n");
}

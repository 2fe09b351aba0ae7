/** Reads what a full copy costs a server. */
import type { CopyLoad, Settings } from "../../../model/servers/full-syncs.ts";
import { BACKLOG, BUFFER } from "../../decide/rules/sync-tuning.ts";

/** Matches the names of the statistics in INFO that `copyLoadOf` reads. */
export const OF_COPY_LOAD = /current_cow_size|mem_(replication_b|total_repl|clients_slaves)|total_(net_input_b|system_memory:)/;

/** @param number converts the value of a field */
export function copyLoadOf(info: ReadonlyMap<string, string>, number: (text: string | undefined) => number): CopyLoad {
  const of = (name: string): number => number(info.get(name));
  const backlogBytes = of("mem_replication_backlog");
  // gVisor reports all pages as duplicated. A true report of that size can be ignored too, because it cannot grow.
  const cowOf = (name: string): number => (of(name) < of("used_memory") ? of(name) : 0);
  const lastFork = cowOf("rdb_last_cow_size") > 0 && {
    cowBytes: cowOf("rdb_last_cow_size"),
    ageS: of("server_time_usec") / 1e6 - of("rdb_last_save_time"),
  };
  const fork = of("rdb_bgsave_in_progress") === 1 && {
    seconds: of("rdb_current_bgsave_time_sec"),
    cowBytes: cowOf("current_cow_size"),
    cowAgeS: of("current_cow_size_age"),
  };
  return {
    ...(fork && { fork }),
    ...(lastFork && { lastFork }),
    changes: of("rdb_changes_since_last_save"),
    inputBytes: of("total_net_input_bytes"),
    backlogBytes,
    // Since Redis 7, the backlog and all replicas share one buffer.
    bufferBytes: Math.max(of("mem_total_replication_buffers") - backlogBytes, of("mem_clients_slaves")),
    ...(info.has("rdb_last_load_keys_loaded") && { loadedKeys: of("rdb_last_load_keys_loaded") }),
    nodeBytes: of("total_system_memory"),
  };
}

/** One command for each setting, because Redis 6.2 takes only one name. */
export const READ_BUFFERS: readonly (readonly string[])[] = [BUFFER, BACKLOG].map((name) => ["CONFIG", "GET", name]);

const MAX_VALUE_LENGTH = 200;

/** Converts the replies to READ_BUFFERS. */
export function buffersOf(replies: readonly unknown[]): Settings {
  const entries = [BUFFER, BACKLOG].flatMap((name, index) => {
    const reply = replies[index];
    const value: unknown = Array.isArray(reply) ? reply[1] : undefined;
    return typeof value === "string" && value.length <= MAX_VALUE_LENGTH ? [[name, value]] : [];
  });
  return Object.fromEntries(entries);
}

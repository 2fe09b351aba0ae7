/** Reads from INFO what a server uses of its limits, and how far its copy is. Pure. */
import type { Usage } from "../../model/causes.ts";

/** Matches the names of the statistics in INFO that `usageOf` reads. */
export const OF_USAGE = /used_memory:|used_memory_rss:|mem_not_counted|current_save_keys_pro|client_\w+_buffer_limit/;

/** The error counter that `usageOf` reads. */
export const OOM_ERRORS = "errorstat_OOM";

const POLICY = /^[a-z-]{1,20}$/;

/** @param number converts the value of a field */
export function usageOf(info: ReadonlyMap<string, string>, number: (text: string | undefined) => number): Usage {
  const of = (name: string): number => number(info.get(name));
  const policy = info.get("maxmemory_policy") ?? "";
  return {
    bytes: Math.max(of("used_memory"), of("used_memory_rss")),
    dataBytes: of("used_memory") - of("mem_not_counted_for_evict"),
    maxmemory: of("maxmemory"),
    // A copy, because a substring keeps the whole reply in memory.
    policy: POLICY.test(policy) ? [...policy].join("") : "",
    clients: of("connected_clients") + of("connected_slaves"),
    maxclients: of("maxclients"),
    saveFailed: info.get("rdb_last_bgsave_status") === "err",
    enforced: {
      maxmemory: number(info.get(OOM_ERRORS)?.slice("count=".length)),
      maxclients: of("rejected_connections"),
      outputBuffer: of("client_output_buffer_limit_disconnections"),
      queryBuffer: of("client_query_buffer_limit_disconnections"),
    },
    done: {
      saved: of("current_save_keys_processed"),
      received: of("master_sync_read_bytes"),
      loaded: of("loading_loaded_bytes"),
    },
  };
}

/**
 * Converts replies of Redis and Sentinel into facts. Pure. Unexpected values count as absent and never cause an
 * exception. The size of everything that is kept is limited, because a hostile server may send anything.
 */

import { ANNOUNCED_PORT } from "../../../model/archive/archiver.ts";
import type { Address, Monitored, PeerSeen, RedisUp, ReplicaSeen, SentinelUp } from "../../../model/facts.ts";
import { BOOT_REPORT_PARAMETER } from "../../../model/names.ts";
import { parseBootReport } from "../../../model/servers/boot-report.ts";
import { GUARD_REPORT_PARAMETER, parseGuardReport } from "../../../model/servers/guard.ts";
import { parseKeptFiles } from "../../../model/servers/kept-files.ts";
import type { Usage } from "../../../model/status/causes.ts";
import { copyOf } from "../../../model/text/short.ts";
import { flatFields, limited, MAX, text } from "../../redis/reply-fields.ts";
import { writeCountOf } from "./last-write.ts";
import { copyLoadOf, OF_COPY_LOAD } from "./sync-load.ts";

/** Matches the names of the statistics in INFO that `usageOf` reads. */
const OF_USAGE =
  /used_memory:|used_memory_rss:|mem_not_counted|current_save_keys_|evicted_(?:scripts|keys)|client_\w+_buffer_limit/;

/** The error counter that `usageOf` reads. */
const OOM_ERRORS = "errorstat_OOM";
const READONLY_ERRORS = "errorstat_READONLY";
const NOSCRIPT_ERRORS = "errorstat_NOSCRIPT";
const LOGIN_ERRORS: readonly string[] = ["errorstat_NOAUTH", "errorstat_WRONGPASS"];
const USED_ERRORS: readonly string[] = [OOM_ERRORS, READONLY_ERRORS, NOSCRIPT_ERRORS, ...LOGIN_ERRORS].map((name) => `${name}:`);

const POLICY = /^[a-z-]{1,20}$/;

/** The flags that Sentinel reports (sentinel.c, addReplySentinelRedisInstance). */
const FLAGS = [
  ...["master", "slave", "sentinel", "s_down", "o_down", "disconnected", "master_down", "failover_in_progress"],
  ...["promoted", "reconf_sent", "reconf_inprog", "reconf_done", "force_failover", "script_kill_sent", "master_reboot"],
];

/** The known flags in a text such as `master,s_down`. Returns the strings of FLAGS, not copies, to save memory. */
const knownFlags = (text: string): readonly string[] => FLAGS.filter((flag) => `,${text},`.includes(`,${flag},`));

/** The CONFIG parameters that decide whether a server that cannot save refuses writes. */
export const SAVING: readonly string[] = ["save", "stop-writes-on-bgsave-error"];

/**
 * The maximum number of entries in each cache of `byText`. Caching helps because addresses and IDs repeat in every
 * round.
 */
const REMEMBERED = 1000;

/** Returns `read` with a cache of its results, by text. The cache is emptied when it is full. */
function byText<R>(read: (text: string) => R): (text: string) => R {
  const cache = new Map<string, R>();
  return (text) => {
    const cached = cache.get(text);
    if (cached !== undefined) return cached;
    const copy = copyOf(text);
    const result = read(copy);
    if (cache.size >= REMEMBERED) cache.clear();
    cache.set(copy, result);
    return result;
  };
}

// Copy the result to save memory: V8 stores the result of `replace` as a tree of all its parts.
const readable = byText((text) => copyOf(text.replace(/[^\x20-\x7e]/g, "?")));
const cachedFlags = byText(knownFlags);
const flagsOf = (text = ""): readonly string[] => cachedFlags(text.slice(0, MAX.flags));
const bootReport = byText(parseBootReport);

/** A printable copy of limited length. */
const kept = (value = ""): string => readable(value.slice(0, MAX.text));
/** Like `kept`, but shorter: for IDs and peer addresses, because one server can list hundreds of them. */
const keptId = (value = ""): string => readable(value.slice(0, MAX.id));

/**
 * Parses the `key:value` lines of INFO. Skips the error counters (errorstat_…) but two, because scripts can create any
 * number of them. Returns an empty map if there are more lines than a real Redis sends.
 * @param unused a regex with the sticky flag (y); lines that start with a match are skipped
 */
export function infoFields(reply: unknown, unused?: RegExp): Map<string, string> {
  const info = text(reply);
  const fields = new Map<string, string>();
  let lines = 0;
  for (let start = 0, end = 0; start < info.length; start = end + 1) {
    end = info.indexOf("\n", start);
    if (end < 0) end = info.length;
    if (info.startsWith("errorstat_", start) && !USED_ERRORS.some((name) => info.startsWith(name, start))) continue;
    lines += 1;
    if (lines > MAX.infoLines) return new Map();
    if (unused !== undefined) unused.lastIndex = start;
    if (unused?.test(info) === true) continue;
    const line = info.slice(start, Math.min(end, start + MAX.text));
    const at = line.indexOf(":");
    if (at <= 0 || line.startsWith("#")) continue;
    fields.set(line.slice(0, at), line.slice(at + 1).trim());
  }
  return fields;
}

/** One value of a flat reply; empty if it is missing. Faster than `flatFields` if few values are needed. */
function flatField(reply: unknown, key: string): string {
  if (!Array.isArray(reply)) return "";
  for (let at = 0; at + 1 < reply.length; at += 2) if (reply[at] === key) return limited(reply[at + 1]);
  return "";
}

/** The number in a text; 0 if it is no number, or too large for exact arithmetic. */
function number(text: string | undefined): number {
  const value = Number(text);
  return text === undefined || !(Math.abs(value) <= Number.MAX_SAFE_INTEGER) ? 0 : value;
}

/** Reads lines such as `slave0:ip=10.0.0.1,port=6379,state=online,offset=1,lag=0`. */
function replicasOf(fields: ReadonlyMap<string, string>): ReplicaSeen[] {
  const found: ReplicaSeen[] = [];
  for (const [key, value] of fields) {
    if (found.length === MAX.peers) break;
    if (!key.startsWith("slave") || !/^slave\d+$/.test(key)) continue;
    const parts = new Map(value.split(",").map((part) => [part.slice(0, part.indexOf("=")), part.slice(part.indexOf("=") + 1)]));
    if (number(parts.get("port")) === ANNOUNCED_PORT) continue;
    found.push({
      ip: keptId(parts.get("ip")),
      port: number(parts.get("port")),
      online: parts.get("state") === "online",
      offset: number(parts.get("offset")),
      lagS: number(parts.get("lag")),
    });
  }
  return found;
}

/** Sums up the keys of all databases, from lines such as `db0:keys=12,expires=0,avg_ttl=0`. */
function keysOf(fields: ReadonlyMap<string, string>, count: RegExp = /keys=(\d+)/): number {
  let keys = 0;
  for (const [key, value] of fields) if (key.startsWith("db") && /^db\d+$/.test(key)) keys += number(count.exec(value)?.[1]);
  return keys;
}

/**
 * Whether the server refuses writes with MISCONF (server.c, writeCommandsDeniedByDiskError). It does so after a failed
 * write to the append-only file. It also does so after a failed snapshot, if the parameters in SAVING demand that.
 */
function cannotSave(info: ReadonlyMap<string, string>, config: ReadonlyMap<string, string>): boolean {
  const stopsForSnapshots = config.get("stop-writes-on-bgsave-error") === "yes" && (config.get("save") ?? "") !== "";
  const snapshot = stopsForSnapshots && info.get("rdb_last_bgsave_status") === "err";
  return snapshot || (info.get("aof_enabled") === "1" && info.get("aof_last_write_status") === "err");
}

/**
 * Converts master_link_down_since_seconds to ms. Redis reports -1 if the link to the master was never up since the
 * server started. That value counts as the longest possible time.
 */
function downFor(seconds: string | undefined): number {
  const value = number(seconds);
  return value < 0 ? Number.MAX_SAFE_INTEGER : value * 1000;
}

/** Valkey also reports a redis_version (the last compatible Redis), so check valkey_version first. */
function versionOf(fields: ReadonlyMap<string, string>): string {
  const valkey = fields.get("valkey_version");
  return valkey === undefined ? `redis ${kept(fields.get("redis_version"))}` : `valkey ${kept(valkey)}`;
}

/** Prefixes of the INFO lines to skip. These statistics make up most of INFO, and facts need only a few. */
const STATISTICS = new RegExp(
  `(?!${OF_USAGE.source}|${OF_COPY_LOAD.source})(?:used_|mem_|allocator_|total_|instantaneous_|active_|current_|expire|evict|event|io_|tracking_|acl_|pubsub(?!_patterns:)|client)`,
  "y",
);

/** Converts the replies of INFO (default sections) and CONFIG GET. Returns undefined if `info` has no field `role`. */
export function redisFact(info: unknown, config: unknown): RedisUp | undefined {
  const fields = infoFields(info, STATISTICS);
  const role = fields.get("role");
  if (role === undefined) return undefined;
  const parameters = flatFields(config);
  const report = bootReport(parameters.get(BOOT_REPORT_PARAMETER) ?? "");
  const isPlain = parameters.get(BOOT_REPORT_PARAMETER)?.startsWith("redis-ha ") === false;
  const guard = parseGuardReport(parameters.get(GUARD_REPORT_PARAMETER) ?? "");
  const keptFiles = parseKeptFiles(parameters.get(GUARD_REPORT_PARAMETER) ?? "");
  const unsaved = cannotSave(fields, parameters);
  const saves = (parameters.get("save") ?? "") !== "" || fields.get("aof_enabled") === "1";
  for (const name of [BOOT_REPORT_PARAMETER, GUARD_REPORT_PARAMETER, "requirepass", ...SAVING]) parameters.delete(name);
  const isMaster = role === "master";
  const host = fields.get("master_host");
  const secondOffset = number(fields.get("second_repl_offset"));
  const linkUp = fields.get("master_link_status") === "up";
  return {
    state: "up",
    role: isMaster ? "master" : "replica",
    master: isMaster || host === undefined ? undefined : { ip: kept(host), port: number(fields.get("master_port")) },
    linkUp,
    syncing: fields.get("master_sync_in_progress") === "1",
    loading: fields.get("loading") === "1" || fields.get("async_loading") === "1",
    cannotSave: unsaved,
    saves,
    ...appendOnlyOf(fields),
    ...lastSaveOf(fields),
    offset: isMaster ? number(fields.get("master_repl_offset")) : number(fields.get("slave_repl_offset")),
    ...lastWriteOf(fields),
    replid: keptId(fields.get("master_replid")),
    replid2: keptId(fields.get("master_replid2")),
    ...(secondOffset > 0 ? { secondOffset } : {}),
    keys: keysOf(fields),
    // Keep at most 10 parameters: a hostile server may send more parameters than were asked for.
    parameters: Object.fromEntries([...parameters].slice(0, 10).map(([name, value]) => [keptId(name), keptId(value)])),
    version: versionOf(fields),
    fullSyncs: number(fields.get("sync_full")),
    ...(number(fields.get("pubsub_patterns")) > 0 ? { hasPatterns: true } : {}),
    ...(fields.has("used_memory") ? { usage: usageOf(fields, number), copyLoad: copyLoadOf(fields, number) } : {}),
    ...(fields.has("slave_priority") ? { priority: number(fields.get("slave_priority")) } : {}),
    runId: keptId(fields.get("run_id")),
    replicas: replicasOf(fields),
    ...writeLimitsOf(fields),
    report,
    ...(isPlain && { isPlain }),
    ...(guard === undefined ? {} : { guard }),
    ...(keptFiles && { keptFiles }),
    linkDownMs: isMaster || linkUp ? 0 : downFor(fields.get("master_link_down_since_seconds")),
  };
}

function lastWriteOf(info: ReadonlyMap<string, string>): Pick<RedisUp, "lastWrite"> {
  const count = writeCountOf(info);
  return count === undefined ? {} : { lastWrite: { count, offset: number(info.get("master_repl_offset")) } };
}

function lastSaveOf(info: ReadonlyMap<string, string>): Pick<RedisUp, "lastSaveS"> {
  const lastSaveS = number(info.get("rdb_last_bgsave_time_sec"));
  return lastSaveS > 0 ? { lastSaveS } : {};
}

function appendOnlyOf(info: ReadonlyMap<string, string>): Pick<RedisUp, "appendonly" | "rewrite"> {
  if (info.get("aof_enabled") !== "1") return {};
  const isRunning = info.get("aof_rewrite_in_progress") === "1";
  if (!isRunning && info.get("aof_rewrite_scheduled") !== "1") return { appendonly: true };
  const lastFailed = info.get("aof_last_bgrewrite_status") === "err";
  return { appendonly: true, rewrite: { isRunning, begun: number(info.get("aof_rewrites")), lastFailed } };
}

function writeLimitsOf(info: ReadonlyMap<string, string>): Pick<RedisUp, "goodReplicas" | "paused"> {
  const good = info.get("min_slaves_good_slaves");
  const pausedActions = info.get("paused_actions") ?? "none";
  return { ...(good === undefined ? {} : { goodReplicas: number(good) }), ...(pausedActions === "none" ? {} : { paused: true }) };
}

function peers(reply: unknown): PeerSeen[] {
  if (!Array.isArray(reply)) return [];
  // If the list must be truncated, prefer the live peers. There can be many dead peers, because a sentinel lists every
  // peer that it has seen since its last reset.
  const isDown = (entry: unknown): boolean => flatField(entry, "flags").includes("s_down");
  const entries = reply.length > MAX.peers ? [...reply.filter((one) => !isDown(one)), ...reply.filter(isDown)] : reply;
  return entries.slice(0, MAX.peers).map((entry) => ({
    runId: keptId(flatField(entry, "runid")),
    ip: keptId(flatField(entry, "ip")),
    port: number(flatField(entry, "port")),
    flags: flagsOf(flatField(entry, "flags")),
    ...awaitedMasterOf(entry),
  }));
}

/** Sentinel shows the host `?` for a server that has never answered as a replica. */
function awaitedMasterOf(entry: unknown): Pick<PeerSeen, "awaitedMaster"> {
  const isWaiting = flatField(entry, "master-link-status") === "err" && flatField(entry, "role-reported") === "slave";
  const host = isWaiting ? flatField(entry, "master-host") : "?";
  return host === "?" ? {} : { awaitedMaster: keptId(host) };
}

/** The failover state of a sentinel that has begun an election, but has not won it (sentinel.c, sentinelFailoverStateStr). */
export const WAIT_START = "wait_start";

/** The state of a sentinel's own failover, from its reply to SENTINEL MASTER; undefined: it runs none. */
export function failoverStateOf(fields: ReadonlyMap<string, string>): string | undefined {
  return fields.get("flags")?.includes("failover_in_progress") === true ? (fields.get("failover-state") ?? "unknown") : undefined;
}

/**
 * The new master's address, while a sentinel leads a failover. Until all replicas follow, SENTINEL MASTER shows the old
 * address with the new epoch (sentinel.c, sentinelRefreshInstanceInfo, sentinelFailoverSwitchToPromotedSlave).
 * GET-MASTER-ADDR-BY-NAME already shows the new address (sentinelGetCurrentMasterAddress).
 */
function promotedBySentinel(fields: ReadonlyMap<string, string>, current: unknown): Address | undefined {
  if (failoverStateOf(fields) === undefined || !Array.isArray(current)) return undefined;
  const [ip, port] = current;
  if (typeof ip !== "string" || typeof port !== "string" || ip === fields.get("ip")) return undefined;
  return { ip: kept(ip), port: number(port) };
}

/** The masters in the reply of INFO sentinel, such as `master0:name=shop.cache,status=ok,address=10.0.0.1:6379,…`. */
function mastersOf(info: ReadonlyMap<string, string>): { readonly name: string; readonly ip: string }[] {
  return [...info].flatMap(([key, text]) => {
    const [, name, ip] = (/^master\d+$/.test(key) && /^name=([^,]+),status=[^,]*,address=([^,]+):\d+/.exec(text)) || [];
    return name === undefined || ip === undefined ? [] : [{ name, ip }];
  });
}

/**
 * Converts the replies of SENTINEL MYID, INFO sentinel, SENTINEL MASTER, SENTINELS, REPLICAS, DEBUG and
 * GET-MASTER-ADDR-BY-NAME. `master` is an Error if the sentinel does not watch the group.
 * @param name the name of the group in Sentinel; undefined: the result omits the sentinel's other masters (`others`)
 */
export function sentinelFact(
  myId: unknown,
  info: unknown,
  master: unknown,
  sentinels: unknown,
  replicas: unknown,
  debug?: unknown,
  current?: unknown,
  name?: string,
): SentinelUp {
  const fields = flatFields(master);
  const reported = flagsOf(fields.get("flags"));
  const promoted = promotedBySentinel(fields, current);
  // After a promotion, ignore `s_down`, `o_down` and `last-ping-sent`: they still describe the old master.
  const flags = promoted === undefined ? reported : reported.filter((flag) => flag !== "s_down" && flag !== "o_down");
  const unansweredMs = promoted === undefined ? number(fields.get("last-ping-sent")) : 0;
  // After SENTINEL FAILOVER a sentinel has the same state for a moment, but needs no votes.
  const awaitsVotes = failoverStateOf(fields) === WAIT_START && !flags.includes("force_failover");
  const address = promoted ?? { ip: kept(fields.get("ip")), port: number(fields.get("port")) };
  const monitored: Monitored | undefined =
    address.ip === ""
      ? undefined
      : {
          address,
          configEpoch: number(fields.get("config-epoch")),
          quorum: number(fields.get("quorum")),
          downAfterMs: number(fields.get("down-after-milliseconds")),
          failoverTimeoutMs: number(fields.get("failover-timeout")),
          parallelSyncs: number(fields.get("parallel-syncs")),
          flags,
          ...(awaitsVotes ? { awaitsVotes } : {}),
          ...(unansweredMs > 0 ? { unansweredMs } : {}),
          sentinels: peers(sentinels),
          replicas: peers(replicas),
        };
  const periods = new Map([...flatFields(debug)].map(([key, value]) => [key.toLowerCase(), number(value)]));
  const infos = infoFields(info);
  const others =
    name === undefined
      ? []
      : mastersOf(infos)
          .filter((one) => one.name !== name)
          .slice(0, MAX.masters)
          .map((one) => ({ name: kept(one.name), ip: keptId(one.ip) }));
  const [pingPeriodMs, infoPeriodMs, askPeriodMs] = ["ping", "info", "ask"].map((name) => periods.get(`${name}-period`));
  return {
    state: "up",
    myId: keptId(text(myId)),
    tilt: infos.get("sentinel_tilt") === "1",
    ...(pingPeriodMs === undefined ? {} : { pingPeriodMs }),
    ...(infoPeriodMs === undefined ? {} : { infoPeriodMs }),
    ...(askPeriodMs === undefined ? {} : { askPeriodMs }),
    master: monitored,
    ...(others.length === 0 ? {} : { others }),
  };
}

/** Whether a reply to ROLE names the role master. */
export const isMasterRole = (reply: unknown): boolean => Array.isArray(reply) && String(reply[0]) === "master";

/**
 * Reads from INFO what a server uses of its limits, and how far its copy is.
 * @param number converts the value of a field
 */
export function usageOf(info: ReadonlyMap<string, string>, number: (text: string | undefined) => number): Usage {
  const of = (name: string): number => number(info.get(name));
  const policy = info.get("maxmemory_policy") ?? "";
  const refusedLogins = LOGIN_ERRORS.reduce((sum, name) => sum + number(info.get(name)?.slice("count=".length)), 0);
  // A replica sends one PING before it logs in.
  const loginErrors = refusedLogins - of("sync_full") - of("sync_partial_ok");
  return {
    bytes: Math.max(of("used_memory"), of("used_memory_rss")),
    dataBytes: of("used_memory") - of("mem_not_counted_for_evict"),
    maxmemory: of("maxmemory"),
    // A copy, because a substring keeps the whole reply in memory.
    policy: POLICY.test(policy) ? [...policy].join("") : "",
    expiringKeys: keysOf(info, /expires=(\d+)/),
    ...(of("evicted_keys") > 0 && { evictedKeys: of("evicted_keys") }),
    clients: of("connected_clients") + of("connected_slaves"),
    blockedClients: of("blocked_clients"),
    maxclients: of("maxclients"),
    saveFailed: info.get("rdb_last_bgsave_status") === "err",
    ...(info.has(READONLY_ERRORS) && { readOnlyErrors: number(info.get(READONLY_ERRORS)?.slice("count=".length)) }),
    ...(info.has(NOSCRIPT_ERRORS) && {
      noScriptErrors: number(info.get(NOSCRIPT_ERRORS)?.slice("count=".length)),
      loadedScripts: of("number_of_cached_scripts") + of("evicted_scripts"),
    }),
    ...(loginErrors !== 0 && { loginErrors }),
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
    total: {
      saved: Math.max(0, of("current_save_keys_total")),
      received: Math.max(0, of("master_sync_total_bytes")),
      loaded: Math.max(0, of("loading_total_bytes")),
    },
  };
}

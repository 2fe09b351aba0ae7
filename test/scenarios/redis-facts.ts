/** A scenario describes each Redis server in one line, such as `master 1000`. This file turns that line into facts. */

import { usageOf } from "../../handlers/observe/servers/replies.ts";
import { PLAYER } from "../../model/archive/archiver.ts";
import type { OutsiderFact, PodFact, RedisFact, RedisUp, ReplicaSeen } from "../../model/facts.ts";
import { PLACEHOLDER } from "../../model/names.ts";
import { GUARD_STANDINGS, GUARD_STATES } from "../../model/servers/guard.ts";
import type { GroupSettings } from "../../model/settings/settings.ts";
import { MIB } from "../../model/text/amounts.ts";
import { idOf } from "./archiver-facts.ts";
import { podOf } from "./pod-facts.ts";
import { ipOf, type Lines, START, split, Words } from "./words.ts";

/** The information about the group that `redisOf` needs to turn one server's line into facts. */
export interface Group {
  /** the lines of the redis servers by pod */
  readonly lines: Lines;
  /** the sentinels' IDs by pod */
  readonly ids: ReadonlyMap<string, string>;
  /** min-replicas-to-write of a server whose line does not set it */
  readonly min: string;
  /** min-replicas-max-lag of a server whose line does not set it */
  readonly lag: string;
  readonly redis: readonly PodFact[];
  readonly sentinels: readonly PodFact[];
  readonly settings: GroupSettings;
}

/**
 * The facts for a line such as `master 1000`, `replica a 990 down=3s`, `replica none 0 keys=0 rdb=-60s`, `refused` or
 * `timeout`; undefined for `-`.
 */
export function redisOf(
  pod: PodFact,
  line: string | null | undefined,
  group: Group,
  pods: readonly PodFact[],
): RedisFact | undefined {
  if (line == null || line.trim() === "-") return undefined;
  const words = new Words(line);
  const [kind, of] = words.plain;
  if (kind === "refused" || kind === "timeout" || kind === "denied" || kind === "invalid" || kind === "unknown") {
    const followed = words.text("followed");
    const link = line.match(/down=\S+/) ?? "";
    const loading = words.has("was-loading") ? "replica none 1000 loading" : undefined;
    const known = words.has("known") ? "replica none 1000" : loading;
    const unattached = words.has("deferred") ? "replica none 1 keys=0 deferred" : known;
    const before = followed === undefined ? unattached : `replica ${followed} 1000 ${link}`;
    const ids = line.match(/(replid2?|run)=\S+/g)?.join(" ") ?? "";
    const last = redisOf(pod, words.has("was-master") ? `master 1000 ${ids}` : before, group, pods);
    const forMs = words.time("for") ?? 5;
    return { state: kind, forMs, missedMs: words.time("missed") ?? forMs, last: last?.state === "up" ? last : undefined };
  }
  if (kind !== "master" && kind !== "replica") throw new Error(`redis ${pod.name}: ${line}`);
  const offset = Number(words.plain.find((word) => /^\d+$/.test(word)) ?? 1000);
  const noMaster = kind === "replica" && of === "none";
  const down = words.text("down") === "always" ? Number.MAX_SAFE_INTEGER : words.time("down");
  const master = {
    ip: noMaster ? PLACEHOLDER.host : (pods.find(({ name }) => name === of)?.ip ?? ipOf(of ?? "z")),
    port: noMaster ? PLACEHOLDER.port : 6379,
  };
  const parameters = {
    "min-replicas-to-write": words.text("min") ?? group.min,
    ...(words.text("fsync") !== undefined && { appendfsync: words.text("fsync") ?? "" }),
    "min-replicas-max-lag": words.text("lag") ?? group.lag,
    ...(words.has("awaits-pod") && { "cluster-announce-port": "1" }),
    ...(words.text("masteruser") !== undefined && { masteruser: words.text("masteruser") === "default" ? "default" : "" }),
  };
  const settings = words.text("set");
  const file = (key: string): number => {
    const time = words.time(key);
    return time === undefined ? 0 : START + time;
  };
  const found: RedisUp = {
    state: "up",
    role: kind,
    master: kind === "master" ? undefined : of === "archiver" ? PLAYER : master,
    linkUp: kind === "replica" && !noMaster && down === undefined && !words.has("syncing"),
    syncing: words.has("syncing"),
    loading: words.has("loading"),
    cannotSave: words.has("cannot-save"),
    saves: !words.has("never-saves"),
    ...(words.text("fsync") !== undefined && { appendonly: true }),
    ...(words.has("first-rewrite") && { rewrite: { isRunning: true, begun: 1, lastFailed: false, isFirst: true } }),
    offset,
    replid: idOf(words.text("replid") ?? "history-1"),
    replid2: idOf(words.text("replid2") ?? ""),
    secondOffset: words.number("second", 0),
    keys: words.number("keys", offset > 0 ? 100 : 0),
    parameters,
    ...(settings === undefined ? {} : { settings: Object.fromEntries(settings.split(",").map(split)) }),
    version: `redis ${words.text("version") ?? "7.4.0"}`,
    fullSyncs: words.number("copies", 0),
    ...(words.has("patterns") ? { hasPatterns: true } : {}),
    ...(kind === "master" ? {} : { priority: words.has("withdrawn") ? 0 : 100 }),
    ...guardOf(words),
    ...changesOf(words),
    ...errorsOf(words),
    ...(words.has("stopping") && { stopping: { since: 0, isCalledOff: words.has("called-off") } }),
    runId: `run-${pod.name}${words.text("run") ?? ""}`,
    ...(words.text("writes") !== undefined && { lastWrite: { count: words.text("writes") ?? "", offset } }),
    replicas: kind === "master" ? replicasOf(pod, group, pods) : [],
    report: words.has("no-report")
      ? undefined
      : {
          podUid: words.text("of-pod") ?? pod.uid,
          bootedAt: START + (words.time("boot") ?? -3_600_000),
          rdbModifiedAt: file("rdb"),
          rdbBytes: words.text("rdb") === undefined ? 0 : 1000,
          aofModifiedAt: file("aof"),
          aofBytes: words.text("aof") === undefined ? 0 : 1000,
          serveStaleData: true,
          appendonly: words.text("aof") !== undefined,
          defaultUser: "requirepass",
          holdsKeys: words.has("files-hold-keys"),
          configuration: words.text("conf") ?? "conf-1",
          priority: words.number("priority", 100),
          minReplicas: words.number("own-min", 0),
          ...(words.has("outside-volume") && { outsideVolume: "/data" }),
          ...(words.has("aof-used") && { isAofUsed: true }),
          ...originOf(words),
          ...finalOf(words),
          ...(words.text("stopped") !== undefined && { stoppedAt: file("stopped") }),
          ...(words.has("repaired") && { repaired: true }),
          ...(words.has("deferred") && { deferred: true }),
        },
    linkDownMs: down ?? (noMaster ? Number.MAX_SAFE_INTEGER : 0),
  };
  return found;
}

/** `copied=-5s`, `received=-5s` or `saved=-5s`: how and when the files came onto the volume. */
function originOf(words: Words) {
  const kind = (["copied", "received", "saved"] as const).find((word) => words.text(word) !== undefined);
  const writtenAt = START + (words.time("rdb") ?? words.time("aof") ?? 0);
  return kind && { origin: { kind, placedAt: START + (words.time(kind) ?? 0), writtenAt, content: words.text("content") } };
}

/** `final=history-1:500`: the note of an orderly stop. */
function finalOf(words: Words) {
  const [replid, offset] = words.text("final")?.split(":") ?? [];
  return replid !== undefined && { final: { replid: idOf(replid), offset: Number(offset) } };
}

/** `changes=3`: the number of changes since the last save. */
function changesOf(words: Words): Pick<RedisUp, "copyLoad"> {
  if (words.text("changes") === undefined) return {};
  return { copyLoad: { changes: words.number("changes", 0), inputBytes: 0, backlogBytes: 0, bufferBytes: 0, nodeBytes: 0 } };
}

/** `readonly=3`, `noscript=3`, `scripts=1`, `noauth=3`, `loaded=10`, `policy=allkeys-lru used=95 expires=3 evicted=3`: the counters of INFO. */
function errorsOf(words: Words): Pick<RedisUp, "usage"> {
  if (["readonly", "noscript", "noauth", "loaded", "policy"].every((name) => words.text(name) === undefined)) return {};
  const info = new Map([
    ["errorstat_READONLY", `count=${words.number("readonly", 0)}`],
    ["errorstat_NOSCRIPT", `count=${words.number("noscript", 0)}`],
    ["errorstat_NOAUTH", `count=${words.number("noauth", 0)}`],
    ["loading_loaded_bytes", `${words.number("loaded", 0)}`],
    ["number_of_cached_scripts", `${words.number("scripts", 0)}`],
    ["maxmemory_policy", words.text("policy") ?? ""],
    ["maxmemory", `${words.text("policy") === undefined ? 0 : 100 * MIB}`],
    ["used_memory", `${(words.number("used", 0) ?? 0) * MIB}`],
    ["evicted_keys", `${words.number("evicted", 0)}`],
    ["db0", `expires=${words.number("expires", 0)}`],
  ]);
  return { usage: usageOf(info, (text) => Number(text ?? 0)) };
}

/** `standing=good`: the server has a guard that reports this standing. It is armed, or in the state of `guard=unconnected`. */
function guardOf(words: Words): Pick<RedisUp, "guard"> {
  const standing = GUARD_STANDINGS.find((known) => known === words.text("standing"));
  const state = GUARD_STATES.find((known) => known === words.text("guard")) ?? "armed";
  return standing === undefined ? {} : { guard: { state, connected: 2, peers: 2, pauses: 0, standing } };
}

/** Returns the replicas that the master lists in INFO. Their acknowledgements are never delayed in a scenario. */
function replicasOf(master: PodFact, group: Group, pods: readonly PodFact[]): ReplicaSeen[] {
  return pods.flatMap(({ name, ip, port }) => {
    const words = new Words(group.lines[name] ?? "");
    const [kind, of, offset] = words.plain;
    if (words.text("linked") === master.name && ip !== undefined)
      return [{ ip, port, online: true, offset: 1000, lagS: words.number("lag", 0) ?? 0 }];
    // A master calls a replica online while it loads its copy. Such a replica has acknowledged no offset.
    if (of === master.name && ip !== undefined && words.has("syncing") && words.has("loading"))
      return [{ ip, port, online: true, offset: 0, lagS: 0 }];
    const online = kind === "replica" && of === master.name && words.text("down") === undefined && !words.has("syncing");
    if (!online || ip === undefined || words.has("unlisted")) return [];
    return [{ ip, port, online: !words.has("not-online"), offset: Number(offset ?? 1000), lagS: 0 }];
  });
}

export function outsiderOf(name: string, line: string, group: Group, pods: readonly PodFact[]): OutsiderFact {
  const pod = podOf(name, 0, { pods: {}, redis: { [name]: line }, sentinels: {} }, group.settings);
  const redis = redisOf(pod, line, group, pods) ?? { state: "unknown", forMs: 0, last: undefined };
  const address = { ip: ipOf(name), port: 6379 };
  return {
    pod: name,
    uid: pod.uid,
    address,
    createdAt: pod.createdAt,
    terminating: false,
    redis,
    open: true,
    ...(new Words(line).has("tls") && { hasTls: true }),
  };
}

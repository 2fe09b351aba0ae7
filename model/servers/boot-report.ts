/**
 * The boot report describes the data files and the configuration that the boot script found before it started Redis.
 * The script stores the report in the Redis parameter `syslog-ident` (model/names.ts).
 */
import { redisBytes } from "../settings/redis-size.ts";

/** Times are in ms since 1970 by the node's clock. Sizes are in bytes. A missing file has time 0 and size 0. */
export interface BootReport {
  readonly podUid: string;
  /** when the boot script ran */
  readonly bootedAt: number;
  readonly rdbModifiedAt: number;
  readonly rdbBytes: number;
  readonly aofModifiedAt: number;
  readonly aofBytes: number;
  /** the value of replica-serve-stale-data in the user's configuration, to be restored when a master is known */
  readonly serveStaleData: boolean;
  /** whether the server started with `appendonly yes`: then it loaded the append-only file, not the snapshot */
  readonly appendonly: boolean;
  readonly defaultUser: DefaultUser;
  /** true: the data files contain keys. If the server has no keys after its start, it did not load the files. */
  readonly holdsKeys: boolean;
  /**
   * The server has loaded an append-only file that was written to or rewritten after its creation. If it has no keys,
   * then its master had none either. Older boot scripts omit this field.
   */
  readonly isAofUsed?: true;
  /** absent: the pod has no PVC or no data, or its boot script is older */
  readonly origin?: FileOrigin;
  /** when the stop that has left these files ended. Absent after a crash, and with an older boot script */
  readonly stoppedAt?: number;
  /** where the last master's writes ended, if this server had them all when the group was stopped (docker/boot/stop-note.sh) */
  readonly final?: { readonly replid: string; readonly offset: number };
  /** A checksum of the user's settings, except those that differ from pod to pod. Older boot scripts omit it. */
  readonly configuration: string | undefined;
  /** replica-priority in the user's configuration. The server itself reports 0 until it has followed a master. */
  readonly priority: number | undefined;
  /** Whether the user has given a configuration file. Older boot scripts omit this field and the next two. */
  readonly hasConfigFile?: boolean;
  /** the settings that the user's configuration names (model/servers/start-checksums.ts); absent if they are very many */
  readonly named?: string;
  /** the users of that configuration and of its ACL file; absent if they are very many */
  readonly declaredUsers?: string;
  /** min-replicas-to-write in the user's configuration; absent: it has none */
  readonly minReplicas?: number;
  /** maxmemory in the user's configuration; absent: it has none, or the boot script is older */
  readonly maxmemory?: number | undefined;
  /** the repl-backlog-size that the boot script has chosen; 0: the server's default. Absent if the user has set one */
  readonly backlog?: number;
  /** a repair has cut off a part of the data files, and the server has not had a master since */
  readonly repaired?: true;
  /** the server has started empty, because a full copy was to replace the data of its files (handlers/decide/rules/deferred-load.ts) */
  readonly deferred?: true;
  /** the data folder, if the pod mounts a PVC and the folder is not on it. Its files then end with the pod */
  readonly outsideVolume?: string;
  /** the setting by which the user's configuration keeps other pods out, which the group has overridden */
  readonly overridden?: (typeof RESTRICTIONS)[number];
}

const RESTRICTIONS = ["port", "bind", "protected-mode"] as const;

const ORIGINS = ["saved", "copied", "received", "unknown"] as const;

/** How the loaded files came onto the volume, as the first start since it had a master has found them (docker/boot/origin.sh). */
export interface FileOrigin {
  /**
   * - "saved": they are the files that the last stop has left. After a crash: a server has written them in this place.
   * - "copied": they are other files. After a crash: their content is older than the files.
   * - "received": after a crash, the RDB file is older than its content. It is that of a full sync, or was overwritten.
   */
  readonly kind: (typeof ORIGINS)[number];
  readonly placedAt: number;
  /** the age of the data at that start */
  readonly writtenAt: number;
  /** a checksum of the files at that start. Older boot scripts omit it */
  readonly content?: string | undefined;
}

/**
 * The source of the password of the Redis user `default` (docker/boot/acl.sh).
 * - "requirepass": redis-ha sets the password.
 * - "aclfile": the user's ACL file sets it.
 * - "config": a line `user default` in the user's configuration sets it.
 */
export type DefaultUser = "requirepass" | "aclfile" | "config";

/**
 * Reads `redis-ha uid=… boot=… rdb=MTIME:BYTES aof=MTIME:BYTES stale=yes|no aof-on=yes|no
 * default-user=requirepass|aclfile|config keys=yes|no conf=CHECKSUM priority=NUMBER [aof-used=yes] [repaired=yes] [deferred=yes]
 * [origin=KIND:PLACED:WRITTEN] [stopped=TIME] [final=REPLID:OFFSET] [content=CHECKSUM]`, with times in ms. Missing fields get defaults.
 * Returns undefined if `redis-ha` or the uid is missing: the boot script did not start that process.
 */
export function parseBootReport(text: string): BootReport | undefined {
  const [word, ...pairs] = text.trim().split(/\s+/);
  if (word !== "redis-ha") return undefined;
  const field = new Map<string, string>();
  for (const pair of pairs) {
    const index = pair.indexOf("=");
    if (index > 0) field.set(pair.slice(0, index), pair.slice(index + 1));
  }
  const uid = field.get("uid");
  if (uid === undefined || uid === "") return undefined;
  const [rdbModifiedAt, rdbBytes] = numbers(field.get("rdb"));
  const [aofModifiedAt, aofBytes] = numbers(field.get("aof"));
  const [named, declaredUsers] = [field.get("named"), field.get("users")];
  const overridden = RESTRICTIONS.find((name) => name === field.get("overridden"));
  return {
    ...(overridden && { overridden }),
    podUid: uid,
    bootedAt: numbers(field.get("boot"))[0],
    rdbModifiedAt,
    rdbBytes,
    aofModifiedAt,
    aofBytes,
    serveStaleData: field.get("stale") !== "no",
    appendonly: field.get("aof-on") === "yes",
    defaultUser: defaultUser(field.get("default-user")),
    holdsKeys: field.get("keys") === "yes",
    configuration: field.get("conf"),
    priority: field.has("priority") ? numbers(field.get("priority"))[0] : undefined,
    ...(field.has("file") ? { hasConfigFile: field.get("file") === "yes" } : {}),
    ...(named === undefined ? {} : { named }),
    ...(declaredUsers === undefined ? {} : { declaredUsers }),
    ...(field.has("min-replicas") ? { minReplicas: numbers(field.get("min-replicas"))[0] } : {}),
    ...(field.has("maxmemory") && { maxmemory: redisBytes(field.get("maxmemory") ?? "") }),
    ...(field.has("backlog") ? { backlog: numbers(field.get("backlog"))[0] } : {}),
    ...(field.get("aof-used") === "yes" && { isAofUsed: true }),
    ...originOf(field.get("origin"), field.get("content")),
    ...(field.has("stopped") && { stoppedAt: numbers(field.get("stopped"))[0] }),
    ...finalOf(field.get("final")),
    ...(field.get("repaired") === "yes" && { repaired: true }),
    ...(field.get("deferred") === "yes" && { deferred: true }),
    ...(field.has("outside-volume") && { outsideVolume: (field.get("outside-volume") ?? "").slice(0, MAX_FOLDER_LENGTH) }),
  };
}

const MAX_FOLDER_LENGTH = 128;

function originOf(text = "", content?: string): Pick<BootReport, "origin"> {
  const kind = ORIGINS.find((word) => text.startsWith(`${word}:`));
  if (kind === undefined) return {};
  const [placedAt, writtenAt] = numbers(text.slice(kind.length + 1));
  return { origin: { kind, placedAt, writtenAt, ...(content && { content }) } };
}

function finalOf(text = ""): Pick<BootReport, "final"> {
  const [, replid, offset] = /^(\w{1,40}):(\d{1,15})$/.exec(text) ?? [];
  return replid === undefined ? {} : { final: { replid, offset: Number(offset) } };
}

function defaultUser(text: string | undefined): DefaultUser {
  return text === "aclfile" || text === "config" ? text : "requirepass";
}

function numbers(text: string | undefined): [number, number] {
  const [first, second] = (text ?? "").split(":").map((part) => Number.parseInt(part, 10));
  return [finite(first), finite(second)];
}

/**
 * The latest time that a Date can hold, in ms since 1970. A hostile server may send a later time, and formatting that
 * time would throw.
 */
const LATEST = 8.64e15;

function finite(value: number | undefined): number {
  return value === undefined || !(value >= 0 && value <= LATEST) ? 0 : value;
}

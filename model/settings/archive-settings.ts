/**
 * The settings of the archive: the values of its annotations, and how the webhook passes them to the sidecar
 * (docs/archive.md). Pure.
 */

import { ENV, INJECTED, REDIS_PORT } from "../names.ts";
import { formatDuration, UNIT_MS } from "./duration.ts";

/** A folder in an S3 store, from `s3://BUCKET/PATH?OPTION=VALUE&…`. */
export interface StoreLocation {
  readonly kind: "s3";
  readonly bucket: string;
  /** without a slash at either end; "" is the root of the bucket */
  readonly path: string;
  /** an http or https URL without a slash at its end; absent: AWS */
  readonly endpoint?: string;
  /** absent: AWS_REGION of the pod, or us-east-1 */
  readonly region?: string;
  /** the bucket is in the path of a request, not in its host name. The default is true if there is an endpoint */
  readonly pathStyle: boolean;
  /** server-side encryption */
  readonly sse?: "AES256" | "aws:kms";
  /** only with `sse` aws:kms */
  readonly kmsKey?: string;
  /** which history to restore if two groups have written to this folder */
  readonly history?: string;
  /** how often a recorder stores its writes, and a standby looks for them */
  readonly intervalMs?: number;
}

/** A Redis outside of the group, from `redis://HOST:PORT` or `rediss://HOST:PORT`. */
export interface RedisLocation {
  readonly kind: "redis";
  /** an IPv6 address has no brackets */
  readonly host: string;
  readonly port: number;
  readonly tls: boolean;
}

export type SourceLocation = StoreLocation | RedisLocation;

/** The part of `GroupSettings` that the archive's annotations give. All fields are absent in a group without them. */
export interface ArchiveSettings {
  readonly archive?: StoreLocation;
  /** the name of a Secret; absent: the pod's workload identity */
  readonly archiveSecret?: string;
  /** absent: RETENTION.defaultMs */
  readonly archiveRetentionMs?: number;
  readonly from?: SourceLocation;
  /** the name of a Secret; absent: see `sourceSecret` */
  readonly fromSecret?: string;
  /** ms since 1970; absent: the end of the source archive */
  readonly fromTimeMs?: number;
  readonly fromFollow?: true;
}

/** Whether the Redis pods of a group with these settings get the sidecar. */
export const hasArchiver = ({ archive, from }: ArchiveSettings): boolean => archive !== undefined || from !== undefined;

/** Whether a new group follows its source until `redis-ha promote`. */
export const follows = ({ from, fromFollow }: ArchiveSettings): boolean =>
  from !== undefined && (from.kind === "redis" || fromFollow === true);

/** The Secret with the credentials for `from`. Those of a store are never sent to a Redis. */
export const sourceSecret = ({ from, fromSecret, archiveSecret }: ArchiveSettings): string | undefined =>
  from === undefined ? undefined : (fromSecret ?? (from.kind === "s3" ? archiveSecret : undefined));

export const RETENTION = { defaultMs: 7 * UNIT_MS.d, minimumMs: UNIT_MS.m, maximumMs: 3_650 * UNIT_MS.d } as const;

/** With a longer interval, the alert RedisHaArchiveBehind would fire. */
const INTERVAL = { minimumMs: 100, maximumMs: UNIT_MS.m } as const;

/** The sidecar's container, volumes and folders. */
export const ARCHIVER = {
  container: "redis-ha-archiver",
  /** the program in its image, for `exec` */
  program: ["/usr/local/bin/node", "/app/redis-ha.cjs"],
  /** optional secret volumes; each key is a file, which the kubelet replaces when the Secret changes */
  archiveSecretVolume: "redis-ha-archive-secret",
  archiveSecretPath: "/redis-ha-archive-secret",
  fromSecretVolume: "redis-ha-from-secret",
  fromSecretPath: "/redis-ha-from-secret",
  /** the only writable folder, in the pod's emptyDir; it holds a received file and outlives the container */
  workPath: `${INJECTED.mountPath}/archiver`,
} as const;

export const ARCHIVER_VOLUMES = [ARCHIVER.archiveSecretVolume, ARCHIVER.fromSecretVolume] as const;

/** The program's image that belongs to a boot image, if the name tells: REGISTRY/redis-ha:1 for REGISTRY/redis-ha-boot:1. */
export function imageBeside(bootImage: string): string | undefined {
  const [, repository, tag = ""] = /^([^@]+)-boot(:[-\w.]+)?$/.exec(bootImage) ?? [];
  return repository === undefined ? undefined : `${repository}${tag}`;
}

/** The keys of the Secrets, and so the names of the files in their folders. Each is optional. */
export const SECRET_FILES = {
  accessKeyId: "AWS_ACCESS_KEY_ID",
  secretAccessKey: "AWS_SECRET_ACCESS_KEY",
  sessionToken: "AWS_SESSION_TOKEN",
  authority: "ca.crt",
  username: "username",
  password: "password",
} as const;

/** The sidecar's own variables. It also reads some of ENV, see `settingsFromEnv`. Empty means absent. */
export const ARCHIVER_ENV = {
  namespace: "REDIS_HA_NAMESPACE",
  archive: "REDIS_HA_ARCHIVE_URL",
  archiveSecretFolder: "REDIS_HA_ARCHIVE_SECRET_FOLDER",
  retentionMs: "REDIS_HA_ARCHIVE_RETENTION_MS",
  from: "REDIS_HA_FROM_URL",
  fromSecretFolder: "REDIS_HA_FROM_SECRET_FOLDER",
  fromTime: "REDIS_HA_FROM_TIME",
  fromFollow: "REDIS_HA_FROM_FOLLOW",
  workFolder: "REDIS_HA_WORK_FOLDER",
  spoolBytes: "REDIS_HA_SPOOL_BYTES",
  /** as in the boot scripts, for tests that run several pods on one machine */
  address: "REDIS_HA_LOCAL",
} as const;

/** What the sidecar knows. */
export interface ArchiverSettings {
  readonly namespace: string;
  readonly cluster: string;
  readonly podUid: string;
  /** the only address of the pod's Redis and of the archiver; absent: they listen on all */
  readonly address?: string;
  /** the port of the pod's Redis */
  readonly port: number;
  /** the password of the user `default` when the container started; absent with `auth: none` */
  readonly password?: string;
  /** the password of USER.system; present only with `users: separate` */
  readonly systemPassword?: string;
  /** the folder of TLS_FILES; absent: the group does not use TLS */
  readonly tlsFolder?: string;
  readonly workFolder: string;
  /** how much of the pod's limit of ephemeral storage the recorder may use; absent: the pod has no limit */
  readonly spoolBytes?: number;
  readonly archive?: {
    readonly location: StoreLocation;
    /** the folder of SECRET_FILES, empty while the Secret is missing; absent: workload identity */
    readonly secretFolder?: string;
    readonly retentionMs: number;
  };
  readonly from?: {
    readonly location: SourceLocation;
    readonly secretFolder?: string;
    /** ms since 1970 */
    readonly timeMs?: number;
    /** always true for a Redis */
    readonly follow: boolean;
  };
  /**
   * One message for each invalid variable. Its part (`archive` or `from`) is absent, which must not be mistaken for an
   * empty store.
   */
  readonly problems: readonly string[];
}

/** Reads the sidecar's settings. Never throws, because the sidecar must keep running to report its problems. */
export function settingsFromEnv(env: Readonly<Record<string, string | undefined>>): ArchiverSettings {
  const problems: string[] = [];
  const text = (name: string): string | undefined => env[name] || undefined;
  /** @returns null if the variable is invalid */
  const read = <T>(name: string, parse: (value: string) => T | undefined): T | undefined | null => {
    const given = text(name);
    const value = given === undefined ? undefined : (parse(given) ?? null);
    if (value === null) problems.push(`the variable ${name} is invalid`);
    return value;
  };
  const positive = (value: string): number | undefined => (/^[1-9][0-9]{0,14}$/.test(value) ? Number(value) : undefined);
  const [store, retentionMs] = [read(ARCHIVER_ENV.archive, parseStore), read(ARCHIVER_ENV.retentionMs, positive)];
  const [source, timeMs] = [read(ARCHIVER_ENV.from, parseSource), read(ARCHIVER_ENV.fromTime, parseTime)];
  const archive =
    store && retentionMs !== null
      ? {
          location: store,
          retentionMs: retentionMs ?? RETENTION.defaultMs,
          ...present({ secretFolder: text(ARCHIVER_ENV.archiveSecretFolder) }),
        }
      : undefined;
  const from =
    source && timeMs !== null
      ? {
          location: source,
          follow: source.kind === "redis" || text(ARCHIVER_ENV.fromFollow) === "true",
          ...present({ secretFolder: text(ARCHIVER_ENV.fromSecretFolder), timeMs }),
        }
      : undefined;
  return {
    namespace: text(ARCHIVER_ENV.namespace) ?? "",
    cluster: text(ENV.cluster) ?? "",
    podUid: text(ENV.podUid) ?? "",
    port: read(ENV.port, positive) ?? REDIS_PORT,
    workFolder: text(ARCHIVER_ENV.workFolder) ?? ARCHIVER.workPath,
    ...present({
      address: text(ARCHIVER_ENV.address),
      spoolBytes: read(ARCHIVER_ENV.spoolBytes, positive) ?? undefined,
      password: text(ENV.password),
      systemPassword: text(ENV.systemPassword),
      tlsFolder: text(ENV.tlsFolder),
      archive,
      from,
    }),
    problems,
  };
}

/** The variables from which `settingsFromEnv` reads these settings back. */
export function envOfSettings(settings: ArchiveSettings): Record<string, string> {
  const { archive, archiveSecret, archiveRetentionMs, from, fromTimeMs, fromFollow } = settings;
  const values = {
    [ARCHIVER_ENV.archive]: archive && formatLocation(archive),
    [ARCHIVER_ENV.archiveSecretFolder]: archive && archiveSecret && ARCHIVER.archiveSecretPath,
    [ARCHIVER_ENV.retentionMs]: archiveRetentionMs?.toString(),
    [ARCHIVER_ENV.from]: from && formatLocation(from),
    [ARCHIVER_ENV.fromSecretFolder]: sourceSecret(settings) && ARCHIVER.fromSecretPath,
    [ARCHIVER_ENV.fromTime]: fromTimeMs === undefined ? undefined : new Date(fromTimeMs).toISOString(),
    [ARCHIVER_ENV.fromFollow]: fromFollow && "true",
  };
  return present(values);
}

/** The reverse of `envOfSettings`, without the names of the Secrets. */
export function settingsOfEnv(env: Readonly<Record<string, string | undefined>>): ArchiveSettings {
  const { archive, from } = settingsFromEnv(env);
  return present({
    archive: archive?.location,
    archiveRetentionMs: env[ARCHIVER_ENV.retentionMs] ? archive?.retentionMs : undefined,
    from: from?.location,
    fromTimeMs: from?.timeMs,
    fromFollow: env[ARCHIVER_ENV.fromFollow] === "true" ? (true as const) : undefined,
  });
}

/** A location, or what is wrong with its URL. The problem never quotes the URL, which might contain a password. */
export type ReadLocation<T> = T | { readonly problem: string };

const MAX_URL_LENGTH = 1_000;
const NO_CREDENTIALS = "a user or password does not belong in the URL; put it in a Secret";
const BUCKET = /^[a-z0-9][-a-z0-9._]{1,61}[a-z0-9]$/;
/** The characters that every store, and the expansion of `$(NAME)` in a pod's variables, leave as they are. */
const PATH_PART = /^[-\w.=+]+$/;

const OPTIONS: Readonly<Record<string, { readonly valid: (value: string) => boolean; readonly allowed: string }>> = {
  endpoint: {
    valid: (value) => /^https?:\/\/([-\w.]+|\[[0-9a-f:]+\])(:\d+)?(\/[-\w./]*)?$/i.test(value) && URL.canParse(value),
    allowed: "a URL such as https://s3.example.com:9000",
  },
  region: { valid: (value) => /^[-\w]{1,63}$/.test(value), allowed: "a name such as eu-central-1" },
  "path-style": { valid: (value) => value === "true" || value === "false", allowed: "true or false" },
  sse: { valid: (value) => value === "AES256" || value === "aws:kms", allowed: "AES256 or aws:kms" },
  "kms-key": { valid: (value) => /^[-\w:/]+$/.test(value), allowed: "the ID, alias or ARN of a key" },
  history: { valid: (value) => /^[-\w.]{1,100}$/.test(value), allowed: "a name that `redis-ha archive` shows" },
  interval: { valid: (value) => parseLength(value, INTERVAL) !== undefined, allowed: "a time from 100ms to 1m, such as 10s" },
};

export function readStore(given: string): ReadLocation<StoreLocation> {
  // A block of YAML ends with a line break.
  const text = given.trim();
  if (text.length > MAX_URL_LENGTH) return { problem: `the URL has more than ${MAX_URL_LENGTH} characters` };
  const [, bucket, folder = "", query = ""] = /^s3:\/\/([^/?]*)([^?]*)(?:\?(.*))?$/.exec(text) ?? [];
  if (bucket === undefined) return { problem: "the URL must begin with s3://" };
  if (text.includes("@")) return { problem: NO_CREDENTIALS };
  if (!BUCKET.test(bucket))
    return {
      problem: "a bucket's name has 3 to 63 lower-case letters, digits, '-' or '.'; the store's address goes in ?endpoint=",
    };
  const path = folder.replace(/^\/|\/$/g, "");
  if (path !== "" && !path.split("/").every((part) => PATH_PART.test(part) && !/^\.+$/.test(part)))
    return { problem: "the path may have letters, digits and - _ . = + between single slashes" };

  const options = new Map<string, string>();
  for (const [name, value] of new URLSearchParams(query)) {
    const option = Object.hasOwn(OPTIONS, name) ? OPTIONS[name] : undefined;
    if (option === undefined)
      return { problem: `${JSON.stringify(name.slice(0, 20))} is not an option; there are ${Object.keys(OPTIONS).join(", ")}` };
    if (options.has(name)) return { problem: `the option ${name} is given twice` };
    if (!option.valid(value)) return { problem: `the option ${name} must be ${option.allowed}` };
    options.set(name, value);
  }
  const [endpoint, kmsKey, pathStyle] = [options.get("endpoint"), options.get("kms-key"), options.get("path-style")];
  const sse = (options.get("sse") ?? (kmsKey && "aws:kms")) as StoreLocation["sse"];
  if (kmsKey !== undefined && sse !== "aws:kms") return { problem: "the option kms-key needs sse=aws:kms" };
  return {
    kind: "s3",
    bucket,
    path,
    pathStyle: pathStyle === undefined ? endpoint !== undefined : pathStyle === "true",
    ...present({
      endpoint: endpoint?.replace(/\/+$/, ""),
      region: options.get("region"),
      sse,
      kmsKey,
      history: options.get("history"),
      intervalMs: parseLength(options.get("interval") ?? "", INTERVAL),
    }),
  };
}

export function readSourceLocation(given: string): ReadLocation<SourceLocation> {
  const text = given.trim();
  if (text.startsWith("s3://")) return readStore(text);
  if (!/^rediss?:\/\//.test(text)) return { problem: "the URL must begin with s3://, redis:// or rediss://" };
  if (text.includes("@")) return { problem: NO_CREDENTIALS };
  const [, name, address, port = String(REDIS_PORT), rest] =
    /^rediss?:\/\/(?:([-\w.]{1,253})|\[([0-9a-fA-F:.]{2,45})\])(?::(\d{1,5}))?([/?].*)?$/.exec(text) ?? [];
  const host = name ?? address;
  if (host === undefined || Number(port) < 1 || Number(port) > 65_535)
    return { problem: "the URL needs a host and may have a port from 1 to 65535" };
  if (rest !== undefined && rest !== "/")
    return { problem: "the URL takes no database and no options: all databases are copied" };
  return { kind: "redis", host, port: Number(port), tls: text.startsWith("rediss:") };
}

const valid = <T extends SourceLocation>(read: ReadLocation<T>): T | undefined => ("problem" in read ? undefined : read);

export const parseStore = (text: string): StoreLocation | undefined => valid(readStore(text));
export const parseSource = (text: string): SourceLocation | undefined => valid(readSourceLocation(text));

/** The location without its options, for messages. */
export function shortLocation(location: SourceLocation): string {
  if (location.kind === "s3") return `s3://${location.bucket}${location.path && "/"}${location.path}`;
  const { host, port, tls } = location;
  return `${tls ? "rediss" : "redis"}://${host.includes(":") ? `[${host}]` : host}:${port}`;
}

/** The URL that `parseSource` reads back. */
export function formatLocation(location: SourceLocation): string {
  if (location.kind === "redis") return shortLocation(location);
  const { endpoint, region, pathStyle, sse, kmsKey, history, intervalMs } = location;
  const interval = intervalMs && formatDuration(intervalMs);
  const style = pathStyle === (endpoint !== undefined) ? undefined : String(pathStyle);
  const options = present({ endpoint, region, "path-style": style, sse, "kms-key": kmsKey, history, interval });
  const query = Object.entries(options).map(([name, value]) => `${name}=${value}`);
  return `${shortLocation(location)}${query.length > 0 ? "?" : ""}${query.join("&")}`;
}

/** Reads `90m`, `1.5h` or `1w`. A bare number is refused, because a wrong guess of its unit would delete data. */
function parseLength(text: string, { minimumMs, maximumMs }: { minimumMs: number; maximumMs: number }): number | undefined {
  const [, count, unit] = /^(\d{1,9}(?:\.\d{1,3})?)(ms|[smhdw])$/.exec(text.trim()) ?? [];
  const ms = Math.round(Number(count) * UNIT_MS[unit as keyof typeof UNIT_MS]);
  return ms >= minimumMs && ms <= maximumMs ? ms : undefined;
}

export const parseRetention = (text: string): number | undefined => parseLength(text, RETENTION);

/** Reads Unix seconds or ms, or a time of RFC 3339 with its zone, such as 2026-03-01T12:00:00Z. Returns ms since 1970. */
export function parseTime(given: string): number | undefined {
  const text = given.trim();
  const [, seconds, fraction = "", millis] = /^@?(\d{10})(?:\.(\d{1,9})|(\d{3}))?$/.exec(text) ?? [];
  if (seconds !== undefined) return Number(seconds + (millis ?? fraction.padEnd(3, "0").slice(0, 3)));
  const [, day] = /^(\d{4}-\d\d-\d\d)T\d\d:\d\d(:\d\d(\.\d{1,9})?)?(Z|[+-]\d\d:\d\d)$/.exec(text) ?? [];
  const ms = Date.parse(text);
  if (day === undefined || !(ms >= 0)) return undefined;
  // Date.parse takes 30 February for a day in March.
  return new Date(`${day}T00:00Z`).toISOString().startsWith(day) ? ms : undefined;
}

/** Drops the fields that are undefined. */
function present<T extends object>(fields: T): { [K in keyof T]?: Exclude<T[K], undefined> } {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as never;
}

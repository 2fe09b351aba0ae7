/**
 * Defines each annotation that a user can write on a workload or its pods. The webhook, the handlers, the command
 * `redis-ha explain` and the documentation all use this table, so they allow the same values.
 */

import { ANNOTATION, PLACEHOLDER, REDIS_PORT, USERS_FILE } from "../names.ts";
import {
  containerName,
  dnsLabel,
  duration,
  oneOf,
  parseAuth,
  parseResources,
  secretNamed,
  secretOf,
  sentinelMasterName,
  storageClassName,
  storageSize,
  volumeName,
  volumeNames,
  wholeNumber,
  wholeSeconds,
} from "./annotation-values.ts";
import {
  parseRetention,
  parseSource,
  parseStore,
  parseTime,
  RETENTION,
  readSourceLocation,
  readStore,
} from "./archive-settings.ts";
import { formatDuration } from "./duration.ts";

export type Role = "auto" | "master" | "replica" | "sentinel";

export interface AnnotationRow<T> {
  /** the full annotation key */
  readonly key: string;
  /** the field of `GroupSettings` (settings.ts) that gets the value */
  readonly setting: string;
  /** "group": the handlers warn if the pods of a group have different values. "pod": each pod may have its own value */
  readonly scope: "group" | "pod";
  /**
   * Where the handlers read the value of a running pod. A user can change a running pod's annotations, but not its spec.
   * - "annotation": from the annotation.
   * - "annotation-or-env": the same, but from the variable of the same name in `ENV` while the pod's annotations are invalid.
   * - "spec": only from what the webhook wrote into the spec. Use this if the value affects security or the safety of data,
   *   as the name of a Secret does. handlers/observe/watch/pod-spec.ts then needs a reader for it.
   */
  readonly readFrom: "annotation" | "annotation-or-env" | "spec";
  /** parses the annotation's value; returns undefined if the value is not allowed */
  readonly parse: (text: string) => T | undefined;
  /** the allowed values, worded to complete the error message "... is not allowed; use ..." */
  readonly allowed: string;
  /** for values that may contain a password: says what is wrong without quoting the value */
  readonly problem?: (text: string) => string | undefined;
  /** the default, if it is a fixed value (`defaultsTo`); absent: there is none, or it depends on other settings */
  readonly defaultValue?: T;
  /** describes the default for people; the text is not always a valid value */
  readonly defaultText: string;
  readonly description: string;
}

/**
 * The smallest allowed down-after. Sentinel may need 1 s to connect to a new master. Below this limit, Sentinel
 * would report the new master as down before it has connected, and failovers would repeat for ever.
 */
export const DOWN_AFTER_FLOOR_MS = 2_000;
export const DOWN_AFTER_DEFAULT_MS = 5_000;
const FAILOVER_TIMEOUT_DEFAULT_MS = 10_000;
export const FAILOVER_TIMEOUT_FLOOR_MS = 1_000;
/**
 * With asynchronous durability, the default of `min-replicas-max-lag` stays between these two values (`maxLagDefaultS`
 * in settings.ts).
 */
export const MAX_LAG_FLOOR_S = 2;
export const MAX_LAG_CEILING_S = 10;
/**
 * The default of `min-replicas-max-lag` with `durability: replicated`. Redis cannot check a shorter lag, because
 * replicas report once a second (docs/design/failover.md).
 */
export const MAX_LAG_REPLICATED_S = 1;
export const MIN_REPLICAS_REPLICATED = 1;
export const RECOVERY_WAIT_DEFAULT_MS = 120_000;
export const CLUSTER_NAME_LENGTH = 40;

const DAY_MS = 24 * 3_600_000;
const DURATION = "such as 2500ms, 5s or 2m, or bare milliseconds";

/** The two columns of a fixed default. */
const defaultsTo = <const T>(defaultValue: T, defaultText = String(defaultValue)) => ({ defaultValue, defaultText });

const problemOf = (read: object): string | undefined => ("problem" in read ? String(read.problem) : undefined);

export const TABLE = {
  cluster: {
    key: ANNOTATION.cluster,
    setting: "cluster",
    scope: "pod",
    readFrom: "annotation-or-env",
    // Services are named after the group. In some supported versions of Kubernetes the name of a Service must start
    // with a letter (DNS-1035).
    parse: (text: string) => dnsLabel(text, CLUSTER_NAME_LENGTH),
    allowed: `a DNS label: lower-case letters, digits and '-', starting with a letter, at most ${CLUSTER_NAME_LENGTH} characters`,
    defaultText: "required",
    description: "The group's name. Pods of one namespace with the same value form a group.",
  },
  role: {
    key: ANNOTATION.role,
    setting: "role",
    scope: "pod",
    readFrom: "annotation-or-env",
    parse: oneOf("auto", "master", "replica", "sentinel"),
    allowed: "auto, master, replica or sentinel",
    ...defaultsTo("auto"),
    description: "Needed only in a group of [several Deployments](sizing.md#separate-deployments-for-sentinels-and-replicas).",
  },
  sentinel: {
    key: ANNOTATION.sentinel,
    setting: "sentinel",
    scope: "pod",
    readFrom: "annotation",
    parse: oneOf("sidecar", "none"),
    allowed: "sidecar or none",
    defaultText: "sidecar for role auto, none for role master and replica",
    description: "Whether a Redis pod also runs a sentinel.",
  },
  replicas: {
    key: ANNOTATION.replicas,
    setting: "replicas",
    scope: "pod",
    readFrom: "annotation",
    parse: wholeNumber(2, 100),
    allowed: "a whole number from 2 to 100",
    defaultText: "the workload's own number",
    description:
      "The number of pods. Changing it resizes the group. It overrides `replicas: 1` in a manifest, but no other number.",
  },
  quorum: {
    key: ANNOTATION.quorum,
    setting: "quorum",
    scope: "group",
    readFrom: "annotation",
    parse: wholeNumber(1, 1_000),
    allowed: "a whole number from 1 to 1000",
    defaultText: "more than half of the sentinels; 2 in a group of one pod",
    description: "How many sentinels must report a silent master as down before a failover.",
  },
  downAfter: {
    key: ANNOTATION.downAfter,
    setting: "downAfterMs",
    scope: "group",
    readFrom: "annotation",
    parse: duration(DOWN_AFTER_FLOOR_MS),
    allowed: `a duration of at least 2s, ${DURATION} (below 2s stock Sentinel takes a new, healthy master for down and fails over again and again)`,
    ...defaultsTo(DOWN_AFTER_DEFAULT_MS, formatDuration(DOWN_AFTER_DEFAULT_MS)),
    description: "How long a master may be silent before Sentinel reports it as down. A crash is noticed at once.",
  },
  guard: {
    key: ANNOTATION.guard,
    setting: "guard",
    scope: "group",
    readFrom: "annotation",
    parse: oneOf("enabled", "disabled"),
    allowed: "enabled or disabled",
    defaultText: "enabled; disabled if down-after is not the default",
    description: "The [guard](guard.md) replaces a lost master sooner, and a busy one later.",
  },
  failoverTimeout: {
    key: ANNOTATION.failoverTimeout,
    setting: "failoverTimeoutMs",
    scope: "group",
    readFrom: "annotation",
    parse: duration(FAILOVER_TIMEOUT_FLOOR_MS),
    allowed: `a duration of at least 1s, ${DURATION}`,
    ...defaultsTo(FAILOVER_TIMEOUT_DEFAULT_MS, formatDuration(FAILOVER_TIMEOUT_DEFAULT_MS)),
    description: "A failed failover is tried again after twice this time.",
  },
  parallelSyncs: {
    key: ANNOTATION.parallelSyncs,
    setting: "parallelSyncs",
    scope: "group",
    readFrom: "annotation",
    parse: wholeNumber(1, 1_000),
    allowed: "a whole number from 1 to 1000",
    defaultText: "all replicas at once",
    description: "How many replicas may sync at once after a failover.",
  },
  durability: {
    key: ANNOTATION.durability,
    setting: "minReplicasIsMinimum",
    scope: "group",
    readFrom: "annotation",
    parse: oneOf("asynchronous", "replicated"),
    allowed: "asynchronous or replicated",
    ...defaultsTo("asynchronous"),
    description: "With `replicated`, writes need [a replica that has just reported](promise.md#replicated-durability).",
  },
  minReplicasToWrite: {
    key: ANNOTATION.minReplicasToWrite,
    setting: "minReplicasToWrite",
    scope: "group",
    readFrom: "annotation",
    parse: wholeNumber(0, 1_000),
    allowed: "a whole number from 0 to 1000",
    defaultText: "half of the other Redis pods, rounded down; at least 1 when durability is replicated",
    description: "How many replicas the master needs to accept writes. The default stops a master in a minority.",
  },
  minReplicasMaxLag: {
    key: ANNOTATION.minReplicasMaxLag,
    setting: "minReplicasMaxLagS",
    scope: "group",
    readFrom: "annotation",
    parse: wholeSeconds,
    // A bare number means seconds here, unlike in the other rows: redis.conf has the same setting in seconds.
    allowed: "whole seconds, such as 10s, or a bare number of seconds as in redis.conf; at least 1s",
    defaultText: `down-after less 2s, from ${MAX_LAG_FLOOR_S}s to ${MAX_LAG_CEILING_S}s; ${MAX_LAG_REPLICATED_S}s when durability is replicated`,
    description:
      "A replica that is silent for longer does not count. An armed guard [raises the default](guard.md#slow-commands).",
  },
  container: {
    key: ANNOTATION.container,
    setting: "container",
    scope: "pod",
    readFrom: "annotation",
    parse: containerName,
    allowed: "the name of a container of the pod",
    defaultText: "the only one, or the one that looks like Redis or Valkey",
    description: "The container that runs Redis, or Sentinel.",
  },
  port: {
    key: ANNOTATION.port,
    setting: "port",
    scope: "group",
    readFrom: "annotation-or-env",
    // Refuse PLACEHOLDER.port. A Redis without a master uses that port on localhost as its dummy master. A Redis that
    // listened there would replicate from itself.
    parse: (text: string) => (text === String(PLACEHOLDER.port) ? undefined : wholeNumber(1, 65_535)(text)),
    allowed: `a port number from 1 to 65535, other than ${PLACEHOLDER.port}`,
    ...defaultsTo(REDIS_PORT),
    description: "The port on which Redis listens.",
  },
  auth: {
    key: ANNOTATION.auth,
    setting: "auth",
    scope: "group",
    readFrom: "spec",
    parse: parseAuth,
    allowed: "generated, none, container, or secret:NAME/KEY (a Secret of the same namespace)",
    ...defaultsTo({ kind: "generated" }, "generated: a random password in the Secret CLUSTER-redis-ha"),
    description: "The group's [password](password.md). `container` uses the one that your container sets, if any.",
  },
  authOptional: {
    key: ANNOTATION.authOptional,
    setting: "authOptional",
    scope: "group",
    readFrom: "spec",
    parse: oneOf("true", "false"),
    allowed: "true or false",
    ...defaultsTo("false"),
    description: "Lets everybody in while you [add or remove a password](password.md#add-a-password-to-a-running-group).",
  },
  users: {
    key: ANNOTATION.users,
    setting: "users",
    scope: "group",
    readFrom: "spec",
    parse: oneOf("shared", "separate"),
    allowed: "shared or separate",
    ...defaultsTo("shared"),
    description:
      "`separate` takes [administrative commands](password.md#separate-users-for-applications) away from applications.",
  },
  usersFrom: {
    key: ANNOTATION.usersFrom,
    setting: "usersFromSecret",
    scope: "group",
    readFrom: "spec",
    parse: secretOf,
    allowed: `secret:NAME (a Secret of the same namespace with the key ${USERS_FILE}, in the format of a Redis ACL file)`,
    defaultText: "no more users",
    description: "[A user for each application](password.md#a-user-for-each-application). Changes need no restart.",
  },
  masterService: {
    key: ANNOTATION.masterService,
    setting: "masterService",
    scope: "group",
    readFrom: "annotation",
    parse: (text: string) => dnsLabel(text, 63),
    allowed: "the name of a Service of the same namespace",
    defaultText: "CLUSTER-master",
    description: "Your Service that becomes [the master Service](#the-master-service).",
  },
  masterName: {
    key: ANNOTATION.masterName,
    setting: "masterName",
    scope: "group",
    readFrom: "spec",
    parse: sentinelMasterName,
    allowed: "1 to 63 letters, digits, - or _",
    defaultText: "NAMESPACE.CLUSTER",
    description:
      "The name for [clients of Sentinel](clients.md#applications-that-connect-through-sentinel). It cannot change while the group runs.",
  },
  promotion: {
    key: ANNOTATION.promotion,
    setting: "promotion",
    scope: "group",
    readFrom: "annotation",
    parse: oneOf("direct", "sentinel"),
    allowed: "direct or sentinel",
    ...defaultsTo("direct"),
    description: "Who chooses and promotes a replica: redis-ha with the sentinels' votes, or Sentinel itself.",
  },
  recovery: {
    key: ANNOTATION.recovery,
    setting: "recovery",
    scope: "group",
    readFrom: "annotation",
    parse: oneOf("auto", "manual"),
    allowed: "auto or manual",
    ...defaultsTo("auto"),
    description: "Who chooses the master [after all pods were down](recovery.md): redis-ha, or you.",
  },
  recoveryWait: {
    key: ANNOTATION.recoveryWait,
    setting: "recoveryWaitMs",
    scope: "group",
    readFrom: "annotation",
    parse: duration(0),
    allowed: `a duration, ${DURATION}`,
    ...defaultsTo(RECOVERY_WAIT_DEFAULT_MS, formatDuration(RECOVERY_WAIT_DEFAULT_MS)),
    description: "How long a recovery waits for missing pods. By default, the last master's PVC has no limit.",
  },
  priority: {
    key: ANNOTATION.priority,
    setting: "priority",
    scope: "pod",
    readFrom: "annotation-or-env",
    parse: wholeNumber(0, 2_147_483_647),
    allowed: "a whole number from 0 to 2147483647",
    defaultText: "the user's replica-priority (100)",
    description:
      "The lowest wins among equally good replicas; Sentinel compares it first. A pod with 0 becomes the master only in a first start or a recovery.",
  },
  networkPolicy: {
    key: ANNOTATION.networkPolicy,
    setting: "networkPolicy",
    scope: "group",
    readFrom: "annotation",
    parse: oneOf("auto", "none", "namespace", "labelled"),
    allowed: "auto, none, namespace or labelled",
    ...defaultsTo("auto"),
    description: "Which [NetworkPolicies](#network-access) redis-ha creates.",
  },
  disruptionBudget: {
    key: ANNOTATION.disruptionBudget,
    setting: "disruptionBudget",
    scope: "group",
    readFrom: "annotation",
    parse: (text: string) => (text === "none" ? text : wholeNumber(1, 1_000)(text)),
    allowed: "a whole number from 1 to 1000, or none (0 would hold up every drain for ever)",
    ...defaultsTo(1),
    description: "How many Redis pods may be evicted at once. Your own PodDisruptionBudget takes precedence.",
  },
  spread: {
    key: ANNOTATION.spread,
    setting: "spread",
    scope: "group",
    readFrom: "annotation",
    parse: oneOf("prefer", "require", "none"),
    allowed: "prefer, require or none",
    ...defaultsTo("prefer"),
    description:
      "[Spreads the pods](production.md#rebalancing) over nodes, then zones. Your own spread constraints or `podAntiAffinity` stay.",
  },
  injectedResources: {
    key: ANNOTATION.injectedResources,
    setting: "injectedResources",
    scope: "pod",
    readFrom: "annotation",
    parse: parseResources,
    allowed: "a list of at most 16 resources and quantities, such as cpu=100m,memory=128Mi",
    defaultText: "small requests and memory limits",
    description: "The requests and limits of each added container.",
  },
  exporter: {
    key: ANNOTATION.exporter,
    setting: "exporter",
    scope: "pod",
    readFrom: "annotation",
    parse: oneOf("true", "false"),
    allowed: "true or false",
    ...defaultsTo("false"),
    description: "Adds [redis_exporter](monitoring.md#add-redis_exporter) to each Redis pod.",
  },
  expose: {
    key: ANNOTATION.expose,
    setting: "expose",
    scope: "group",
    readFrom: "annotation",
    parse: oneOf("none", "NodePort", "LoadBalancer"),
    allowed: "none, NodePort or LoadBalancer",
    ...defaultsTo("none"),
    description: "The type of the master Service, for [outside clients](clients.md#clients-outside-the-cluster).",
  },
  tls: {
    key: ANNOTATION.tls,
    setting: "tlsSecret",
    scope: "group",
    readFrom: "spec",
    parse: secretOf,
    allowed: "secret:NAME (a Secret of the same namespace with the keys tls.crt, tls.key and ca.crt, as cert-manager makes it)",
    defaultText: "no TLS",
    description: "All connections use only [TLS](tls.md), on the same ports.",
  },
  adoption: {
    key: ANNOTATION.adoption,
    setting: "adoption",
    scope: "pod",
    readFrom: "annotation",
    parse: oneOf("copy", "restart", "start-empty"),
    allowed: "copy, restart or start-empty",
    defaultText: "copy, or restart if no second pod can start",
    description: "[How a running Redis becomes a group](adoption.md#set-ups).",
  },
  emptyDir: {
    key: ANNOTATION.emptyDir,
    setting: "emptyDir",
    scope: "pod",
    readFrom: "annotation",
    parse: volumeNames,
    allowed: "up to 8 names of volumes, with commas",
    defaultText: "none",
    description: "Replaces these volumes with an emptyDir, so their data ends with the last pod.",
  },
  claimPerPod: {
    key: ANNOTATION.claimPerPod,
    setting: "claimPerPod",
    scope: "pod",
    readFrom: "annotation",
    parse: volumeName,
    allowed: "the name of a volume",
    defaultText: "set by an adoption",
    description: "Replaces a shared `hostPath`, `nfs` volume or StatefulSet's PVC with [a PVC per pod](adoption.md#volumes).",
  },
  claimSize: {
    key: ANNOTATION.claimSize,
    setting: "claimSize",
    scope: "pod",
    readFrom: "annotation",
    parse: storageSize,
    allowed: "a size such as 500Mi or 8Gi",
    defaultText: "the size of the template's PVC",
    description: "The size of these PVCs. A larger value enlarges them.",
  },
  claimClass: {
    key: ANNOTATION.claimClass,
    setting: "claimClass",
    scope: "pod",
    readFrom: "annotation",
    parse: storageClassName,
    allowed: "the name of a storage class",
    defaultText: "the class of a provisioned PVC, or else the cluster's default",
    description: "The storage class of new ones.",
  },
  archive: {
    key: ANNOTATION.archive,
    setting: "archive",
    scope: "group",
    readFrom: "spec",
    parse: parseStore,
    problem: (text: string) => problemOf(readStore(text)),
    allowed: "s3://BUCKET/PATH, with options such as ?endpoint=https://HOST&region=NAME",
    defaultText: "no archive",
    description: "Records every write in this [archive](archive.md).",
  },
  archiveSecret: {
    key: ANNOTATION.archiveSecret,
    setting: "archiveSecret",
    scope: "group",
    readFrom: "spec",
    parse: secretNamed,
    allowed: "the name of a Secret of the same namespace",
    defaultText: "the pod's workload identity",
    description: "The credentials of the store.",
  },
  archiveRetention: {
    key: ANNOTATION.archiveRetention,
    setting: "archiveRetentionMs",
    scope: "group",
    readFrom: "spec",
    parse: parseRetention,
    allowed: "a time such as 1.5h, 30d or 2w, from 1m to 3650d",
    // The archiver applies this default, so the setting stays absent.
    defaultText: `${RETENTION.defaultMs / DAY_MS}d`,
    description: "How far back the archive can be restored.",
  },
  from: {
    key: ANNOTATION.from,
    setting: "from",
    scope: "group",
    readFrom: "spec",
    parse: parseSource,
    problem: (text: string) => problemOf(readSourceLocation(text)),
    allowed: "s3://BUCKET/PATH, redis://HOST:PORT or rediss://HOST:PORT",
    defaultText: "a new group is empty",
    description: "A new group clones this archive, or follows this Redis until you promote it.",
  },
  fromSecret: {
    key: ANNOTATION.fromSecret,
    setting: "fromSecret",
    scope: "group",
    readFrom: "spec",
    parse: secretNamed,
    allowed: "the name of a Secret of the same namespace",
    defaultText: "archive-secret for a store, none for a Redis",
    description: "The credentials of the source.",
  },
  fromTime: {
    key: ANNOTATION.fromTime,
    setting: "fromTimeMs",
    scope: "group",
    readFrom: "spec",
    parse: parseTime,
    allowed: "a time with its zone, such as 2026-03-01T12:00:00Z, or Unix seconds",
    defaultText: "the end of the archive",
    description: "The moment that the clone gets.",
  },
  fromFollow: {
    key: ANNOTATION.fromFollow,
    setting: "fromFollow",
    scope: "group",
    readFrom: "spec",
    parse: oneOf("true", "false"),
    allowed: "true or false",
    ...defaultsTo("false"),
    description: "Makes the group a read-only standby until you promote it.",
  },
} as const satisfies Record<keyof typeof ANNOTATION, AnnotationRow<unknown>>;

export type TableRow = (typeof TABLE)[keyof typeof TABLE];

/** The annotations that the handlers can also read from a pod's environment variables, by their names in `ANNOTATION` and `ENV`. */
export const ALSO_IN_ENV = (Object.keys(TABLE) as (keyof typeof TABLE)[]).filter(
  (name): name is NameAlsoInEnv => TABLE[name].readFrom === "annotation-or-env",
);
type NameAlsoInEnv = {
  [Name in keyof typeof TABLE]: (typeof TABLE)[Name]["readFrom"] extends "annotation-or-env" ? Name : never;
}[keyof typeof TABLE];

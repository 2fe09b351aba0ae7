/**
 * Reads a group's settings from the annotations of a pod. The webhook calls this code at admission. The handlers call
 * it for running pods.
 */

import { ANNOTATION, LABEL, MARK, otherServiceNames, SENTINEL_PORT } from "../names.ts";
import {
  type AnnotationRow,
  MAX_LAG_CEILING_S,
  MAX_LAG_FLOOR_S,
  MAX_LAG_REPLICATED_S,
  MIN_REPLICAS_REPLICATED,
  type Role,
  TABLE,
  type TableRow,
} from "./annotation-table.ts";
import { type Auth, mayBeOpen } from "./annotation-values.ts";
import { archiveConflicts } from "./archive-conflicts.ts";
import type { ArchiveSettings } from "./archive-settings.ts";
import { unknownKeys } from "./unknown-keys.ts";

export type { Role } from "./annotation-table.ts";
export type { Auth } from "./annotation-values.ts";

export interface GroupSettings extends ArchiveSettings {
  /** "" only if the annotation is missing or invalid, which is also an error */
  readonly cluster: string;
  readonly role: Role;
  /** always "none" if `role` is "sentinel" */
  readonly sentinel: "sidecar" | "none";
  /** the number of pods to run if the workload asks for 1; absent: the workload's own number */
  readonly replicas?: number;
  readonly quorum?: number;
  readonly downAfterMs: number;
  /** absent: `hasGuard` decides */
  readonly guard?: "enabled" | "disabled";
  readonly failoverTimeoutMs: number;
  readonly parallelSyncs?: number;
  readonly minReplicasToWrite?: number;
  /**
   * true: `minReplicasToWrite` is only a lower bound, implied by `durability: replicated`. `minReplicasFor` may use a
   * higher value for a large group.
   */
  readonly minReplicasIsMinimum?: true;
  readonly minReplicasMaxLagS: number;
  /** true: an annotation sets `minReplicasMaxLagS`, so redis-ha never raises it */
  readonly hasOwnMaxLag?: true;
  readonly container?: string;
  readonly port: number;
  readonly auth: Auth;
  /** true: the group has a password, but does not demand it. Never with `auth: none` */
  readonly authOptional?: true;
  /** absent: applications, replicas, sentinels and redis-ha all log in as the Redis user `default` */
  readonly users?: "separate";
  /** the name of the Secret with additional Redis users; absent: there is no such Secret */
  readonly usersFromSecret?: string;
  /** absent: masterServiceName(cluster) */
  readonly masterService?: string;
  /** absent: masterName(namespace, cluster) */
  readonly masterName?: string;
  readonly promotion: "direct" | "sentinel";
  readonly recovery: "auto" | "manual";
  readonly recoveryWaitMs: number;
  /** the user has set that time, so it also ends the wait for the last master's PVC */
  readonly hasOwnRecoveryWait?: true;
  readonly priority?: number;
  readonly networkPolicy: "auto" | "none" | "namespace" | "labelled";
  /** how many Redis pods may be evicted at a time; none: redis-ha makes no PodDisruptionBudget */
  readonly disruptionBudget: number | "none";
  /** how the pods are spread over nodes and zones; the pod's own constraints take precedence */
  readonly spread: "prefer" | "require" | "none";
  /** requests and limits of the injected containers; absent: the installation's defaults, adapted to the pod */
  readonly injectedResources?: Readonly<Record<string, string>>;
  /** true: each Redis pod runs redis_exporter */
  readonly exporter?: true;
  /** absent: redis-ha does not change the type of the master Service */
  readonly expose?: "NodePort" | "LoadBalancer";
  /** the Secret with the group's certificate; absent: no TLS */
  readonly tlsSecret?: string;
  /** how the group takes over from a plain Redis; absent: the workload ran none when it got its annotation */
  readonly adoption?: "copy" | "restart" | "start-empty";
  /** volumes of the template that each pod gets as an emptyDir */
  readonly emptyDir?: readonly string[];
  /** the shared volume of the template instead of which each pod gets a claim */
  readonly claimPerPod?: string;
  /** the size and the storage class of the claims that the handlers make */
  readonly claimSize?: string;
  readonly claimClass?: string;
}

export interface ParsedSettings {
  /** complete even with errors: a setting with an invalid value has its default */
  readonly settings: GroupSettings;
  /** each error names the annotation and says what to change */
  readonly errors: string[];
  /** each warning has at most 120 characters */
  readonly warnings: string[];
}

const ROW_OF_SETTING: ReadonlyMap<string, TableRow> = new Map<keyof GroupSettings, TableRow>(
  Object.values(TABLE).map((row) => [row.setting, row]),
);

/** The row of the annotation that sets a field of `GroupSettings`. */
export const rowOfSetting = (setting: string): TableRow | undefined => ROW_OF_SETTING.get(setting);

type StringMap = Readonly<Record<string, string>>;

/**
 * Reads the settings. A user may also give `cluster` and `role` as labels. If a label and its annotation differ, that
 * is an error.
 * @param forbidden annotations that `serve --forbid` disallows. Each is reported as an error, and its value is ignored
 */
export function parseSettings(
  annotations: StringMap,
  labels: StringMap = {},
  forbidden: ReadonlySet<string> = new Set(),
): ParsedSettings {
  const errors: string[] = [];
  const warnings = unknownKeys(annotations, labels);
  const given = withLabels(annotations, labels, errors);
  for (const key of forbidden)
    if (given.delete(key)) errors.push(`${key} is not allowed in this cluster: remove it, or ask the administrators of redis-ha`);

  const read = <T>(row: AnnotationRow<T>): T | undefined => {
    const text = given.get(row.key);
    if (text === undefined) return undefined;
    const value = row.parse(text);
    if (value === undefined)
      errors.push(`${row.key}: ${row.problem?.(text) ?? `${quote(text)} is not allowed`}; use ${row.allowed}`);
    return value;
  };

  const readOrDefault = <T>(row: AnnotationRow<T> & { readonly defaultValue: NoInfer<T> }): T => read(row) ?? row.defaultValue;

  if (!given.has(ANNOTATION.cluster)) {
    errors.push(
      `${ANNOTATION.cluster} is missing: other annotations of redis-ha mean nothing without it; use ${TABLE.cluster.allowed}`,
    );
  }
  const role = readOrDefault(TABLE.role);
  const sentinel = read(TABLE.sentinel) ?? (role === "auto" ? "sidecar" : "none");
  const replicated = readOrDefault(TABLE.durability) === "replicated";
  const expose = readOrDefault(TABLE.expose);
  const downAfterMs = readOrDefault(TABLE.downAfter);
  const minReplicas = read(TABLE.minReplicasToWrite);
  const maxLagS = read(TABLE.minReplicasMaxLag);
  const auth = readOrDefault(TABLE.auth);
  // No error with `none`: `rollout undo` and a file that is applied again can bring that value back.
  const isOptional = readOrDefault(TABLE.authOptional) === "true" && auth.kind !== "none";
  const settings: GroupSettings = {
    cluster: read(TABLE.cluster) ?? "",
    role,
    sentinel: role === "sentinel" ? "none" : sentinel,
    ...optional("replicas", read(TABLE.replicas)),
    ...optional("quorum", read(TABLE.quorum)),
    downAfterMs,
    ...optional("guard", read(TABLE.guard)),
    failoverTimeoutMs: readOrDefault(TABLE.failoverTimeout),
    ...optional("parallelSyncs", read(TABLE.parallelSyncs)),
    ...optional("minReplicasToWrite", minReplicas ?? (replicated ? MIN_REPLICAS_REPLICATED : undefined)),
    ...optional("minReplicasIsMinimum", replicated && minReplicas === undefined ? true : undefined),
    minReplicasMaxLagS: maxLagS ?? (replicated ? MAX_LAG_REPLICATED_S : maxLagDefaultS(downAfterMs)),
    ...optional("hasOwnMaxLag", maxLagS === undefined ? undefined : (true as const)),
    ...optional("container", read(TABLE.container)),
    port: readOrDefault(TABLE.port),
    auth,
    ...optional("authOptional", isOptional ? (true as const) : undefined),
    ...optional("users", readOrDefault(TABLE.users) === "separate" ? ("separate" as const) : undefined),
    ...optional("usersFromSecret", read(TABLE.usersFrom)),
    ...optional("masterService", read(TABLE.masterService)),
    ...optional("masterName", read(TABLE.masterName)),
    promotion: readOrDefault(TABLE.promotion),
    recovery: readOrDefault(TABLE.recovery),
    recoveryWaitMs: readOrDefault(TABLE.recoveryWait),
    ...optional("hasOwnRecoveryWait", annotations[ANNOTATION.recoveryWait] === undefined ? undefined : (true as const)),
    ...optional("priority", read(TABLE.priority)),
    networkPolicy: forbidden.has(ANNOTATION.networkPolicy) ? "none" : readOrDefault(TABLE.networkPolicy),
    disruptionBudget: readOrDefault(TABLE.disruptionBudget),
    spread: readOrDefault(TABLE.spread),
    ...optional("injectedResources", read(TABLE.injectedResources)),
    ...optional("exporter", readOrDefault(TABLE.exporter) === "true" ? (true as const) : undefined),
    ...optional("expose", expose === "none" ? undefined : expose),
    ...optional("tlsSecret", read(TABLE.tls)),
    ...optional("adoption", read(TABLE.adoption)),
    ...optional("emptyDir", read(TABLE.emptyDir)),
    ...optional("claimPerPod", read(TABLE.claimPerPod)),
    ...optional("claimSize", read(TABLE.claimSize)),
    ...optional("claimClass", read(TABLE.claimClass)),
    ...optional("archive", read(TABLE.archive)),
    ...optional("archiveSecret", read(TABLE.archiveSecret)),
    ...optional("archiveRetentionMs", read(TABLE.archiveRetention)),
    ...optional("from", read(TABLE.from)),
    ...optional("fromSecret", read(TABLE.fromSecret)),
    ...optional("fromTimeMs", read(TABLE.fromTime)),
    ...optional("fromFollow", readOrDefault(TABLE.fromFollow) === "true" ? (true as const) : undefined),
  };
  checkTogether(settings, given, errors, warnings);
  errors.push(...archiveConflicts(settings, given));
  const refused = exposeErrors(settings);
  if (refused.length === 0) return { settings, errors, warnings };
  // Drop the invalid `expose`, so that it cannot expose the group. The error alone is not enough: the webhook refuses
  // only new pods, and a user can also annotate a running pod.
  const { expose: _, ...others } = settings;
  return { settings: others, errors: [...errors, ...refused], warnings };
}

/**
 * Returns min-replicas-to-write for a number of Redis pods. The annotation of that name overrides the default.
 * By default, a master accepts writes only while too few other pods remain to elect a second master (docs/design/failover.md).
 * Example: with 5 pods the master needs 2 replicas, and the other 2 pods are not a majority.
 */
export function minReplicasFor(
  redisPods: number,
  {
    minReplicasToWrite: given,
    minReplicasIsMinimum: isLeast,
  }: Pick<GroupSettings, "minReplicasToWrite" | "minReplicasIsMinimum">,
): number {
  const bySize = Math.max(0, Math.floor((redisPods - 1) / 2));
  if (given === undefined) return bySize;
  return isLeast === true ? Math.max(given, bySize) : given;
}

/**
 * How long a master may still take writes after min-replicas-max-lag has passed. Replicas acknowledge their offset once
 * a second, and the master checks their lag once a second.
 */
export const MAX_LAG_OVERRUN_MS = 2000;

/**
 * The default of min-replicas-max-lag in seconds: down-after minus 2 s, clamped to 2–10 s (docs/design/failover.md).
 * The goal is that an isolated master stops taking writes before Sentinel reports it as down.
 * The minimum keeps one late acknowledgement of a replica from stopping the writes of a healthy master.
 */
export function maxLagDefaultS(downAfterMs: number): number {
  return Math.min(MAX_LAG_CEILING_S, Math.max(MAX_LAG_FLOOR_S, Math.floor((downAfterMs - MAX_LAG_OVERRUN_MS) / 1000)));
}

/** Adds errors and warnings for settings that conflict with each other or are risky. */
function checkTogether(settings: GroupSettings, given: ReadonlyMap<string, string>, errors: string[], warnings: string[]): void {
  const { cluster, masterService } = settings;
  if (settings.sentinel === "sidecar" && settings.port === SENTINEL_PORT) {
    errors.push(`${ANNOTATION.port}: "${SENTINEL_PORT}" is the port of the sentinel in the same pod; use another one`);
  }
  if (masterService !== undefined && otherServiceNames(cluster).includes(masterService)) {
    errors.push(
      `${ANNOTATION.masterService}: ${quote(masterService)} is the name of another Service of this group; use a different one`,
    );
  }
  if (settings.role === "sentinel" && given.has(ANNOTATION.sentinel)) {
    warnings.push(`${ANNOTATION.sentinel} is ignored: the role is sentinel`);
  }
  if (settings.authOptional && settings.auth.kind === "container") {
    errors.push(
      `${ANNOTATION.authOptional} does not go with ${ANNOTATION.auth}: container; in the same change, set ${ANNOTATION.auth} to generated, or secret:NAME/KEY`,
    );
  }
  if (mayBeOpen(settings) && settings.users !== undefined)
    errors.push(needsPassword(`${ANNOTATION.users}: "separate"`, "without a password any client can log in", settings));
  if (mayBeOpen(settings) && settings.masterName !== undefined) {
    const what = `${ANNOTATION.masterName}: ${quote(settings.masterName)}`;
    errors.push(needsPassword(what, "two groups with the same name could mix their data", settings));
  }
  if (settings.auth.kind === "secret" && settings.masterName !== undefined) {
    warnings.push(`${ANNOTATION.masterName}: no other group with this name may have the same password, or their data can mix`);
  }
  if (settings.failoverTimeoutMs > 60_000) {
    warnings.push(
      `${ANNOTATION.failoverTimeout}: a failed failover is only tried again after ${(settings.failoverTimeoutMs * 2) / 1_000} s`,
    );
  }
  const replicated = given.get(ANNOTATION.durability) === "replicated";
  if (replicated && settings.minReplicasToWrite === 0) {
    errors.push(
      `${ANNOTATION.minReplicasToWrite}: "0" contradicts ${ANNOTATION.durability}: replicated; use at least 1, or remove one of the two`,
    );
  }
  if (!replicated && settings.minReplicasMaxLagS < 2 && settings.minReplicasToWrite !== 0) {
    warnings.push(`${ANNOTATION.minReplicasMaxLag}: replicas report once a second; under 2s writes can be refused for no reason`);
  }
}

/** The error for a setting that a group can have only if it demands a password. */
function needsPassword(what: string, danger: string, { auth, authOptional }: GroupSettings): string {
  return authOptional
    ? `${what} does not go with ${ANNOTATION.authOptional}: ${danger}; remove one of the two, and wait for that rollout before you set the other`
    : `${what} does not go with ${ANNOTATION.auth}: ${auth.kind}: ${danger}; use generated, or secret:NAME/KEY`;
}

/** Whether a NetworkPolicy of redis-ha decides which clients can connect. */
export const limitsClients = ({ networkPolicy }: Pick<GroupSettings, "networkPolicy">): boolean =>
  networkPolicy === "namespace" || networkPolicy === "labelled";

/** Returns an error for each setting with which `expose` would open the group to everyone, or have no effect. */
function exposeErrors(settings: GroupSettings): string[] {
  const { expose, masterService, networkPolicy } = settings;
  if (expose === undefined) return [];
  const errors: string[] = [];
  const what = `${ANNOTATION.expose}: ${quote(expose)}`;
  if (masterService !== undefined)
    errors.push(
      `${what} does not go with ${ANNOTATION.masterService}: that Service is yours, and keeps the type that you give it; remove one of the two`,
    );
  if (mayBeOpen(settings)) errors.push(needsPassword(what, "any client that reaches a node would have the data", settings));
  if (limitsClients({ networkPolicy }))
    errors.push(
      `${what} does not go with ${ANNOTATION.networkPolicy}: ${networkPolicy}: that policy blocks clients outside of the cluster; use none, and a NetworkPolicy of your own`,
    );
  return errors;
}

/** Returns the annotations merged with the labels `cluster` and `role`, which a user may write instead. */
function withLabels(annotations: StringMap, labels: StringMap, errors: string[]): Map<string, string> {
  const given = new Map(Object.entries(annotations));
  for (const [key, label] of [
    [ANNOTATION.cluster, LABEL.cluster],
    [ANNOTATION.role, LABEL.role],
  ] as const) {
    const value = Object.hasOwn(labels, label) ? labels[label] : undefined;
    // Ignore the label `role` on an injected pod (MARK.status), because the handlers overwrite that label.
    // The webhook has already copied the user's value to the annotation.
    if (value === undefined || (key === ANNOTATION.role && given.has(MARK.status))) continue;
    const annotated = given.get(key);
    if (annotated !== undefined && annotated !== value) {
      errors.push(
        `${key}: the annotation says ${quote(annotated)}, the label of the same name ${quote(value)}; remove one of the two`,
      );
    } else {
      given.set(key, value);
    }
  }
  return given;
}

function optional<K extends string, T>(key: K, value: T | undefined): { readonly [P in K]?: T } {
  return (value === undefined ? {} : { [key]: value }) as { readonly [P in K]?: T };
}

/**
 * Formats a value for a message. Adds quotes, so that spaces are visible. Shortens a long value, because an annotation
 * can have 256 KiB.
 */
function quote(text: string): string {
  return JSON.stringify(text.length > 60 ? `${text.slice(0, 57)}...` : text);
}

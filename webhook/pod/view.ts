/** The inputs that all steps of an injection share: the pod, its settings and the context of the request. */
import { ENV, INJECTED, LABEL, MARK, masterName } from "../../model/names.ts";
import type { GroupSettings } from "../../model/settings/settings.ts";
import type { Pool } from "../../model/volumes/pool.ts";
import type { InjectConfig } from "../config.ts";
import { asString, at, field, type JsonObject, named, parseAnnotation, stringMap, strings } from "../json.ts";

/** A pod's headless Service and its StatefulSet, not validated. Each is undefined if it does not exist or was not read. */
export interface StoredNames {
  readonly service: unknown;
  readonly statefulSet: unknown;
}

export interface InjectContext {
  /** the namespace of the request; a pod that a controller creates has no `metadata.namespace` yet */
  readonly namespace: string;
  readonly config: InjectConfig;
  /** the claims for a Deployment with one claim, or for its pod; absent: they are not known */
  readonly pool?: Pool | undefined;
  /** for a plain Deployment: all pools of its namespace */
  readonly pools?: readonly Pool[] | undefined;
  /** for a workload that joins a group: Jobs and CronJobs of its namespace, not validated */
  readonly jobs?: readonly JsonObject[] | undefined;
  /** the objects that decide the host name of a pod; absent: they were not read */
  readonly names?: StoredNames | undefined;
  /** returns a number from 0 (inclusive) to 1 (exclusive), like Math.random */
  readonly random: () => number;
  /** returns the current time, in ms since 1970 */
  readonly now: () => number;
}

export interface PodView {
  readonly pod: JsonObject;
  readonly annotations: Readonly<Record<string, string>>;
  readonly labels: Readonly<Record<string, string>>;
  readonly settings: GroupSettings;
  readonly context: InjectContext;
  /** the user's container that runs Redis; in a pod with the role `sentinel`, it runs Sentinel */
  readonly target: { readonly index: number; readonly object: JsonObject };
  /** whether the pod runs a Redis server (every role but sentinel) */
  readonly redis: boolean;
  /** whether the pod runs a sentinel beside its server */
  readonly sidecar: boolean;
  /**
   * true: the webhook sees this pod for the first time. The pod gets a new instance label, and parts that were copied
   * from another injected pod are updated.
   * false: this is a reinvocation in the same request. Only missing parts are added, so other webhooks' changes stay.
   */
  readonly fresh: boolean;
  /** the claim of the template, if the pod is yet to get one of its pool */
  readonly original: string | undefined;
}

/**
 * A pod whose status annotation is at most this old was injected earlier in the same request. The API server ends a
 * request after 34 s (requestTimeoutUpperBound). The remaining time allows for clock skew between two webhook replicas.
 */
const SAME_REQUEST_MS = 60_000;

/**
 * Whether the webhook sees this pod for the first time. The status annotation alone proves nothing, because people copy
 * running pods into templates. A copy that kept its instance label would make the master Service select two pods.
 * @param server the user's container that runs Redis or Sentinel
 */
export function isFresh(pod: JsonObject, server: JsonObject, cluster: string, context: InjectContext): boolean {
  // However young the original is, a copy in another namespace or group must not keep the name of the original's group.
  const injectedFor = field(named(field(server, "env"), ENV.masterName)?.object, "value");
  if (injectedFor !== undefined && injectedFor !== masterName(context.namespace, cluster)) return true;
  const labels = stringMap(at(pod, "metadata", "labels"));
  if (!/^[a-z0-9]{10}$/.test(labels[LABEL.instance] ?? "")) return true;
  const injectedAt = statusTime(stringMap(at(pod, "metadata", "annotations"))[MARK.status]);
  if (injectedAt === undefined || Math.abs(context.now() - injectedAt) > SAME_REQUEST_MS) return true;
  return named(at(pod, "spec", "initContainers"), INJECTED.bootContainer) === undefined;
}

function statusTime(status: string | undefined): number | undefined {
  const time = Date.parse(asString(at(parseAnnotation(status ?? ""), "at")) ?? "");
  return Number.isNaN(time) ? undefined : time;
}

export const commandWords = (container: JsonObject): string[] =>
  ["command", "args"].flatMap((key) => strings(field(container, key)) ?? []);

/**
 * Whether the container's `command` or `args` already contain `script`, the path of a boot script. This check keeps a
 * second call of the webhook from wrapping the command again. The path is in `args` if another webhook has added its
 * own wrapper.
 */
export function containsScript(container: JsonObject, script: string): boolean {
  return commandWords(container).includes(script);
}

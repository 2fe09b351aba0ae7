/** The types of `redis-ha doctor`: the facts that it reads, and its findings, each with a problem and a fix. */
import type { Labels, Selector } from "../../kube/selector.ts";
import type {
  CoreEvent,
  Deployment,
  MutatingWebhookConfiguration,
  PersistentVolumeClaim,
  Pod,
  Service,
  StatefulSet,
} from "../../kube/types.ts";
import type { Advice } from "../../model/advice/advice.ts";
import type { DEPLOYMENT } from "../../model/names.ts";
import type { WebhookCall } from "../install/webhook-call.ts";
import type { PrintedGroup } from "../status/printed.ts";
import type { NetworkPolicy } from "./network.ts";

/**
 * The severity of a finding.
 * - "broken": something does not work, or data is at risk now.
 * - "warning": the problem can cause a failure later.
 * - "hint": the finding is only information.
 */
export type Level = "broken" | "warning" | "hint";

export interface Finding {
  readonly level: Level;
  readonly check: string;
  readonly message: string;
  /** the fix: a command, or instructions if no command can fix the problem */
  readonly mend: string;
  /** the same fix as a piece of the catalogue; absent: the handlers have worded it */
  readonly advice?: Omit<Advice, "text">;
  /** strangers can reach the data now, so it comes before the findings of every level */
  readonly isUrgent?: true;
}

/** A right that the handlers need, and whether they have it. */
export interface RightSeen {
  readonly what: string;
  readonly allowed: boolean;
  /** the right applies to many namespaces, and an administrator may want to limit it to chosen ones */
  readonly isWide?: boolean;
  /** a command that grants the right; absent if the fix is to run `redis-ha install` again */
  readonly mend?: string;
}

export interface NodeLease {
  readonly node: string;
  /** when the node last renewed its Lease, as an ISO time from the node's own clock */
  readonly renewTime: string;
}

/** A PodDisruptionBudget. */
export interface BudgetSeen {
  readonly namespace: string;
  readonly name: string;
  readonly selector: Selector | undefined;
}

/** A Secret with the certificates of a group. */
export interface TlsSecretSeen {
  readonly namespace: string;
  readonly cluster: string;
  readonly secret: string;
  /** the master Service according to the pods' annotations */
  readonly service: string;
  /** undefined: the Secret does not exist */
  readonly data: Readonly<Record<string, string>> | undefined;
}

export interface AgentSeen {
  readonly node: string;
  /** what it cannot do, and what that costs; undefined: it could not be asked */
  readonly limits: readonly string[] | undefined;
  /** which connections it ends; absent: it could not be asked */
  readonly works?: string;
}

export interface NodeAgentSeen {
  /** how many nodes should run it */
  readonly nodes: number;
  readonly agents: readonly AgentSeen[];
}

/** Marks an object that does not exist. In contrast, undefined marks an object that could not be read. */
export const MISSING = "missing";

/** Everything that doctor reads. A part that could not be read is undefined or empty, and `unread` says why. */
export interface Facts {
  readonly version: string;
  readonly system: string;
  /** the Kubernetes version, such as `1.37` */
  readonly kubernetes: string | undefined;
  /** the time on this machine, in ms since 1970; `serverNow` is the API server's time at the same moment */
  readonly now: number;
  readonly serverNow: number | undefined;
  readonly nodeLeases: readonly NodeLease[] | undefined;
  readonly deployments: Readonly<Record<keyof typeof DEPLOYMENT, Deployment | typeof MISSING | undefined>>;
  /** the handlers Deployments that each manage one namespace; empty if all namespaces share one Deployment */
  readonly separateHandlers: readonly Deployment[];
  readonly nodeAgent?: NodeAgentSeen | typeof MISSING | undefined;
  /** the nodes that could run the agent, but for which it has no pod; undefined: not known, or it is not installed */
  readonly nodesWithoutAgent?: readonly string[] | undefined;
  readonly ownPods: readonly Pod[];
  /** each pod's response to /readyz; "ok" if the pod is ready */
  readonly readiness: Readonly<Record<string, string>>;
  readonly webhook: MutatingWebhookConfiguration | typeof MISSING | undefined;
  /** whether a dry run reached the webhook */
  readonly webhookCall?: WebhookCall;
  readonly rights: readonly RightSeen[] | undefined;
  readonly systemLabels: Labels;
  /** the labels of the namespaces that were read, by name */
  readonly namespaceLabels: ReadonlyMap<string, Labels> | undefined;
  readonly policies: readonly NetworkPolicy[] | undefined;
  /** the pods with the annotation or label `redis-ha.io/cluster`, in the namespaces that were read */
  readonly pods: readonly Pod[];
  /** if one group is checked: the pods of the other groups in its namespace */
  readonly neighbours?: readonly Pod[];
  /** undefined: they could not be read */
  readonly statefulSets?: readonly StatefulSet[] | undefined;
  /** the Deployments whose pods belong to a group; undefined: they could not be read */
  readonly groupDeployments?: readonly Deployment[] | undefined;
  /** the Events FailedCreate of StatefulSets */
  readonly failedCreates?: readonly CoreEvent[] | undefined;
  /** the Secrets of archives that do not exist, as NAMESPACE/NAME */
  readonly missingArchiveSecrets?: readonly string[];
  /** NAMESPACE/SECRET of the pull Secrets that the webhook adds to pods, and that do not exist */
  readonly missingPullSecrets?: readonly string[];
  /** whether a PrometheusRule has the alerts of redis-ha; undefined: not known */
  readonly hasAlerts?: boolean | undefined;
  /** the claims that redis-ha has made */
  readonly claims?: readonly PersistentVolumeClaim[] | undefined;
  readonly services: readonly Service[];
  readonly budgets: readonly BudgetSeen[] | undefined;
  readonly events: readonly CoreEvent[];
  readonly groups: readonly PrintedGroup[];
  /** what routes Service traffic, such as kube-proxy or Cilium (readProxy); undefined: not known */
  readonly proxy: string | undefined;
  /** the number of ready addresses of the DNS Service; undefined if its EndpointSlices are missing or unreadable */
  readonly dnsEndpoints: number | undefined;
  /** the Secrets of the groups with TLS, without those that could not be read */
  readonly tlsSecrets: readonly TlsSecretSeen[];
  readonly unread: readonly string[];
  /** the parts that the user has no right to read */
  readonly forbidden?: readonly string[];
}

/** @param mend a string only for advice that comes as text from another part of redis-ha */
export function finding(level: Level, check: string, message: string, mend: Advice | string): Finding {
  if (typeof mend === "string") return { level, check, message, mend };
  const { text, ...advice } = mend;
  return { level, check, message, mend: text, advice };
}

export type Check = (facts: Facts) => Finding[];

const ORDER: Readonly<Record<Level, number>> = { broken: 0, warning: 1, hint: 2 };
const rankOf = ({ level, isUrgent }: Finding): number => (isUrgent ? -1 : ORDER[level]);
export const bySeverity = (a: Finding, b: Finding): number => rankOf(a) - rankOf(b);

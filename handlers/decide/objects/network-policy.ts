/**
 * The NetworkPolicy of a group (docs/design/kubernetes.md). Pure. Redis and Sentinel are open only to the group's pods, redis-ha and the
 * clients that the annotation `network-policy` allows. The guard's port is open only to the group's pods, and the
 * archiver's only to redis-ha. A second port for TLS and a mesh's tunnel count as ports of Redis.
 * The policy does not change access to other TCP and UDP ports.
 */

import { selects } from "../../../kube/selector.ts";
import type { NetworkPolicy, Pod } from "../../../kube/types.ts";
import { ARCHIVER_PORT } from "../../../model/archive/archiver.ts";
import type { GroupId, MemberFact, ServiceFact } from "../../../model/facts.ts";
import { lastAnswer } from "../../../model/members.ts";
import {
  ANNOTATION,
  GUARD_PORT,
  HANDLERS_FOR,
  LABEL,
  MANAGED_BY,
  networkPolicyName,
  OWN_LABELS,
  SENTINEL_PORT,
  TLS_PORT,
} from "../../../model/names.ts";
import { REASON } from "../../../model/reasons.ts";
import { hasArchiver } from "../../../model/settings/archive-settings.ts";
import { type GroupSettings, limitsClients } from "../../../model/settings/settings.ts";
import { TUNNEL_PORTS } from "../../../model/workloads/mesh.ts";
import type { OwnedChange, Pace } from "./change.ts";
import type { NetworkPolicyFacts } from "./object-facts.ts";
import { same } from "./same.ts";

export const PACE: Pace = { done: 1000, conflict: 1000, failed: 10_000 };

/** redis-ha has no right to delete a policy, so it makes it select no pod: a label cannot both exist and be missing. */
export const SELECTS_NO_POD: object = {
  podSelector: { matchExpressions: ["Exists", "DoesNotExist"].map((operator) => ({ key: LABEL.cluster, operator })) },
  policyTypes: ["Ingress"],
};

export const isOurs = ({ metadata }: NetworkPolicy): boolean => metadata?.labels?.[LABEL.managedBy] === MANAGED_BY;

const LAST_PORT = 65_535;

type Port = { readonly protocol: "TCP" | "UDP"; readonly port: number; readonly endPort?: number };

/**
 * Finds the group's own policy, and the other policies that affect the group.
 * @param policies keyed by `NAMESPACE/NAME`; undefined if they are not known. The map must include every policy that
 * may select the group's pods or that has the name `networkPolicyName(cluster)`
 */
export function networkPolicyFacts(
  { namespace, cluster }: GroupId,
  pods: readonly Pod[],
  policies: ReadonlyMap<string, NetworkPolicy> | undefined,
): NetworkPolicyFacts {
  if (policies === undefined) return { managed: undefined, taken: false, unknown: true, isolated: () => true };
  const named = policies.get(`${namespace}/${networkPolicyName(cluster)}`);
  const isManaged = named !== undefined && isOurs(named);
  const isolates = (policy: NetworkPolicy): boolean =>
    policy.metadata?.namespace === namespace &&
    !isOurs(policy) &&
    (policy.spec?.policyTypes ?? ["Ingress"]).includes("Ingress") &&
    pods.some(({ metadata }) => selects(policy.spec?.podSelector, metadata?.labels ?? {}));
  return {
    managed: isManaged ? named : undefined,
    near: [...policies.values()],
    taken: named !== undefined && !isManaged,
    isolated: () => [...policies.values()].some(isolates),
  };
}

/** All UDP ports, and all TCP ports except `groupPorts`. No SCTP: not every network plug-in supports it. */
function otherPorts(groupPorts: readonly number[]): Port[] {
  const ports: Port[] = [{ protocol: "UDP", port: 1, endPort: LAST_PORT }];
  let from = 1;
  for (const port of [...groupPorts].sort((a, b) => a - b)) {
    if (port > from) ports.push({ protocol: "TCP", port: from, endPort: port - 1 });
    from = port + 1;
  }
  if (from <= LAST_PORT) ports.push({ protocol: "TCP", port: from, endPort: LAST_PORT });
  return ports;
}

/**
 * The NetworkPolicy peers that admit the shared handlers and the separate handlers of `namespace`. The handlers of
 * other namespaces are excluded, because another tenant could trick them into connecting to this group (docs/design/security.md).
 * @param system the namespace of redis-ha
 */
export function handlersPeers(system: string, namespace: string): object[] {
  const namespaceSelector = { matchLabels: { "kubernetes.io/metadata.name": system } };
  return [
    {
      namespaceSelector,
      podSelector: { matchLabels: OWN_LABELS, matchExpressions: [{ key: HANDLERS_FOR, operator: "DoesNotExist" }] },
    },
    { namespaceSelector, podSelector: { matchLabels: { ...OWN_LABELS, [HANDLERS_FOR]: namespace } } },
  ];
}

/**
 * The spec of the group's NetworkPolicy.
 * @param handlers see `handlersPeers`
 * @param isolated whether another ingress policy selects the pods
 * @param furtherPorts see `furtherRedisPorts`
 */
export function networkPolicySpec(
  settings: GroupSettings,
  handlers: readonly object[],
  isolated: boolean,
  furtherPorts: readonly number[] = [],
): object {
  const { cluster, networkPolicy, port } = settings;
  const own = { matchLabels: { [LABEL.cluster]: cluster } };
  const policyTypes = ["Ingress"];
  if (!limitsClients(settings)) return SELECTS_NO_POD;
  const clients =
    networkPolicy === "labelled"
      ? { matchLabels: { [LABEL.client]: cluster } }
      : { matchExpressions: [{ key: LABEL.cluster, operator: "DoesNotExist" }] };
  const usualPorts = [port, SENTINEL_PORT, ...TUNNEL_PORTS];
  const groupPorts = [...new Set([...usualPorts, ...furtherPorts.toSorted((a, b) => a - b)])];
  const toRedis = {
    from: [{ podSelector: own }, ...handlers, { podSelector: clients }],
    ports: groupPorts.map((port) => ({ protocol: "TCP", port })),
  };
  const toGuard = { from: [{ podSelector: own }], ports: [{ protocol: "TCP", port: GUARD_PORT }] };
  // Also without an archive, because `redis-ha restore --file` adds an archiver to a running pod.
  const toArchiver = { from: handlers, ports: [{ protocol: "TCP", port: ARCHIVER_PORT }] };
  // Once a policy selects a pod, Kubernetes blocks every port that no policy allows. So if this is the only policy,
  // allow all other ports, such as an exporter's.
  const toOthers = isolated
    ? []
    : [{ ports: otherPorts([...groupPorts, GUARD_PORT, ...(hasArchiver(settings) ? [ARCHIVER_PORT] : [])]) }];
  return { podSelector: own, policyTypes, ingress: [toRedis, toGuard, toArchiver, ...toOthers] };
}

/**
 * The second ports of the servers, as they report them, because a configuration file can set one. While a server has not
 * answered, the ports that the policy limits now stay limited.
 * @param members undefined: the servers were not read yet
 */
function furtherRedisPorts(members: readonly MemberFact[] | undefined, managed: NetworkPolicy | undefined): number[] {
  const servers = members?.filter(({ pod }) => pod.hasRedis && !pod.ended && pod.settings.tlsSecret === undefined);
  const reported = servers?.map((member) => lastAnswer(member)?.parameters[TLS_PORT]);
  const isComplete = reported !== undefined && members?.length !== 0 && !reported.includes(undefined);
  const [toRedis] = (managed?.spec as { ingress?: { ports?: { port?: unknown }[] }[] } | undefined)?.ingress ?? [];
  const limited = isComplete ? [] : (toRedis?.ports ?? []).map(({ port }) => port);
  const isPort = (port: number): boolean => Number.isInteger(port) && port > 0 && port <= LAST_PORT;
  return [...(reported ?? []), ...limited].map(Number).filter(isPort);
}

/**
 * Returns the change that the policy needs, or an empty array if there is nothing to write. Returns undefined if the
 * policies or the master Service (`owner`) are not known.
 */
export function networkPolicyChanges(
  { managed, taken, unknown, isolated }: NetworkPolicyFacts,
  settings: GroupSettings,
  handlers: readonly object[],
  owner: ServiceFact | undefined,
  members?: readonly MemberFact[],
): OwnedChange[] | undefined {
  if (owner === undefined || unknown) return undefined;
  if (taken || (managed === undefined && !limitsClients(settings))) return [];
  const alone = !isolated();
  const spec = networkPolicySpec(settings, handlers, !alone, furtherRedisPorts(members, managed));
  if (managed !== undefined && same(managed.spec, spec)) return [];
  const name = networkPolicyName(settings.cluster);
  const others = alone ? "other ports stay open" : "other NetworkPolicies of the namespace apply to the other ports";
  const what = !limitsClients(settings)
    ? "selects no pods any more"
    : `limits who can connect to the ports of Redis and Sentinel (${ANNOTATION.networkPolicy}: ${settings.networkPolicy}); ${others}`;
  const done = { reason: REASON.NetworkPolicyChanged, message: `NetworkPolicy ${name} ${what}` };
  return [{ kind: "NetworkPolicy", name, write: { spec, version: managed?.metadata?.resourceVersion, owner }, pace: PACE, done }];
}

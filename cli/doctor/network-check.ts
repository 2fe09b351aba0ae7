/**
 * Doctor's check for NetworkPolicies that block traffic from redis-ha to the pods of a group, or between these pods.
 * Each finding suggests a NetworkPolicy that allows the traffic. Pure.
 */
import { handlersPeers } from "../../handlers/decide/objects/network-policy.ts";
import type { Advice } from "../../model/advice/advice.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { ARCHIVER_PORT } from "../../model/archive/archiver.ts";
import { GUARD_PORT, HANDLERS_FOR, HANDLERS_LABELS, LABEL, SENTINEL_PORT } from "../../model/names.ts";
import { hasGuard } from "../../model/servers/guard.ts";
import { hasArchiver } from "../../model/settings/archive-settings.ts";
import { type Check, finding } from "./findings.ts";
import { type GroupPods, groupsOf } from "./group-pods.ts";
import { blocking, blockingEgress, type End } from "./network.ts";

export const networks: Check = (facts) => {
  const { policies, system, systemLabels } = facts;
  if (policies === undefined || policies.length === 0) return [];
  return groupsOf(facts).flatMap((group) => {
    const { name, namespace, redis } = group;
    const separate = facts.separateHandlers.length === 0 ? {} : { [HANDLERS_FOR]: namespace };
    const handlers: End = { namespace: system, namespaceLabels: systemLabels, labels: { ...HANDLERS_LABELS, ...separate } };
    const ingress = new Set<string>();
    const egress = new Set<string>();
    const between = new Set<string>();
    const guard = new Set<string>();
    const namespaceLabels = { ...facts.namespaceLabels?.get(namespace), "kubernetes.io/metadata.name": namespace };
    for (const { pod, fact } of redis) {
      const labels = pod.metadata?.labels ?? {};
      const to: End = { namespace, namespaceLabels, labels };
      for (const policy of hasGuard(fact.settings) ? blocking(policies, to, to, GUARD_PORT) : [])
        guard.add(
          `NetworkPolicy ${namespace}/${policy} blocks traffic between the group's pods to port ${GUARD_PORT}, so a failover after a lost node takes some seconds longer`,
        );
      const ofGroup = [fact.port, ...(fact.hasSentinel ? [SENTINEL_PORT] : [])];
      for (const port of [...ofGroup, ...(hasArchiver(fact.settings) ? [ARCHIVER_PORT] : [])]) {
        const amongPods = ofGroup.includes(port) ? policies : [];
        for (const policy of blocking(policies, handlers, to, port))
          ingress.add(`NetworkPolicy ${namespace}/${policy} blocks traffic from redis-ha to port ${port}`);
        for (const policy of blocking(amongPods, to, to, port))
          ingress.add(`NetworkPolicy ${namespace}/${policy} blocks traffic between the group's pods to port ${port}`);
        for (const policy of blockingEgress(amongPods, to, to, port))
          between.add(`NetworkPolicy ${namespace}/${policy} blocks outgoing traffic between the group's pods to port ${port}`);
        for (const policy of blockingEgress(policies, handlers, to, port))
          egress.add(`NetworkPolicy ${system}/${policy} blocks traffic from redis-ha to port ${port} in namespace ${namespace}`);
      }
    }
    const found = (level: "broken" | "warning", messages: ReadonlySet<string>, mend: Advice) =>
      messages.size === 0 ? [] : [finding(level, "network", `${name}: ${[...messages].join("; ")}`, mend)];
    return [
      ...found("broken", ingress, letIn(group, system)),
      ...found("broken", egress, letOut(group, handlers)),
      ...found("broken", between, letBetween(group)),
      // Warn about a blocked GUARD_PORT only if there is no ingress finding. Both have the same fix (`letIn`).
      ...(ingress.size === 0 ? found("warning", guard, letIn(group, system)) : []),
    ];
  });
};

const portsOf = ({ redis }: GroupPods): object[] =>
  [
    ...new Set([
      ...redis.map(({ fact }) => fact.port),
      SENTINEL_PORT,
      ...(redis.some(({ fact }) => hasArchiver(fact.settings)) ? [ARCHIVER_PORT] : []),
    ]),
  ].map((port) => ({ protocol: "TCP", port }));
const podsOf = ({ cluster }: GroupPods): object => ({ podSelector: { matchLabels: { [LABEL.cluster]: cluster } } });
const inNamespace = (name: string): object => ({ namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": name } } });

/**
 * Returns a command that creates a NetworkPolicy for ingress from the handlers and from the group's own pods.
 * NetworkPolicies are additive, so the existing policies need no change.
 */
function letIn(group: GroupPods, system: string): Advice {
  const own = podsOf(group);
  return ADVICE.addNetworkPolicy(
    {
      metadata: { namespace: group.namespace, name: `${group.cluster}-let-redis-ha-in` },
      spec: {
        ...own,
        policyTypes: ["Ingress"],
        ingress: [
          { from: [own, ...handlersPeers(system, group.namespace)], ports: portsOf(group) },
          { from: [own], ports: [{ protocol: "TCP", port: GUARD_PORT }] },
        ],
      },
    },
    "clients need a rule of their own",
  );
}

/**
 * Returns a command that creates a NetworkPolicy for egress from the handlers to the group. The policy selects only the
 * handlers of this group. Selecting more pods could cut them off: a pod's first egress policy denies all other egress.
 */
function letOut(group: GroupPods, handlers: End): Advice {
  const members = { ...inNamespace(group.namespace), ...podsOf(group) };
  return ADVICE.addNetworkPolicy({
    // The dot keeps the policy name unique, because a namespace name cannot contain a dot.
    metadata: { namespace: handlers.namespace, name: `redis-ha-to-${group.namespace}.${group.cluster}` },
    spec: {
      podSelector: { matchLabels: handlers.labels },
      policyTypes: ["Egress"],
      egress: [{ to: [members], ports: portsOf(group) }],
    },
  });
}

function letBetween(group: GroupPods): Advice {
  const own = podsOf(group);
  return ADVICE.addNetworkPolicy(
    {
      metadata: { namespace: group.namespace, name: `${group.cluster}-let-replication-out` },
      spec: {
        ...own,
        policyTypes: ["Egress"],
        egress: [{ to: [own], ports: [...portsOf(group), { protocol: "TCP", port: GUARD_PORT }] }],
      },
    },
    "the pods also need a rule for DNS",
  );
}

/**
 * Checks whether NetworkPolicies let one pod reach a port of another pod. Evaluates pod and namespace selectors as
 * networking.k8s.io/v1 defines them. The functions have no side effects.
 */

import { type Labels, type Selector, selects } from "../../kube/selector.ts";

interface Peer {
  readonly podSelector?: Selector;
  readonly namespaceSelector?: Selector;
  readonly ipBlock?: object;
}

interface Port {
  readonly port?: number | string;
  readonly endPort?: number;
  readonly protocol?: string;
}

interface Rule {
  readonly from?: readonly Peer[];
  readonly to?: readonly Peer[];
  readonly ports?: readonly Port[];
}

export interface NetworkPolicy {
  readonly metadata?: { readonly name?: string; readonly namespace?: string };
  readonly spec?: {
    readonly podSelector?: Selector;
    readonly policyTypes?: readonly string[];
    readonly ingress?: readonly Rule[];
    readonly egress?: readonly Rule[];
  };
}

/** One end of a connection. */
export interface End {
  readonly namespace: string;
  readonly namespaceLabels: Labels;
  readonly labels: Labels;
}

/**
 * Returns the names of the ingress policies that block a connection to `port`, or [] if the connection is allowed.
 * `from` is the source pod, and `to` is the destination pod.
 */
export function blocking(policies: readonly NetworkPolicy[], from: End, to: End, port: number): string[] {
  return blocked(policies, "Ingress", to, from, port);
}

/** Like `blocking`, but checks the egress policies of the source pod. */
export function blockingEgress(policies: readonly NetworkPolicy[], from: End, to: End, port: number): string[] {
  return blocked(policies, "Egress", from, to, port);
}

/**
 * Returns the names of the policies that block the connection. Returns [] if no policy selects `pod`, or if at least
 * one of the selecting policies allows the connection.
 */
function blocked(policies: readonly NetworkPolicy[], type: "Ingress" | "Egress", pod: End, peer: End, port: number): string[] {
  const own = policies.filter(
    ({ metadata, spec }) =>
      metadata?.namespace === pod.namespace && typesOf(spec).includes(type) && selects(spec?.podSelector, pod.labels),
  );
  const allows = (policy: NetworkPolicy): boolean =>
    ((type === "Ingress" ? policy.spec?.ingress : policy.spec?.egress) ?? []).some(
      (rule) =>
        (rule.ports === undefined || rule.ports.length === 0 || rule.ports.some((one) => covers(one, port))) &&
        hasPeer(rule, peer, pod),
    );
  return own.length === 0 || own.some(allows) ? [] : own.map(({ metadata }) => metadata?.name ?? "?");
}

function typesOf(spec: NetworkPolicy["spec"]): readonly string[] {
  return spec?.policyTypes ?? ["Ingress", ...(spec?.egress === undefined ? [] : ["Egress"])];
}

/** Whether a rule's port or port range includes the wanted port. A named port is assumed to match. */
function covers({ port, endPort, protocol = "TCP" }: Port, wanted: number): boolean {
  if (protocol !== "TCP") return false;
  if (typeof port !== "number") return true;
  return wanted >= port && wanted <= (endPort ?? port);
}

/** Whether the rule allows `peer`. An `ipBlock` is assumed to match, because the pod's IP address is not known here. */
function hasPeer(rule: Rule, peer: End, pod: End): boolean {
  const peers = rule.from ?? rule.to;
  if (peers === undefined || peers.length === 0) return true;
  return peers.some(({ podSelector, namespaceSelector, ipBlock }) => {
    if (ipBlock !== undefined) return true;
    const there =
      namespaceSelector === undefined ? peer.namespace === pod.namespace : selects(namespaceSelector, peer.namespaceLabels);
    return there && selects(podSelector, peer.labels);
  });
}

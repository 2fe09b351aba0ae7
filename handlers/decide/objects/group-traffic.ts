/**
 * Allows the group's own traffic where the user's NetworkPolicies isolate its pods (docs/design/kubernetes.md). The first policy
 * that selects a pod denies everything else, so these policies select only pods that are isolated already. Pure.
 */

import { type Labels, selects } from "../../../kube/selector.ts";
import type { NetworkPolicy } from "../../../kube/types.ts";
import { ARCHIVER_PORT } from "../../../model/archive/archiver.ts";
import type { OutsiderFact, PodFact, ServiceFact } from "../../../model/facts.ts";
import { ANNOTATION, GUARD_PORT, LABEL, networkPolicyName, SENTINEL_PORT } from "../../../model/names.ts";
import { REASON } from "../../../model/reasons.ts";
import type { GroupSettings } from "../../../model/settings/settings.ts";
import { listed } from "../../../model/text/short.ts";
import { CLOSE_TRAFFIC_AFTER_MS } from "../../../model/timing.ts";
import { TUNNEL_PORTS } from "../../../model/workloads/mesh.ts";
import type { OwnedChange } from "./change.ts";
import { toDns } from "./dns-egress.ts";
import { isOurs, PACE, SELECTS_NO_POD } from "./network-policy.ts";
import { same } from "./same.ts";

export interface TrafficFacts {
  /** the policies that may select pods of the group or outsiders; undefined: not known */
  readonly policies: readonly NetworkPolicy[] | undefined;
  readonly settings: Pick<GroupSettings, "cluster" | "networkPolicy">;
  readonly pods: readonly Pick<PodFact, "labels" | "instance" | "port">[];
  readonly outsiders: readonly Pick<OutsiderFact, "labels" | "address">[];
  /** see `handlersPeers` */
  readonly handlers: readonly object[];
  /** the addresses of the name servers in /etc/resolv.conf of the handlers; the kubelet gives other pods the same */
  readonly resolvers: readonly string[];
  /** the master Service; undefined after it was given back */
  readonly owner: ServiceFact | undefined;
}

/** What one policy allows, in the directions in which all its pods are isolated. */
interface Opening {
  readonly pods: readonly Labels[];
  readonly podSelector: object;
  readonly ingress: readonly object[];
  readonly egress: readonly object[];
}

const tcp = (...ports: number[]): object[] =>
  [...new Set(ports)].sort((a, b) => a - b).map((port) => ({ protocol: "TCP", port }));

/** Returns undefined if the policies are not known. */
export function trafficChanges(facts: TrafficFacts): OwnedChange[] | undefined {
  const { policies, settings, pods, outsiders, owner } = facts;
  if (policies === undefined) return undefined;
  if (policies.length === 0) return [];
  const users = settings.networkPolicy === "none" ? [] : policies.filter((policy) => !isOurs(policy));
  const isolating = (labels: Labels): NetworkPolicy[] => users.filter(({ spec }) => selects(spec?.podSelector, labels));
  const nameOf = (part: string): string => `${networkPolicyName(settings.cluster)}-${part}`;
  const stored = (part: string): NetworkPolicy | undefined => policies.find(({ metadata }) => metadata?.name === nameOf(part));
  const isClosing = pods.length > 0 && outsiders.length === 0 && !same(stored("plain")?.spec ?? SELECTS_NO_POD, SELECTS_NO_POD);
  return Object.entries(openings(facts, (labels) => isolating(labels).length > 0)).flatMap(([part, opening]): OwnedChange[] => {
    const [name, present, causes] = [nameOf(part), stored(part), opening.pods.map(isolating)];
    const spec = specOf(opening, causes);
    const mayWrite = present === undefined ? owner !== undefined : isOurs(present);
    if (!mayWrite || same(present?.spec ?? SELECTS_NO_POD, spec)) return [];
    const whom = part === "plain" ? "the plain Redis" : "the group's pods";
    const cause = `NetworkPolicy ${listed([...new Set(causes.flat().map(({ metadata }) => metadata?.name ?? ""))])} isolates ${whom}`;
    const write = { spec, version: present?.metadata?.resourceVersion, owner };
    const change = { kind: "NetworkPolicy", name, write, pace: PACE, steadyMs: isClosing ? CLOSE_TRAFFIC_AFTER_MS : 0 } as const;
    const reason = REASON.NetworkPolicyChanged;
    if (spec === SELECTS_NO_POD)
      return [{ ...change, done: { reason, message: `NetworkPolicy ${name} selects no pods any more` } }];
    const done = `${cause}, so NetworkPolicy ${name} allows the traffic of the group and of redis-ha. Clients get no new access. To turn this off, set ${ANNOTATION.networkPolicy}: none`;
    return [{ ...change, done: { reason, message: done } }];
  });
}

/** @param causes for each pod, the user's policies that select it */
function specOf({ podSelector, ingress, egress }: Opening, causes: readonly NetworkPolicy[][]): object {
  const policyTypes = ["Ingress", "Egress"].filter((type) =>
    causes.every((ofPod) => ofPod.some(({ spec }) => (spec?.policyTypes ?? ["Ingress"]).includes(type))),
  );
  if (causes.length === 0 || policyTypes.length === 0) return SELECTS_NO_POD;
  return {
    podSelector,
    policyTypes,
    ...(policyTypes.includes("Ingress") ? { ingress } : {}),
    ...(policyTypes.includes("Egress") ? { egress } : {}),
  };
}

function openings(
  { settings, pods, outsiders, handlers, resolvers }: TrafficFacts,
  isIsolated: (labels: Labels) => boolean,
): Record<"members" | "plain", Opening> {
  const own = { matchLabels: { [LABEL.cluster]: settings.cluster } };
  const ofOutsiders = outsiders.map(({ labels = {} }) => labels);
  const shared = Object.entries(ofOutsiders[0] ?? {}).filter(([key, value]) => ofOutsiders.every((one) => one[key] === value));
  const plain = {
    matchLabels: Object.fromEntries(shared),
    matchExpressions: [{ key: LABEL.instance, operator: "DoesNotExist" }],
  };
  const redis = [...pods, ...outsiders.map(({ address }) => address)].map(({ port }) => port).concat(TUNNEL_PORTS);
  const links = [
    { peers: [{ podSelector: own }], ports: tcp(...redis, SENTINEL_PORT, GUARD_PORT) },
    ...(shared.length === 0 ? [] : [{ peers: [{ podSelector: plain }], ports: tcp(...redis) }]),
  ];
  const values = pods.flatMap(({ labels = {}, instance }) => (isIsolated(labels) ? [] : [instance])).sort();
  return {
    members: {
      pods: pods.map(({ labels = {} }) => labels).filter(isIsolated),
      podSelector: values.length === 0 ? own : { ...own, matchExpressions: [{ key: LABEL.instance, operator: "NotIn", values }] },
      ingress: [
        ...links.map(({ peers, ports }) => ({ from: peers, ports })),
        { from: handlers, ports: tcp(...redis, SENTINEL_PORT, ARCHIVER_PORT) },
      ],
      egress: [...links.map(({ peers, ports }) => ({ to: peers, ports })), ...toDns(resolvers)],
    },
    plain: {
      pods: shared.length === 0 ? [] : [plain.matchLabels, ...ofOutsiders],
      podSelector: plain,
      ingress: [{ from: [{ podSelector: own }, ...handlers], ports: tcp(...redis) }],
      egress: [{ to: [{ podSelector: own }], ports: tcp(...redis) }],
    },
  };
}

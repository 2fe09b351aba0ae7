/** Tests what redis-ha allows beside the user's own NetworkPolicies. test/e2e/own-network-policy.test.ts enforces them. */
import { expect, test } from "vitest";
import { blocking, blockingEgress, type End } from "../../../cli/doctor/network.ts";
import { manifests } from "../../../cli/install/manifests.ts";
import { INTERNAL_ADDRESS } from "../../../handlers/decide/objects/dns-egress.ts";
import { type TrafficFacts, trafficChanges } from "../../../handlers/decide/objects/group-traffic.ts";
import { handlersPeers, SELECTS_NO_POD } from "../../../handlers/decide/objects/network-policy.ts";
import type { NetworkPolicy } from "../../../kube/types.ts";
import { ANNOTATION, HANDLERS_LABELS, LABEL, MANAGED_BY } from "../../../model/names.ts";
import { parseSettings } from "../../../model/settings/settings.ts";
import { expand } from "../../scenarios/expand.ts";

const end = (labels: Record<string, string>, namespace = "shop"): End => ({
  namespace,
  namespaceLabels: { "kubernetes.io/metadata.name": namespace },
  labels,
});
const member = (instance: string): End => end({ app: "cache", [LABEL.cluster]: "cache", [LABEL.instance]: instance });
const [A, B, PLAIN, HANDLERS] = [member("a"), member("b"), end({ app: "cache", hash: "1" }), end(HANDLERS_LABELS, "system")];
const STRANGERS = [end({ app: "cache" }), end({ [LABEL.cluster]: "other" }), end(A.labels, "other")];
const PORTS = [6379, 26_378, 26_379, 26_380, 9121];

const deny = (policyTypes: string[], matchLabels: Record<string, string> = { hash: "1" }): NetworkPolicy => ({
  metadata: { name: "deny", namespace: "shop" },
  spec: { podSelector: { matchLabels }, policyTypes },
});
const ALL = deny(["Ingress", "Egress"], {});

function written(policies: NetworkPolicy[], more: Partial<TrafficFacts> = {}): NetworkPolicy[] {
  const changes = trafficChanges({
    policies,
    settings: { cluster: "cache", networkPolicy: "auto" },
    pods: [A, B].map(({ labels }) => ({ labels, instance: labels[LABEL.instance] ?? "", port: 6379 })),
    outsiders: [{ labels: PLAIN.labels, address: { ip: "10.0.0.1", port: 6379 } }],
    handlers: handlersPeers("system", "shop"),
    resolvers: ["10.96.0.10"],
    owner: expand({ service: {} }).masterService,
    ...more,
  });
  const labels = { [LABEL.managedBy]: MANAGED_BY };
  return (changes ?? []).map(({ name, write }) => ({ metadata: { name, namespace: "shop", labels }, ...write }) as NetworkPolicy);
}

const open = (policies: NetworkPolicy[], from: End, to: End): number[] =>
  PORTS.filter((port) => [blocking, blockingEgress].every((check) => check(policies, from, to, port).length === 0));

test("under a policy that denies everything, only the needed ports open", () => {
  const all = [ALL, ...written([ALL])];
  expect(open(all, A, B)).toEqual([6379, 26_378, 26_379]);
  expect(open(all, HANDLERS, A)).toEqual([6379, 26_379, 26_380]);
  expect([open(all, A, PLAIN), open(all, PLAIN, A), open(all, HANDLERS, PLAIN)]).toEqual([[6379], [6379], [6379]]);
  expect(written(all)).toEqual([]);
});

test.for([ALL, deny(["Ingress"], { app: "cache" }), deny(["Egress"], {}), deny(["Ingress"]), deny(["Ingress"], A.labels)])(
  "other pods gain and lose nothing beside %j",
  (policy) => {
    const access = (policies: NetworkPolicy[]): number[][] =>
      STRANGERS.flatMap((one) => [A, B, PLAIN].flatMap((pod) => [open(policies, one, pod), open(policies, pod, one)]));
    const all = [policy, ...written([policy])];
    expect(access(all)).toEqual(access([policy]));
    for (const to of [A, PLAIN]) expect(open(all, B, to)).toContain(6379);
  },
);

test("the policies end with the user's policy, with the group, and on request", () => {
  const ours = written([ALL]);
  const forbidden = parseSettings({ [ANNOTATION.cluster]: "cache" }, {}, new Set([ANNOTATION.networkPolicy])).settings;
  for (const ended of [
    written(ours),
    written([ALL, ...ours], { pods: [], outsiders: [] }),
    written([ALL, ...ours], { settings: { cluster: "cache", networkPolicy: "none" } }),
    written([ALL, ...ours], { settings: forbidden }),
  ])
    expect(ended.map(({ spec }) => spec)).toEqual([SELECTS_NO_POD, SELECTS_NO_POD]);
});

test("a policy for other pods causes none", () => {
  expect(written([deny(["Ingress"], { app: "shop" })])).toEqual([]);
});

test.for([
  ["kube-dns", end({ "k8s-app": "kube-dns" }, "kube-system"), 53],
  ["NodeLocal DNSCache as a pod", end({ "k8s-app": "node-local-dns" }, "kube-system"), 53],
  ["OpenShift", end({ "dns.operator.openshift.io/daemonset-dns": "default" }, "openshift-dns"), 5353],
] as const)("the pods reach the resolver of %s, and no Redis there", ([, resolver, port]) => {
  const all = [ALL, ...written([ALL])];
  expect([port, 6379].filter((one) => blockingEgress(all, A, resolver, one).length === 0)).toEqual([port]);
});

test("the pods reach the resolvers on their node, and their own name server unless it is on the internet", () => {
  const policy = JSON.stringify(written([ALL], { resolvers: ["34.118.224.10", "fd00:10:96::a", "192.0.2.53"] }));
  expect([...policy.matchAll(/"cidr":"([^"]+)"/g)].map(([, cidr]) => cidr)).toEqual([
    "169.254.20.10/32",
    "169.254.169.254/32",
    "34.118.224.10/32",
    "fd00:10:96::a/128",
  ]);
});

test("the admission policy allows the same addresses as the handlers write", () => {
  expect(JSON.stringify(manifests())).toContain(INTERNAL_ADDRESS.source.replaceAll("\\/", "/"));
});

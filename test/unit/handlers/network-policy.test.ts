/**
 * Tests which pods can reach a group under its NetworkPolicies. Also tests that the handlers create and update the
 * group's own policy, and leave the policies of other programs unchanged.
 */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { blocking, type End } from "../../../cli/doctor/network.ts";
import type { GroupNotifier } from "../../../handlers/act/notifier.ts";
import { Reconciler } from "../../../handlers/act/objects/reconcile.ts";
import {
  handlersPeers,
  networkPolicyChanges,
  networkPolicyFacts,
  networkPolicySpec,
} from "../../../handlers/decide/objects/network-policy.ts";
import type { GroupOptions } from "../../../handlers/observe/source.ts";
import { PATH } from "../../../kube/paths.ts";
import type { NetworkPolicy, Pod } from "../../../kube/types.ts";
import { type GroupSettings, parseSettings } from "../../../model/settings/settings.ts";
import { silentLog } from "../../../report/log.ts";
import { expand } from "../../scenarios/expand.ts";
import { type FakeApi, startFakeApi } from "../kube/fake-api.ts";

const GROUP = { namespace: "shop", cluster: "cache" };
const PLACE = PATH.networkPolicies("shop", "cache-redis-ha");
const LABELS = { "redis-ha.io/cluster": "cache", app: "cache" };
const PODS: Pod[] = [{ metadata: { name: "cache-1", namespace: "shop", labels: LABELS } }];
const settings = (policy: string, port = "6379"): GroupSettings =>
  parseSettings({ "redis-ha.io/cluster": "cache", "redis-ha.io/network-policy": policy, "redis-ha.io/port": port }).settings;

const end = (namespace: string, labels: Record<string, string>): End => ({
  namespace,
  namespaceLabels: { "kubernetes.io/metadata.name": namespace },
  labels,
});
const MEMBER = end("shop", LABELS);
const CLIENT = end("shop", { app: "web" });
const LABELLED = end("shop", { "redis-ha.io/client": "cache" });
const OTHER_GROUP = end("shop", { "redis-ha.io/cluster": "carts" });
const STRANGER = end("elsewhere", { app: "web" });
const HANDLERS = end("redis-ha-system", { "app.kubernetes.io/name": "redis-ha" });
const PEERS = handlersPeers("redis-ha-system", "shop");

const other = (name: string, spec: object): NetworkPolicy =>
  ({ metadata: { name, namespace: "shop" }, spec }) as unknown as NetworkPolicy;
const asMap = (policies: readonly NetworkPolicy[]) => new Map(policies.map((one) => [`shop/${one.metadata?.name}`, one]));

/**
 * Returns the ports on which a client (`from`) can reach a pod of the group.
 * @param policy the value of the group's annotation `network-policy`
 * @param others the NetworkPolicies that exist besides the group's own
 */
function reached(policy: string, others: readonly NetworkPolicy[], from: End, ports = ALL): number[] {
  const isolated = networkPolicyFacts(GROUP, PODS, asMap(others)).isolated();
  const spec = networkPolicySpec(settings(policy), PEERS, isolated);
  const all = [...others, other("cache-redis-ha", spec)] as Parameters<typeof blocking>[0];
  return ports.filter((port) => blocking(all, from, MEMBER, port).length === 0);
}

const ALL = [1, 6379, 9121, 26379, 65_535];
const OURS = [6379, 26379];
const OTHERS = [1, 9121, 65_535];

test("the separate handlers of another namespace cannot reach Redis or Sentinel", () => {
  const handlersFor = (namespace: string): End => ({
    ...HANDLERS,
    labels: { ...HANDLERS.labels, "redis-ha.io/handlers-for": namespace },
  });
  expect(reached("namespace", [], handlersFor("shop"), OURS)).toEqual(OURS);
  expect(reached("namespace", [], handlersFor("blog"), OURS)).toEqual([]);
});

test("only members reach the guard, with and without a policy that denies all traffic", () => {
  for (const others of [[], [other("deny", { podSelector: {}, policyTypes: ["Ingress"] })]]) {
    expect(reached("namespace", others, MEMBER, [26378])).toEqual([26378]);
    expect(reached("namespace", others, CLIENT, [26378])).toEqual([]);
  }
});

test("a second port for TLS is limited like the first, also while a server is silent, and opens when it is gone", () => {
  const facts = expand({ redis: { a: "master 9", b: "timeout" }, service: { selects: "a" } });
  const [answering, silent] = facts.members;
  const withPort = (port: string) => ({ ...answering, redis: { ...answering?.redis, parameters: { "tls-port": port } } });
  const own = { metadata: { name: "cache-redis-ha", namespace: "shop", labels: { "app.kubernetes.io/managed-by": "redis-ha" } } };
  let policy: NetworkPolicy | undefined;
  const reaching = (members): End[] => {
    const seen = networkPolicyFacts(GROUP, PODS, asMap(policy === undefined ? [] : [policy]));
    const [change] = networkPolicyChanges(seen, settings("namespace"), PEERS, facts.masterService, members) ?? [];
    if (change !== undefined) policy = { ...own, spec: change.write.spec };
    return [CLIENT, STRANGER].filter((from) => blocking([policy], from, MEMBER, 6380).length === 0);
  };
  expect(reaching([withPort("0")])).toEqual([CLIENT, STRANGER]);
  expect(reaching([withPort("6380")])).toEqual([CLIENT]);
  expect(reaching(undefined), "after a restart of the handlers").toEqual([CLIENT]);
  expect(reaching([withPort("0"), silent])).toEqual([CLIENT]);
  expect(reaching([withPort("0")])).toEqual([CLIENT, STRANGER]);
});

test("only redis-ha reaches the archiver", () => {
  const archived = { ...settings("namespace"), archive: { kind: "s3", bucket: "backups", path: "", pathStyle: false } } as const;
  const policies = [other("cache-redis-ha", networkPolicySpec(archived, PEERS, false))] as Parameters<typeof blocking>[0];
  expect([HANDLERS, CLIENT, MEMBER].map((from) => blocking(policies, from, MEMBER, 26380).length)).toEqual([0, 1, 1]);
  expect(reached("namespace", [other("deny", { podSelector: {} })], HANDLERS, [26380]), "for restore --file").toEqual([26380]);
});

test("if no other policy selects the pods, only the ports of Redis and Sentinel are limited", () => {
  expect(reached("namespace", [], CLIENT)).toEqual(ALL);
  expect(reached("namespace", [], OTHER_GROUP), "at any address that it remembers").toEqual(OTHERS);
  expect(reached("namespace", [], STRANGER)).toEqual(OTHERS);
  expect(reached("labelled", [], CLIENT)).toEqual(OTHERS);
  for (const from of [LABELLED, MEMBER, HANDLERS]) expect(reached("labelled", [], from)).toEqual(ALL);
  expect(reached("none", [], STRANGER), "no policy at all").toEqual(ALL);
});

const denies: readonly [string, object][] = [
  ["an empty selector", { podSelector: {}, policyTypes: ["Ingress"] }],
  ["a label, without policyTypes", { podSelector: { matchLabels: { app: "cache" } } }],
  ["an expression", { podSelector: { matchExpressions: [{ key: "app", operator: "In", values: ["cache", "x"] }] } }],
  ["the absence of a label", { podSelector: { matchExpressions: [{ key: "tier", operator: "NotIn", values: ["web"] }] } }],
];
test.each(denies)("a policy selects the pods by %s: the group's policy opens its ports as the annotation says", (_, spec) => {
  const deny = [other("default-deny", spec)];
  expect(reached("namespace", deny, CLIENT)).toEqual(OURS);
  expect(reached("namespace", deny, HANDLERS)).toEqual(OURS);
  expect(reached("namespace", deny, STRANGER)).toEqual([]);
  expect(reached("labelled", deny, CLIENT)).toEqual([]);
  for (const from of [CLIENT, STRANGER, MEMBER]) expect(reached("none", deny, from), "none").toEqual([]);
});

test("a policy for egress, for other pods, or of another namespace isolates no pod of the group", () => {
  const elsewhere = { ...other("deny", { podSelector: {} }), metadata: { name: "deny", namespace: "elsewhere" } };
  const harmless = [
    other("egress", { podSelector: {}, policyTypes: ["Egress"] }),
    other("web", { podSelector: { matchLabels: { app: "web" } } }),
    elsewhere,
  ];
  expect(reached("namespace", harmless, STRANGER)).toEqual(OTHERS);
});

test("while the namespace's policies are not known, no other port is opened", () => {
  expect(networkPolicyFacts(GROUP, PODS, undefined).isolated()).toBe(true);
});

let api: FakeApi;
beforeEach(async () => {
  api = await startFakeApi();
});
afterEach(async () => await api.close());

const stored = (name = "cache-redis-ha"): NetworkPolicy | undefined =>
  api.objects.get(PATH.networkPolicies("shop", name)) as NetworkPolicy | undefined;

function keeper(): { keep: (policy: string, port?: string) => void; said: string[] } {
  const service = expand({ redis: { a: "master" }, service: {} }).masterService;
  const said: string[] = [];
  const policies = (): NetworkPolicy[] => [stored(), stored("deny")].filter((one) => one !== undefined);
  const options = { kube: api.kube, group: GROUP, source: { leading: () => true }, log: silentLog() };
  const ignore = (): undefined => undefined;
  const notifier = { report: (_: string, message: string) => said.push(message), raise: ignore, logFailure: ignore };
  const policy = new Reconciler(options as unknown as GroupOptions, notifier as unknown as GroupNotifier);
  const keep = (wanted: string, port?: string): void => {
    const facts = networkPolicyFacts(GROUP, PODS, asMap(policies()));
    policy.keep(networkPolicyChanges(facts, settings(wanted, port), PEERS, service));
  };
  return { keep, said };
}

test("the group's policy is created on request, follows the annotation and the other policies, and selects no pod with `none`", async () => {
  const { keep, said } = keeper();
  const until = async (policy: string, port: string, holds: (spec: string) => boolean): Promise<void> =>
    await vi.waitFor(
      () => {
        keep(policy, port);
        expect(holds(JSON.stringify(stored()?.spec))).toBe(true);
      },
      { timeout: 15_000, interval: 100 },
    );
  keep("none");
  expect(api.seen).toEqual([]);
  await until("labelled", "6379", (spec) => spec.includes('"redis-ha.io/client":"cache"') && spec.includes('"endPort"'));
  expect(stored()?.metadata?.ownerReferences).toMatchObject([{ kind: "Service", name: "cache-master" }]);
  await until("labelled", "7000", (spec) => spec.includes('"port":7000'));
  api.put(PATH.networkPolicies("shop", "deny"), other("deny", { podSelector: {} }));
  await until("labelled", "7000", (spec) => spec.includes('"port":7000') && !spec.includes('"endPort"'));
  await until("none", "7000", (spec) => !spec.includes("ingress"));
  expect(stored()?.spec?.podSelector).toEqual({ matchExpressions: [expect.anything(), expect.anything()] });
  await until("namespace", "7000", (spec) => spec.includes('"podSelector":{"matchLabels":{"redis-ha.io/cluster":"cache"}}'));
  await vi.waitFor(() => expect(said).toHaveLength(5), 15_000);
});

test("a policy of that name from another program stays unchanged", () => {
  api.put(PLACE, other("cache-redis-ha", { podSelector: {} }));
  keeper().keep("namespace");
  expect(api.seen).toEqual([]);
});

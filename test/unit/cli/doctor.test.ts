import { describe, expect, test } from "vitest";
import { diagnose, examine, exitCode, isComplete, renderDiagnosis } from "../../../cli/doctor/examine.ts";
import { type Facts, type Finding, MISSING } from "../../../cli/doctor/findings.ts";
import { EXIT } from "../../../cli/exit.ts";
import { PLAIN } from "../../../cli/terminal.ts";
import type { Pod } from "../../../kube/types.ts";
import {
  budget,
  bundles,
  DENY_ALL,
  DEPLOYMENT,
  event,
  group,
  healthy,
  NOW,
  redis,
  service,
  WITH_SERVICE,
  webhook,
} from "./doctor-facts.ts";

const CLEAN = { findings: [], passed: [{ item: "group", message: "" }], notChecked: [], hiddenHints: 0 };

test("a group of which nothing could be checked is not ok", () => {
  const [group] = healthy().groups;
  const facts = { ...healthy(), pods: [], groups: [{ ...group, pods: [], intended: { condition: "left", progress: "" } }] };
  const diagnosis = diagnose(facts, true);
  expect(renderDiagnosis(diagnosis, facts, PLAIN, false)).toEqual([
    expect.stringMatching(/^not checked: .*no pods that redis-ha manages/),
    "No problem was found, but some parts could not be checked",
  ]);
  expect(isComplete(diagnosis, facts)).toBe(false);
});

test("what a team may not read takes one line", () => {
  const facts = { ...healthy(), forbidden: ["the nodes' leases", "the DNS Service"] };
  expect(renderDiagnosis({ ...CLEAN, notChecked: ["dns", "clock"] }, facts, PLAIN, false)).toEqual([
    "not checked: the installation, dns, clock, because that needs rights that you do not have",
    "ok: 1 group was checked, and no problem was found",
  ]);
});

test("a healthy installation with a healthy group has no findings, and doctor says so", () => {
  const findings = examine(healthy());
  expect(findings).toEqual([]);
  expect(exitCode(findings, true)).toBe(EXIT.ok);
  expect(renderDiagnosis({ ...CLEAN, findings }, healthy(), PLAIN, false)).toEqual([
    "ok: 1 group and the installation were checked, and no problem was found",
  ]);
});

test("the digest of an image without a tag does not count as its version", () => {
  const containers = [{ name: "redis-ha", image: `example.org:5000/redis-ha@sha256:${"a".repeat(64)}` }];
  const pinned = { ...DEPLOYMENT, spec: { replicas: 2, selector: {}, template: { spec: { containers } } } };
  expect(examine({ ...healthy(), deployments: { webhook: pinned, handlers: pinned } })).toEqual([]);
});

test("a namespace with a group lacks the pull Secret that the webhook adds", () => {
  const env = [
    { name: "REDIS_HA_BOOT_IMAGE", value: "example.org:5000/team/redis-ha-boot:0.1.0" },
    { name: "REDIS_HA_BOOT_PULL_SECRETS", value: "login" },
  ];
  const webhook = {
    ...DEPLOYMENT,
    spec: { replicas: 2, selector: {}, template: { spec: { containers: [{ name: "a", env }] } } },
  };
  const facts = { ...healthy(), deployments: { webhook, handlers: DEPLOYMENT } };
  const mend = expect.stringContaining("kubectl -n shop create secret docker-registry login --docker-server=example.org:5000 ");
  expect(examine({ ...facts, missingPullSecrets: ["shop/login"] })).toMatchObject([{ level: "warning", mend }]);
  expect(examine({ ...facts, missingPullSecrets: ["blog/login"] })).toEqual([]);
});

const CASES: [string, (facts: Facts) => Partial<Facts>, Finding["level"], string, RegExp, RegExp][] = [
  [
    "not installed",
    () => ({ deployments: { webhook: MISSING, handlers: MISSING } }),
    "broken",
    "install",
    /no Deployment redis-ha-handlers/,
    /^redis-ha install/,
  ],
  [
    "an older version, which had one Deployment",
    ({ deployments }) => ({ deployments: { ...deployments, handlers: MISSING } }),
    "broken",
    "install",
    /no Deployment redis-ha-handlers/,
    /^redis-ha install/,
  ],
  [
    "no replica of the webhook is ready",
    ({ deployments }) => ({ deployments: { ...deployments, webhook: { ...DEPLOYMENT, status: { readyReplicas: 0 } } } }),
    "broken",
    "install",
    /no replica of redis-ha is ready, so annotated pods are refused/,
    /kubectl -n redis-ha-system/,
  ],
  [
    "the handlers are scaled to 0",
    ({ deployments }) => ({ deployments: { ...deployments, handlers: { spec: { replicas: 0, selector: {}, template: {} } } } }),
    "broken",
    "install",
    /redis-ha-handlers is scaled to 0, so no Service follows its master/,
    /scale deployment redis-ha-handlers --replicas=2/,
  ],
  [
    "one of two ready",
    ({ deployments }) => ({ deployments: { ...deployments, webhook: { ...DEPLOYMENT, status: { readyReplicas: 1 } } } }),
    "warning",
    "install",
    /1 of 2 replicas/,
    /describe deployment/,
  ],
  [
    "a pod says why it is not ready",
    () => ({ readiness: { one: "no valid certificate" } }),
    "broken",
    "install",
    /pod one is not ready: no valid certificate/,
    /logs/,
  ],
  [
    "a chart's Service that leads to all pods",
    () => ({ services: [service("shop-redis", { app: "cache" })] }),
    "hint",
    "services",
    /Service shop\/shop-redis selects Redis pods of shop\/cache/,
    /annotate service shop-redis redis-ha.io\/leads-to=master/,
  ],
  [
    "a headless Service that follows the master",
    () => {
      const ofGroup = { namespace: "shop", labels: { "redis-ha.io/cluster": "cache" } };
      const annotations = { "redis-ha.io/follows-master": "true", "redis-ha.io/pod-hostname": "cache-0" };
      const selector = { "redis-ha.io/cluster": "cache", "redis-ha.io/instance": "i" };
      const headless = { metadata: { ...ofGroup, name: "pods", annotations }, spec: { selector, clusterIP: "None" } };
      return { services: [headless, { metadata: { ...ofGroup, name: "cache-master" }, spec: { selector } }] };
    },
    "hint",
    "services",
    /as pods or cache-0.pods find a new master only when their DNS cache expires/,
    /Service cache-master, which follows the master at once/,
  ],
  ["no webhook", () => ({ webhook: MISSING }), "broken", "webhook", /no MutatingWebhookConfiguration/, /redis-ha install/],
  ["no caBundle", () => ({ webhook: webhook("") }), "broken", "webhook", /has no caBundle/, /logs/],
  ["a CA that has expired", () => ({ webhook: webhook(bundles.old) }), "broken", "webhook", /has expired/, /rollout restart/],
  ["a CA that expires soon", () => ({ webhook: webhook(bundles.ending) }), "warning", "webhook", /expires in 36 h/, /logs/],
  [
    "a webhook with failurePolicy Ignore",
    () => ({ webhook: webhook(bundles.good, "Ignore") }),
    "warning",
    "webhook",
    /failurePolicy Ignore/,
    /install/,
  ],
  [
    "a right that is missing",
    () => ({ rights: [{ what: "patch services in all namespaces", allowed: false }] }),
    "broken",
    "rights",
    /may not patch services/,
    /install/,
  ],
  [
    "another version",
    () => ({ version: "0.2.0" }),
    "hint",
    "version",
    /this program has version 0.2.0, redis-ha in the cluster has 0.1.0/,
    /install/,
  ],
  ["an old Kubernetes", () => ({ kubernetes: "1.28" }), "broken", "version", /too old/, /upgrade/],
  [
    "pods of an older version",
    (f) => ({ pods: [...f.pods.slice(1), redis("a", { annotations: { "redis-ha.io/status": '{"version":"0.0.9"}' } })] }),
    "hint",
    "version",
    /pods of another version than 0.1.0: shop\/cache \(0.0.9\)$/,
    /^redis-ha restart -n shop --all --outdated /,
  ],
  ["no DNS", () => ({ dnsEndpoints: 0 }), "broken", "dns", /DNS Service has no endpoints/, /kube-dns/],
  ["this machine's clock", () => ({ serverNow: NOW - 9000 }), "hint", "clock", /9 s ahead of the API server/, /timedatectl/],
  [
    "a node's clock",
    () => ({ nodeLeases: [{ node: "n", renewTime: new Date(NOW + 30_000).toISOString() }] }),
    "warning",
    "clock",
    /clock of node n is at least 30 s ahead/,
    /timedatectl/,
  ],
  [
    "a lost node",
    () => ({ nodeLeases: [{ node: "n", renewTime: new Date(NOW - 300_000).toISOString() }] }),
    "warning",
    "clock",
    /has not renewed its Lease/,
    /describe node n/,
  ],
  [
    "halted",
    () => ({ groups: [group("halted", { halted: "data is missing" })] }),
    "broken",
    "group",
    /shop\/cache is halted: data is missing/,
    /redis-ha promote shop\/cache/,
  ],
  ["masterless", () => ({ groups: [group("masterless")] }), "broken", "group", /has no master/, /--watch/],
  [
    "quorum lost",
    () => ({ groups: [group("degraded", { notices: [{ reason: "QuorumLost", message: "1 of 3 answer" }] })] }),
    "broken",
    "group",
    /1 of 3 answer/,
    /has-sentinel/,
  ],
  [
    "pods with different settings",
    () => ({ groups: [group("ok", { notices: [{ reason: "SettingsDiffer", message: "the redis pods disagree" }] })] }),
    "warning",
    "settings",
    /shop\/cache: the redis pods disagree/,
    /^kubectl -n shop edit deployment\/cache /,
  ],
  [
    "a former password is still valid",
    () => ({ groups: [group("ok", { notices: [{ reason: "PasswordChanging", message: "the former one stays valid" }] })] }),
    "warning",
    "password",
    /shop\/cache: the former one stays valid/,
    /docs\/password\.md/,
  ],
  [
    "not injected",
    (f) => ({
      pods: [
        ...f.pods,
        { metadata: { name: "bare", namespace: "shop", annotations: { "redis-ha.io/cluster": "cache" } } } as Pod,
      ],
    }),
    "broken",
    "injection",
    /shop\/bare asks for group cache but was not injected/,
    /delete pod bare/,
  ],
  [
    "a selector that another program writes",
    () => ({ ...WITH_SERVICE, events: [event(4, 60_000)] }),
    "warning",
    "selector",
    /repaired 4 times/,
    /show-managed-fields/,
  ],
  [
    "a NetworkPolicy",
    () => ({ policies: [DENY_ALL] }),
    "broken",
    "network",
    /shop\/deny blocks traffic from redis-ha to port 6379/,
    /^echo .* \| kubectl apply -f -/,
  ],
  [
    "one redis",
    (f) => ({ pods: f.pods.slice(0, 1) }),
    "warning",
    "data",
    /only one Redis pod, so no replica can take over/,
    /^kubectl -n shop annotate deployment cache redis-ha.io\/replicas=3$/,
  ],
  [
    "all on one node",
    () => ({ pods: ["a", "b", "c"].map((name) => redis(name, { node: "n" })) }),
    "warning",
    "data",
    /all 3 pods of shop\/cache are on node n/,
    /spread":"require"/,
  ],
  [
    "two sentinels",
    (f) => ({ pods: f.pods.slice(0, 2) }),
    "warning",
    "quorum",
    /2 sentinels/,
    /^kubectl -n shop scale deployment cache --replicas=3/,
  ],
  [
    "four sentinels",
    (f) => ({ pods: [...f.pods, redis("d")] }),
    "hint",
    "quorum",
    /4 sentinels\. 3 sentinels tolerate as many failures/,
    /--replicas=3/,
  ],
  [
    "no volumes",
    () => ({ pods: ["a", "b", "c"].map((name) => redis(name, { volume: false })) }),
    "hint",
    "data",
    /no volumes/,
    /StatefulSet/,
  ],
  [
    "no password",
    () => ({ pods: ["a", "b", "c"].map((name) => redis(name, { password: "none" })) }),
    "warning",
    "data",
    /no password/,
    /auth-optional/,
  ],
  [
    "one password for two groups",
    () => ({
      pods: ["a", "b", "c", "d"].map((name) =>
        redis(name, { password: { name: "theirs", key: "password" }, cluster: name === "d" ? "other" : "cache" }),
      ),
    }),
    "warning",
    "data",
    /shop\/cache and shop\/other use the same password \(Secret shop\/theirs, key password\)/,
    /a Secret of its own/,
  ],
  [
    "min-replicas 0",
    () => ({ pods: ["a", "b", "c"].map((name) => redis(name, { annotations: { "redis-ha.io/min-replicas-to-write": "0" } })) }),
    "warning",
    "data",
    /min-replicas-to-write 0/,
    /min-replicas-to-write":"1"/,
  ],
  [
    "min-replicas that the group cannot fulfil",
    () => ({ pods: ["a", "b", "c"].map((name) => redis(name, { annotations: { "redis-ha.io/min-replicas-to-write": "3" } })) }),
    "broken",
    "data",
    /requires 3 replicas for a write, and has 2/,
    /min-replicas-to-write":"1"/,
  ],
  [
    "min-replicas in a group of one pod",
    () => ({ pods: [redis("a", { annotations: { "redis-ha.io/min-replicas-to-write": "1" } })] }),
    "broken",
    "data",
    /requires 1 replicas for a write, and has 0/,
    /min-replicas-to-write":"0"/,
  ],
  [
    "a floating image",
    () => ({ pods: ["a", "b", "c"].map((name) => redis(name, { image: "registry:5000/redis" })) }),
    "warning",
    "data",
    /another server version/,
    /^kubectl -n shop set image deployment cache redis=registry:5000\/redis:VERSION$/,
  ],
  [
    "no budget",
    () => ({ budgets: [budget("other", "mine")] }),
    "hint",
    "disruption",
    /no PodDisruptionBudget/,
    /disruption-budget":"1"/,
  ],
  [
    "two budgets",
    () => ({ budgets: [budget("shop", "mine"), budget("shop", "cache-redis-ha")] }),
    "broken",
    "disruption",
    /mine and cache-redis-ha select the same pods/,
    /^kubectl -n shop delete poddisruptionbudget cache-redis-ha$/,
  ],
];

describe("each finding with the command that fixes it", () => {
  test.each(CASES)("%s", (_, change, level, check, message, mend) => {
    const facts = healthy();
    const found = examine({ ...facts, ...change(facts) }).find((one) => message.test(one.message));
    expect(found).toMatchObject({ level, check });
    expect(found?.mend).toMatch(mend);
  });

  test("a selector that was repaired once, or long ago, is no finding", () => {
    expect(examine({ ...healthy(), ...WITH_SERVICE, events: [event(1, 60_000), event(9, 7_200_000)] })).toEqual([]);
  });

  test("only the Event about the Service counts, not the same Event about the Deployment", () => {
    const ofService = event(4, 60_000);
    const ofWorkload = { ...ofService, involvedObject: { ...ofService.involvedObject, kind: "Deployment", name: "cache" } };
    expect(examine({ ...healthy(), events: [ofWorkload] })).toEqual([]);
  });

  test("the most severe finding comes first and sets the exit code", () => {
    const findings = examine({
      ...healthy(),
      version: "0.2.0",
      dnsEndpoints: 0,
      nodeLeases: [{ node: "n", renewTime: new Date(NOW + 30_000).toISOString() }],
    });
    expect(findings.map(({ level }) => level)).toEqual(["broken", "warning", "hint"]);
    expect([findings, findings.slice(1), findings.slice(2)].map((some) => exitCode(some, true))).toEqual([
      EXIT.broken,
      EXIT.findings,
      EXIT.ok,
    ]);
  });

  test("parts that could not be read are listed, but are no findings", () => {
    const unread = { webhook: undefined, handlers: undefined };
    const nothing = { rights: undefined, policies: undefined, budgets: undefined, deployments: unread, webhook: undefined };
    const facts = { ...healthy(), ...nothing, unread: ["rights: forbidden"] };
    expect(examine(facts)).toEqual([]);
    expect(renderDiagnosis(CLEAN, facts, PLAIN, false)).toEqual([
      "not checked: rights: forbidden",
      "No problem was found, but some parts could not be checked",
    ]);
  });

  test.each([
    ["hint", EXIT.failed],
    ["warning", EXIT.findings],
    ["broken", EXIT.broken],
  ] as const)("with parts that were not checked and a finding of the level %s, the exit code is %i", (level, code) => {
    expect(exitCode([{ level, check: "", message: "", mend: "" }], false)).toBe(code);
  });
});

test.each([
  ["has no selector", service("outside", undefined)],
  ["leads to another application", service("shop", { app: "shop" })],
  ["is headless", service("cache", { app: "cache" }, { clusterIP: "None" })],
  ["is the master Service", service("cache", { app: "cache", "redis-ha.io/cluster": "cache", "redis-ha.io/instance": "a" })],
])("doctor does not report a Service that %s", (_, one) => {
  expect(examine({ ...healthy(), services: [one] })).toEqual([]);
});

test("doctor does not report a Service that the group is about to take over", () => {
  const pods = ["a", "b", "c"].map((name) => redis(name, { annotations: { "redis-ha.io/master-service": "shop-redis" } }));
  expect(examine({ ...healthy(), pods, services: [service("shop-redis", { app: "cache" })] })).toEqual([]);
});

test("pods that share a claim, and a Service that selects only the first pod, are named", () => {
  const pods = ["a", "b", "c"].map((name) => ({ ...redis("a"), metadata: redis(name, { labels: { name } }).metadata ?? {} }));
  const messages = examine({ ...healthy(), pods, services: [service("first", { name: "a" })] }).map(({ message }) => message);
  expect(messages).toContainEqual(expect.stringContaining("use the PersistentVolumeClaim a,"));
  expect(messages).toContainEqual(expect.stringContaining("Service shop/first selects Redis pods"));
});

test("pods on one node get no advice while the handlers wait for the master's answer", () => {
  const facts = { ...healthy(), pods: ["a", "b", "c"].map((name) => redis(name, { node: "n" })) };
  const groups = facts.groups.map((one) => ({ ...one, passing: { waitsFor: "an answer of the master a" } }));
  const crowding = expect.objectContaining({ message: expect.stringContaining("are on node n") });
  expect(examine(facts)).toContainEqual(crowding);
  expect(examine({ ...facts, groups })).not.toContainEqual(crowding);
});

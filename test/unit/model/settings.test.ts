import { describe, expect, test, vi } from "vitest";
import { ANNOTATION, LABEL, MARK, PREFIX, REQUEST } from "../../../model/names.ts";
import { TABLE } from "../../../model/settings/annotation-table.ts";
import { parseSettings } from "../../../model/settings/settings.ts";
import * as nearest from "../../../model/text/nearest.ts";

const CLUSTER = { [ANNOTATION.cluster]: "cache" };

describe("defaults", () => {
  test("the cluster's name alone is enough", () => {
    expect(parseSettings(CLUSTER)).toEqual({
      settings: {
        cluster: "cache",
        role: "auto",
        sentinel: "sidecar",
        downAfterMs: 5_000,
        failoverTimeoutMs: 10_000,
        minReplicasMaxLagS: 3,
        networkPolicy: "auto",
        disruptionBudget: 1,
        spread: "prefer",
        port: 6379,
        auth: { kind: "generated" },
        promotion: "direct",
        recovery: "auto",
        recoveryWaitMs: 120_000,
      },
      errors: [],
      warnings: [],
    });
  });

  test.each([
    ["auto", "sidecar"],
    ["master", "none"],
    ["replica", "none"],
    ["sentinel", "none"],
  ])("role %s has sentinel %s", (role, sentinel) => {
    expect(parseSettings({ ...CLUSTER, [ANNOTATION.role]: role }).settings).toMatchObject({ role, sentinel });
  });
});

describe("min-replicas-max-lag is down-after minus 2 s, in whole seconds from 2 to 10", () => {
  test.each([
    ["2s", 2],
    ["4s", 2],
    ["5s", 3],
    ["8500ms", 6],
    ["30s", 10],
  ])("down-after %s: the default is %i s, and the annotation replaces it", (downAfter, lag) => {
    const given = { ...CLUSTER, [ANNOTATION.downAfter]: downAfter };
    expect(parseSettings(given).settings.minReplicasMaxLagS).toBe(lag);
    expect(parseSettings({ ...given, [ANNOTATION.minReplicasMaxLag]: "20s" }).settings.minReplicasMaxLagS).toBe(20);
  });
});

describe("each annotation", () => {
  const allowed: [keyof typeof ANNOTATION, string, object][] = [
    ["cluster", "a", { cluster: "a" }],
    ["cluster", "x".repeat(40), { cluster: "x".repeat(40) }],
    ["role", "master", { role: "master" }],
    ["sentinel", "none", { sentinel: "none" }],
    ["replicas", "3", { replicas: 3 }],
    ["quorum", "2", { quorum: 2 }],
    ["downAfter", "2s", { downAfterMs: 2_000 }],
    ["downAfter", "2500ms", { downAfterMs: 2_500 }],
    ["downAfter", "30000", { downAfterMs: 30_000 }],
    ["failoverTimeout", "1m", { failoverTimeoutMs: 60_000 }],
    ["parallelSyncs", "1", { parallelSyncs: 1 }],
    ["durability", "asynchronous", { minReplicasMaxLagS: 3 }],
    ["durability", "replicated", { minReplicasToWrite: 1, minReplicasMaxLagS: 1 }],
    ["minReplicasToWrite", "0", { minReplicasToWrite: 0 }],
    ["minReplicasMaxLag", "3s", { minReplicasMaxLagS: 3, hasOwnMaxLag: true }],
    ["minReplicasMaxLag", "10", { minReplicasMaxLagS: 10 }],
    ["minReplicasMaxLag", "1m", { minReplicasMaxLagS: 60 }],
    ["container", "my-redis-1", { container: "my-redis-1" }],
    ["port", "6380", { port: 6380 }],
    ["auth", "generated", { auth: { kind: "generated" } }],
    ["auth", "none", { auth: { kind: "none" } }],
    ["auth", "secret:my.secret/pass_word-1.txt", { auth: { kind: "secret", name: "my.secret", key: "pass_word-1.txt" } }],
    ["users", "separate", { users: "separate" }],
    ["users", "shared", {}],
    ["usersFrom", "secret:cache-users", { usersFromSecret: "cache-users" }],
    ["masterService", "redis", { masterService: "redis" }],
    ["masterName", "my_Master-1", { masterName: "my_Master-1" }],
    ["guard", "disabled", { guard: "disabled" }],
    ["promotion", "sentinel", { promotion: "sentinel" }],
    ["recovery", "manual", { recovery: "manual" }],
    ["recoveryWait", "0s", { recoveryWaitMs: 0 }],
    ["priority", "0", { priority: 0 }],
    ["networkPolicy", "labelled", { networkPolicy: "labelled" }],
    ["tls", "secret:cache.tls-1", { tlsSecret: "cache.tls-1" }],
    ["disruptionBudget", "2", { disruptionBudget: 2 }],
    ["disruptionBudget", "none", { disruptionBudget: "none" }],
    ["spread", "require", { spread: "require" }],
    ["injectedResources", "cpu=100m, memory=128Mi", { injectedResources: { cpu: "100m", memory: "128Mi" } }],
    ["expose", "LoadBalancer", { expose: "LoadBalancer" }],
    ["expose", "none", {}],
    ["claimPerPod", "data", { claimPerPod: "data" }],
    ["claimSize", "8Gi", { claimSize: "8Gi" }],
    ["claimClass", "gp3.fast", { claimClass: "gp3.fast" }],
    ["emptyDir", "data,logs", { emptyDir: ["data", "logs"] }],
    ["adoption", "start-empty", { adoption: "start-empty" }],
    ["archive", "s3://backups/shop", { archive: { bucket: "backups", path: "shop" } }],
    ["archiveSecret", "store", { archiveSecret: "store" }],
    ["archiveSecret", "secret:store", { archiveSecret: "store" }],
    ["archiveRetention", "30d", { archiveRetentionMs: 2_592_000_000 }],
    ["archiveRetention", "1w", { archiveRetentionMs: 604_800_000 }],
    ["archiveRetention", "1.5h", { archiveRetentionMs: 5_400_000 }],
    ["fromTime", "1772366400", { fromTimeMs: Date.UTC(2026, 2, 1, 12) }],
    ["from", "rediss://old", { from: { host: "old", port: 6379, tls: true } }],
    ["fromSecret", "old", { fromSecret: "old" }],
    ["fromTime", "2026-03-01T13:00:00+01:00", { fromTimeMs: Date.UTC(2026, 2, 1, 12) }],
    ["fromFollow", "true", { fromFollow: true }],
    ["authOptional", "true", { authOptional: true }],
    ["exporter", "true", { exporter: true }],
  ];
  /** The annotations that mean nothing alone get the one that they need. */
  const given = (name: keyof typeof ANNOTATION, text: string): Record<string, string> => ({
    ...CLUSTER,
    ...(name.startsWith("archive") && { [ANNOTATION.archive]: "s3://bucket" }),
    ...(name.startsWith("from") && { [ANNOTATION.from]: "s3://bucket" }),
    [ANNOTATION[name]]: text,
  });
  test.each(allowed)("%s: %s", (name, text, expected) => {
    const { settings, errors } = parseSettings(given(name, text));
    expect(errors).toEqual([]);
    expect(settings).toMatchObject(expected);
  });

  const refused: [keyof typeof ANNOTATION, string][] = [
    ["cluster", ""],
    ["cluster", "Cache"],
    ["cluster", "1cache"],
    ["cluster", "-cache"],
    ["cluster", "cache-"],
    ["cluster", "my.cache"],
    ["cluster", "x".repeat(41)],
    ["cluster", "cache\n"],
    ["role", "slave"],
    ["role", "Master"],
    ["sentinel", "yes"],
    ["replicas", "1"],
    ["quorum", "0"],
    ["quorum", "two"],
    ["quorum", "2.5"],
    ["quorum", "-1"],
    ["downAfter", "1999ms"],
    ["downAfter", "500"],
    ["downAfter", "5 s"],
    ["downAfter", "25h"],
    ["failoverTimeout", "0"],
    ["parallelSyncs", "0"],
    ["durability", "safe"],
    ["minReplicasToWrite", "-1"],
    ["minReplicasMaxLag", "0"],
    ["minReplicasMaxLag", "2500ms"],
    ["container", "my redis"],
    ["port", "0"],
    ["port", "65536"],
    ["port", "06379"],
    ["port", "6378"],
    ["port", "26379"],
    ["auth", "secret"],
    ["auth", "secret:name"],
    ["auth", "secret:Name/key"],
    ["auth", "password123"],
    ["users", "yes"],
    ["usersFrom", "secret:cache-users/users.acl"],
    ["masterService", "my_service"],
    ["masterService", "cache-replicas"],
    ["masterService", "cache-sentinel"],
    ["masterName", "shop.cache"],
    ["guard", "yes"],
    ["promotion", "fast"],
    ["recovery", "never"],
    ["recoveryWait", "soon"],
    ["priority", "-1"],
    ["networkPolicy", "yes"],
    ["tls", "yes"],
    ["tls", "cache-tls"],
    ["tls", "secret:cache-tls/tls.crt"],
    ["disruptionBudget", "0"],
    ["spread", "soft"],
    ["injectedResources", "cpu=100m,memory"],
    ["expose", "nodeport"],
    ["disruptionBudget", "50%"],
    ["priority", "2147483648"],
    ["emptyDir", "/data"],
    ["claimPerPod", "data,logs"],
    ["claimSize", "8"],
    ["claimClass", "Fast"],
    ["adoption", "empty"],
    ["archive", "backups/shop"],
    ["archiveSecret", "store/key"],
    ["archiveRetention", "7"],
    ["archiveRetention", "0d"],
    ["from", "old:6379"],
    ["fromSecret", "Old"],
    ["fromTime", "10m"],
    ["fromTime", "2026-03-01T12:00:00"],
    ["fromTime", "2026-02-30T12:00:00Z"],
    ["fromFollow", "yes"],
    ["authOptional", "yes"],
    ["exporter", "yes"],
  ];
  test.each(refused)("%s: %j is refused and named", (name, text) => {
    const { errors } = parseSettings(given(name, text));
    expect(errors).toHaveLength(1);
    expect(errors[0]).toContain(`${ANNOTATION[name]}: ${"problem" in TABLE[name] ? "the URL" : JSON.stringify(text)}`);
    expect(errors[0]).toContain("; use ");
  });

  test("every row of the table was tested with valid and invalid values", () => {
    const names = Object.keys(ANNOTATION);
    expect(Object.keys(TABLE)).toEqual(names);
    for (const rows of [allowed, refused]) expect(new Set(rows.map(([name]) => name))).toEqual(new Set(names));
  });

  test("a long value is shortened in the message", () => {
    const [error] = parseSettings({ ...CLUSTER, [ANNOTATION.role]: "x".repeat(200_000) }).errors;
    expect(error?.length).toBeLessThan(200);
  });

  test("the message says why a small down-after is refused", () => {
    expect(parseSettings({ ...CLUSTER, [ANNOTATION.downAfter]: "1s" }).errors[0]).toContain(
      "takes a new, healthy master for down",
    );
  });
});

test("reports all errors at once, and uses defaults for invalid values", () => {
  const { settings, errors } = parseSettings({
    [ANNOTATION.role]: "boss",
    [ANNOTATION.quorum]: "many",
    [ANNOTATION.port]: "http",
  });
  expect(errors.map((error) => error.split(":")[0])).toEqual([
    `${ANNOTATION.cluster} is missing`,
    ANNOTATION.role,
    ANNOTATION.quorum,
    ANNOTATION.port,
  ]);
  expect(settings).toMatchObject({ cluster: "", role: "auto", port: 6379 });
});

test.each([
  ["without a password", { [ANNOTATION.auth]: "none" }],
  ["with a Service of the user", { [ANNOTATION.masterService]: "redis" }],
  ["with a policy that blocks clients outside", { [ANNOTATION.networkPolicy]: "labelled" }],
])("a group %s cannot be exposed", (_, others) => {
  const { settings, errors } = parseSettings({ ...CLUSTER, [ANNOTATION.expose]: "LoadBalancer", ...others });
  expect(errors).toHaveLength(1);
  expect(settings.expose).toBeUndefined();
});

describe("labels", () => {
  test("cluster and role may be labels", () => {
    const { settings, errors } = parseSettings({}, { [LABEL.cluster]: "cache", [LABEL.role]: "sentinel" });
    expect(errors).toEqual([]);
    expect(settings).toMatchObject({ cluster: "cache", role: "sentinel" });
  });

  test("the same value in label and annotation is allowed, a different one is an error", () => {
    expect(parseSettings(CLUSTER, { [LABEL.cluster]: "cache" }).errors).toEqual([]);
    expect(parseSettings(CLUSTER, { [LABEL.cluster]: "queue" }).errors).toEqual([
      `${ANNOTATION.cluster}: the annotation says "cache", the label of the same name "queue"; remove one of the two`,
    ]);
  });

  test("on a running pod the role label belongs to redis-ha and is no setting", () => {
    const live = { ...CLUSTER, [ANNOTATION.role]: "master", [MARK.status]: "{}" };
    const { settings, errors } = parseSettings(live, { [LABEL.cluster]: "cache", [LABEL.role]: "replica" });
    expect(errors).toEqual([]);
    expect(settings.role).toBe("master");
  });

  test("another setting as a label has no effect and gives a warning", () => {
    expect(parseSettings(CLUSTER, { [ANNOTATION.quorum]: "2", [LABEL.redis]: "true" }).warnings).toEqual([
      `${ANNOTATION.quorum} has no effect as a label: make it an annotation`,
    ]);
  });
});

describe("durability: replicated", () => {
  const REPLICATED = { ...CLUSTER, [ANNOTATION.durability]: "replicated" };

  test("requires one replica and the shortest lag, without the usual warning about a short lag", () => {
    const { settings, errors, warnings } = parseSettings(REPLICATED);
    expect({ errors, warnings }).toEqual({ errors: [], warnings: [] });
    expect(settings).toMatchObject({ minReplicasToWrite: 1, minReplicasMaxLagS: 1 });
  });

  test("explicit settings take precedence", () => {
    const given = { ...REPLICATED, [ANNOTATION.minReplicasToWrite]: "2", [ANNOTATION.minReplicasMaxLag]: "3s" };
    expect(parseSettings(given).settings).toMatchObject({ minReplicasToWrite: 2, minReplicasMaxLagS: 3 });
  });

  test("no replicas at all is a contradiction", () => {
    const { errors } = parseSettings({ ...REPLICATED, [ANNOTATION.minReplicasToWrite]: "0" });
    expect(errors).toEqual([
      `${ANNOTATION.minReplicasToWrite}: "0" contradicts ${ANNOTATION.durability}: replicated; use at least 1, or remove one of the two`,
    ]);
  });
});

describe("warnings", () => {
  test.each([
    [{ [`${PREFIX}clustr`]: "x" }, `${PREFIX}clustr is not known: did you mean ${PREFIX}cluster?`],
    [{ [`${PREFIX}downafter`]: "x" }, `${PREFIX}downafter is not known: did you mean ${PREFIX}down-after?`],
    [{ [`${PREFIX}zzzz`]: "x" }, `${PREFIX}zzzz is not an annotation of redis-ha`],
    [{ [`${PREFIX}preferred-node`]: "x" }, `${PREFIX}preferred-node is not yet supported: it has no effect`],
    [{ [REQUEST.handover]: "x" }, `${REQUEST.handover} belongs on the master Service: it has no effect here`],
    [{ [ANNOTATION.failoverTimeout]: "2m" }, `${ANNOTATION.failoverTimeout}: a failed failover is only tried again after 240 s`],
    [
      { [ANNOTATION.minReplicasMaxLag]: "1s" },
      `${ANNOTATION.minReplicasMaxLag}: replicas report once a second; under 2s writes can be refused for no reason`,
    ],
    [
      { [ANNOTATION.role]: "sentinel", [ANNOTATION.sentinel]: "sidecar" },
      `${ANNOTATION.sentinel} is ignored: the role is sentinel`,
    ],
  ])("%j", (annotations, warning) => {
    const { errors, warnings } = parseSettings({ ...CLUSTER, ...annotations });
    expect(errors).toEqual([]);
    expect(warnings).toEqual([warning]);
    expect(warning.length).toBeLessThanOrEqual(120);
  });

  test("keys that redis-ha writes itself and keys with other prefixes give no warning", () => {
    const marks = Object.fromEntries(Object.values(MARK).map((key) => [key, "x"]));
    const labels = Object.fromEntries(Object.values(LABEL).map((key) => [key, "cache"]));
    expect(parseSettings({ ...CLUSTER, ...marks, "example.com/role": "x" }, { ...labels, app: "x" }).warnings).toEqual([]);
  });

  test("a very long key still makes a short warning", () => {
    for (const warning of parseSettings({ ...CLUSTER, [`${PREFIX}${"clusterx".repeat(8)}`]: "" }).warnings)
      expect(warning.length).toBeLessThanOrEqual(120);
  });
});

test("prototype keys are plain text", () => {
  const annotations = JSON.parse(`{"__proto__":"x","constructor":"y","${ANNOTATION.cluster}":"cache"}`);
  expect(parseSettings(annotations, JSON.parse('{"__proto__":{}}')).errors).toEqual([]);
});

test("an annotation that the installation forbids is an error, and has no effect", () => {
  const given = { ...CLUSTER, [ANNOTATION.expose]: "NodePort", [ANNOTATION.port]: "7000" };
  const { settings, errors } = parseSettings(given, {}, new Set([ANNOTATION.expose, ANNOTATION.networkPolicy]));
  expect(errors).toEqual([expect.stringContaining("redis-ha.io/expose is not allowed in this cluster")]);
  expect(settings.expose).toBeUndefined();
  expect(settings.port).toBe(7000);
});

test("thousands of unknown keys, or very long ones, cost little and give few warnings", () => {
  const many = Object.fromEntries(Array.from({ length: 3000 }, (_, at) => [`redis-ha.io/${"k".repeat(50)}${at}`, ""]));
  const long = { [`redis-ha.io/${"k".repeat(2_000_000)}`]: "" };
  using search = vi.spyOn(nearest, "nearestName");
  expect(parseSettings({ ...CLUSTER, ...many }).warnings.length).toBeLessThanOrEqual(100);
  expect(parseSettings({ ...long, ...CLUSTER }).warnings).toHaveLength(1);
  // Parsing would take many seconds if `parseSettings` did not limit its work on unknown keys.
  expect(search.mock.calls.map(([key]) => key.length)).toEqual([51, 51, 51]);
});

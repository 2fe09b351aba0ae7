/**
 * Tests how the handlers choose a group's master Service, and how they repair a Service that another program has
 * changed.
 */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { GroupNotifier } from "../../../handlers/act/notifier.ts";
import { GroupServices } from "../../../handlers/act/objects/services.ts";
import { masterServiceNames } from "../../../handlers/observe/services/master-service.ts";
import { isOwn } from "../../../handlers/observe/services/service-fact.ts";
import type { GroupOptions } from "../../../handlers/observe/source.ts";
import type { Rival } from "../../../handlers/observe/watch/rivals.ts";
import { PATH } from "../../../kube/paths.ts";
import { selects } from "../../../kube/selector.ts";
import type { Service } from "../../../kube/types.ts";
import { CLUSTER_NAME_LENGTH } from "../../../model/settings/annotation-table.ts";
import { parseSettings } from "../../../model/settings/settings.ts";
import { silentLog } from "../../../report/log.ts";
import type { Reporter } from "../../../report/report.ts";
import { expand } from "../../scenarios/expand.ts";
import { type FakeApi, startFakeApi } from "../kube/fake-api.ts";

const GROUP = { namespace: "shop", cluster: "orders" };
const PODS = expand({ redis: { a: "master 1000" } }).members.map(({ pod }) => ({ ...pod, portNames: ["redis"], inSync: false }));
const CONSENT = { annotations: { "redis-ha.io/cluster": "orders" } };
const POD_LABELS = { app: "orders" };

let api: FakeApi;
let reports: string[];
let rivals: Rival[];
beforeEach(async () => {
  api = await startFakeApi();
  reports = [];
  rivals = [];
});
afterEach(async () => await api.close());

const stored = (name: string): Service | undefined => api.objects.get(PATH.services("shop", name)) as Service | undefined;
const put = (name: string, { labels, annotations, ...spec }: Record<string, unknown>): void =>
  void api.put(PATH.services("shop", name), { metadata: { name, namespace: "shop", labels, annotations }, spec } as never);
const PLAIN = { selector: { app: "orders" }, ports: [{ port: 6379 }], type: "ClusterIP", clusterIP: "10.96.0.9" };

/** Creates a group. The argument, if given, is the value of its pods' annotation `master-service`. */
function group(masterService?: string, cluster = GROUP.cluster) {
  const id = { ...GROUP, cluster };
  const { settings } = parseSettings({
    "redis-ha.io/cluster": cluster,
    ...(masterService === undefined ? {} : { "redis-ha.io/master-service": masterService }),
  });
  const service = (name: string): Service | undefined => {
    const found = stored(name);
    return found !== undefined && isOwn(found, id) ? found : undefined;
  };
  const names = masterServiceNames(id, settings);
  const source = {
    leading: () => true,
    service,
    formerMasterServices: () =>
      ["orders-master", "legacy", "older"].flatMap((name) => {
        const found = name === source.masterServiceName() ? undefined : service(name);
        return found?.metadata?.annotations?.["redis-ha.io/master"] === undefined ? [] : found;
      }),
    rivals: () => rivals,
    pods: () => PODS,
    selectsPod: (selector: Record<string, string>) => selects({ matchLabels: selector }, POD_LABELS),
    masterServiceName: () => names.find((name) => service(name) !== undefined) ?? names[0],
    learnService: () => undefined,
    involved: () => [],
  };
  const reporter: Reporter = { report: ({ reason, message }) => void reports.push(`${reason}: ${message}`) };
  const options = { kube: api.kube, group: id, source, log: silentLog(), reporter } as unknown as GroupOptions;
  const notifier = new GroupNotifier(options);
  const services = new GroupServices(options, notifier);
  const rounds = async (count: number, pods = PODS): Promise<void> => {
    for (let round = 0; round < count; round += 1) {
      await services.ensure(pods, settings);
      notifier.reportRound([]);
    }
  };
  return { services, rounds, masterServiceName: source.masterServiceName };
}

test("a new group gets its four Services", async () => {
  await group().rounds(2);
  expect(reports).toEqual(["ServiceCreated: created Services orders-master, orders-replicas, orders-ha-peers, orders-sentinel"]);
  expect(stored("orders-master")?.spec).toMatchObject({ publishNotReadyAddresses: true, ports: [{ port: 6379 }] });
  expect(stored("orders-ha-peers")?.spec).toMatchObject({ publishNotReadyAddresses: true, clusterIP: "None" });
  const forClients = stored("orders-sentinel")?.spec;
  expect(forClients?.selector).toHaveProperty(["redis-ha.io/sentinel-ready"], "true");
  expect(forClients?.clusterIP).not.toBe("None");
  expect(forClients?.publishNotReadyAddresses).not.toBe(true);
});

const FOR_CLIENTS = { "redis-ha.io/sentinel-ready": "true" };

test.for(["redis", "valkey", "sidekiq-redis", "redis-cache", "redis".padEnd(CLUSTER_NAME_LENGTH, "x")])(
  "the group %s gives other pods no variable …_SENTINEL_PORT, and its clients another name with a cluster IP",
  async (name) => {
    await group(undefined, name).rounds(2);
    expect(stored(`${name}-sentinel`)?.spec?.clusterIP).toBe("None");
    const { metadata, spec } = stored(`${name}-discover`) ?? {};
    expect(spec).toMatchObject({ selector: FOR_CLIENTS, ports: [{ port: 26379 }] });
    expect(spec?.clusterIP).not.toBe("None");
    expect(metadata?.name?.length).toBeLessThanOrEqual(63);
  },
);

test("such a group keeps a sentinel Service that has a cluster IP, because clients may use it", async () => {
  const labels = { "redis-ha.io/cluster": "redis" };
  put("redis-sentinel", { ...PLAIN, labels });
  await group(undefined, "redis").rounds(2);
  await vi.waitFor(() => expect(stored("redis-sentinel")?.spec?.selector).toMatchObject(FOR_CLIENTS));
  expect(stored("redis-sentinel")?.spec?.clusterIP).toBe(PLAIN.clusterIP);
  expect(stored("redis-discover")?.spec?.selector).toMatchObject(FOR_CLIENTS);
});

test("the sentinel Service is headless for pods that find their peers by it, and stays so after they have gone", async () => {
  const { rounds } = group();
  const older = PODS.map((pod) => ({ ...pod, needsHeadlessSentinels: true }));
  await rounds(1, older);
  const { selector } = stored("orders-ha-peers")?.spec ?? {};
  expect(stored("orders-sentinel")?.spec).toMatchObject({ publishNotReadyAddresses: true, clusterIP: "None" });
  expect(stored("orders-sentinel")?.spec?.selector).toEqual(selector);
  // A repair shows the form that the handlers want now.
  await api.kube.mergePatch(PATH.services("shop", "orders-sentinel"), { spec: { selector: { app: "other" } } });
  await rounds(1);
  await vi.waitFor(() => expect(stored("orders-sentinel")?.spec?.selector).toEqual(selector));
  expect(stored("orders-sentinel")?.spec?.publishNotReadyAddresses).toBe(true);
});

test("a copied manifest: the Service of another group stays unchanged, and the group works under its default name", async () => {
  put("redis", { ...PLAIN, labels: { "redis-ha.io/cluster": "carts" }, annotations: { "redis-ha.io/master": "carts-1" } });
  const before = structuredClone(stored("redis"));
  const { rounds, masterServiceName, services } = group("redis");
  await rounds(3);
  expect(stored("redis")).toEqual(before);
  expect(masterServiceName()).toBe("orders-master");
  expect(services.halted).toBeUndefined();
  expect(reports).toHaveLength(2);
  expect(reports.join("\n")).toMatch(
    /ServiceUnusable: .*Service redis: the group carts uses it.*Service orders-master leads to the master/,
  );
});

test("if another program removed the label, the selector still identifies the Service's group", async () => {
  put("redis", { ...PLAIN, selector: { "redis-ha.io/cluster": "carts", "redis-ha.io/instance": "i" } });
  await group("redis").rounds(1);
  expect(stored("redis")?.metadata?.labels).toBeUndefined();
});

test("if two groups name the same Service, the group that already has a master Service leaves it to the other", async () => {
  await group().rounds(1);
  rivals = [{ cluster: "carts", byDefault: false }];
  const { rounds, masterServiceName } = group("redis");
  await rounds(2);
  expect(stored("redis"), "deleted for a moment by its owner").toBeUndefined();
  expect(masterServiceName()).toBe("orders-master");
});

test("another group's default name is reserved for that group, also while the Service does not exist", async () => {
  rivals = [{ cluster: "carts", byDefault: true }];
  await group("carts-master").rounds(2);
  expect(stored("carts-master")).toBeUndefined();
});

const LONG_SELECTOR = Object.fromEntries(Array.from({ length: 65 }, (_, at) => [`k${at}`, "v"]));
const HAND_MADE = {
  metadata: { name: "db-1", labels: { "kubernetes.io/service-name": "db" } },
  endpoints: [{ addresses: ["10.0.9.9"] }],
};
test.each([
  ["of type ExternalName", { type: "ExternalName", externalName: "db.example" }, "ExternalName"],
  ["without a port for Redis", { ...PLAIN, ports: [{ port: 80, targetPort: 8080 }] }, "none of its ports"],
  ["without a selector, with endpoints made by hand", { ports: [{ port: 6379 }] }, "endpoints were made by hand"],
  ["with 65 labels in its selector", { ...PLAIN, ...CONSENT, selector: LONG_SELECTOR }, "more than 64 labels"],
])("a Service %s is refused, with the remedy", async (_, spec, why) => {
  put("db", spec);
  api.put(`${PATH.endpointSlices("shop")}/db-1`, HAND_MADE as never);
  await group("db").rounds(2);
  expect(reports.join("\n")).toContain(why);
  expect(stored("db")?.metadata?.labels).toBeUndefined();
});

test("a Service without a selector is not taken over while its endpoints cannot be read", async () => {
  put("db", { ports: [{ port: 6379 }], ...CONSENT });
  api.put(`${PATH.endpointSlices("shop")}/db-1`, HAND_MADE as never);
  api.fault = ({ url = "" }, response) => url.includes("endpointslices") && Boolean(response.writeHead(503).end());
  await group("db").rounds(2);
  expect(stored("db")?.metadata?.labels).toBeUndefined();
});

test.each([
  ["plain", PLAIN],
  ["with a named port", { ...PLAIN, ports: [{ port: 6379, targetPort: "redis" }] }],
  ["headless", { selector: { app: "orders" }, clusterIP: "None" }],
  ["without a selector and without endpoints", { ports: [{ port: 6379 }] }],
])("a Service (%s) is taken over, and its selector is remembered", async (kind, spec) => {
  put("legacy", { ...spec, ...CONSENT });
  const { rounds, services } = group("legacy");
  await rounds(1);
  services.tellTakenOver();
  const { labels, annotations } = stored("legacy")?.metadata ?? {};
  expect(labels).toEqual({ "redis-ha.io/cluster": "orders" });
  expect(JSON.parse(annotations?.["redis-ha.io/original-selector"] ?? "")).toEqual("selector" in spec ? spec.selector : {});
  expect(reports.join("\n")).toContain("ServiceTakenOver: Service legacy");
  expect(reports.join("\n").includes("ServiceHeadless: Service legacy is headless")).toBe(kind === "headless");
});

test.each([
  [[{ port: 6379 }, { port: 9121 }], true],
  [[{ port: 6379 }], false],
])("the Event about a Service with the ports %j names those of a sidecar", async (ports, isNamed) => {
  put("legacy", { ...PLAIN, ports, ...CONSENT });
  const { rounds, services } = group("legacy");
  await rounds(1);
  services.tellTakenOver();
  expect(reports.join().includes("reaches only the master too")).toBe(isNamed);
});

test("a Service of another application is taken over only if its annotation names the group", async () => {
  put("billing", { ...PLAIN, selector: { app: "billing" } });
  const { rounds, masterServiceName } = group("billing");
  await rounds(2);
  expect(stored("billing")?.metadata?.labels).toBeUndefined();
  expect(masterServiceName()).toBe("orders-master");
  expect(reports.join("\n")).toMatch(
    /Service billing: another application may use it.*annotate service billing redis-ha.io\/cluster=orders/,
  );
  put("billing", { ...PLAIN, selector: { app: "billing" }, annotations: { "redis-ha.io/cluster": "orders" } });
  await group("billing").rounds(1);
  expect(stored("billing")?.metadata?.labels).toEqual({ "redis-ha.io/cluster": "orders" });
});

/** Refuses each patch, as the admission policy of the installation for many tenants does for a Service without consent. */
function asForManyTenants(): void {
  const status = JSON.stringify({ reason: "Forbidden", message: "can change only Services that name a group" });
  api.fault = ({ method }, response) => method === "PATCH" && Boolean(response.writeHead(403).end(status));
}

const PINNED = "statefulset.kubernetes.io/pod-name";
test.each([
  ["selects the group's pods", PLAIN, true],
  ["selects the first pod of their StatefulSet", { ...PLAIN, selector: { ...POD_LABELS, [PINNED]: "a-0" } }, true],
  ["selects a pod of another StatefulSet", { ...PLAIN, selector: { ...POD_LABELS, [PINNED]: "other-0" } }, false],
  ["has one more label than the pods", { ...PLAIN, selector: { ...POD_LABELS, tier: "web" } }, false],
  ["has no selector", { ports: PLAIN.ports }, false],
  ["names another group", { ...PLAIN, annotations: { "redis-ha.io/cluster": "carts" } }, false],
])("the Service of master-service, which %s and does not name the group", async (_, spec, isTaken) => {
  put("legacy", spec);
  await group("legacy").rounds(1);
  expect(stored("legacy")?.metadata?.labels).toEqual(isTaken ? { "redis-ha.io/cluster": "orders" } : undefined);
});

test("a user's Service loses redis-ha as the manager of its spec, and a Service of redis-ha does not", async () => {
  const ofRedisHa = { manager: "redis-ha", fieldsV1: { "f:metadata": {}, "f:spec": { "f:selector": {} } } };
  const ofHelm = { manager: "helm", fieldsV1: { "f:spec": { "f:ports": {} } } };
  const { rounds } = group("legacy");
  put("legacy", { ...PLAIN, ...CONSENT });
  await rounds(1);
  for (const name of ["legacy", "orders-replicas"])
    await api.kube.mergePatch(PATH.services("shop", name), { metadata: { managedFields: [ofHelm, ofRedisHa] } });
  await rounds(1);
  const disowned = [ofHelm, { manager: "redis-ha", fieldsV1: { "f:metadata": {} } }];
  await vi.waitFor(() => expect(stored("legacy")?.metadata?.managedFields).toEqual(disowned), 15_000);
  expect(stored("orders-replicas")?.metadata?.managedFields).toEqual([ofHelm, ofRedisHa]);
  api.seen.length = 0;
  await rounds(2);
  expect(api.seen).toEqual([]);
});

test.each(["legacy", "orders-master"])("with many tenants, a new group waits until Service %s names it", async (name) => {
  asForManyTenants();
  put(name, PLAIN);
  const { rounds, services } = group(name);
  await rounds(2);
  for (const one of [name, "orders-master"]) expect(stored(one)?.metadata?.labels).toBeUndefined();
  expect(services.halted?.message).toContain(`kubectl -n shop annotate service ${name} redis-ha.io/cluster=orders`);
});

test("a running group does not wait for consent", async () => {
  asForManyTenants();
  await group().rounds(1);
  put("legacy", PLAIN);
  const { rounds, services } = group("legacy");
  await rounds(2);
  expect([stored("legacy")?.metadata?.labels, services.halted]).toEqual([undefined, undefined]);
});

test.each([PODS[0]?.uid, "foreign"])("the record of pod %s is consent only if the pod is in the group", async (uid) => {
  const record = { pod: "a", uid, instance: "i", ip: "", since: "2026-01-01T00:00:00.000Z", reason: "Bootstrapped", epoch: 1 };
  put("legacy", { ...PLAIN, selector: { app: "old" }, annotations: { "redis-ha.io/master": JSON.stringify(record) } });
  await group("legacy").rounds(1);
  expect(stored("legacy")?.metadata?.labels === undefined).toBe(uid === "foreign");
});

test("a missing Service that the annotation names is not created, so that its chart can be installed again", async () => {
  const { rounds, masterServiceName } = group("legacy");
  await rounds(2);
  expect(stored("legacy")).toBeUndefined();
  expect(masterServiceName()).toBe("orders-master");
  expect(reports.join("\n")).toMatch(/ServiceUnusable: .*Service legacy: it does not exist; create it/);
});

test("the group keeps its master record when it gets another master Service, and the former one leads to the master too", async () => {
  await group().rounds(1);
  const route = { "redis-ha.io/cluster": "orders", "redis-ha.io/instance": "i-a" };
  const labels = { "redis-ha.io/cluster": "orders", "app.kubernetes.io/managed-by": "redis-ha" };
  put("orders-master", { ...PLAIN, selector: route, labels, annotations: { "redis-ha.io/master": "old" } });
  put("legacy", { ...PLAIN, ...CONSENT });
  const { rounds, masterServiceName } = group("legacy");
  await rounds(2);
  expect(masterServiceName()).toBe("legacy");
  expect(stored("legacy")?.metadata?.annotations?.["redis-ha.io/master"]).toBe("old");
  const moved = { ...route, "redis-ha.io/instance": "i-b" };
  put("legacy", { ...PLAIN, selector: moved, labels, annotations: { "redis-ha.io/master": "new" } });
  await vi.waitFor(async () => {
    await rounds(1);
    expect(stored("orders-master")).toMatchObject({
      spec: { selector: moved },
      metadata: { annotations: { "redis-ha.io/master": "new" } },
    });
  });
});

test("the former master Service leads to the master too when master-service names another one", async () => {
  const labels = { "redis-ha.io/cluster": "orders" };
  const selector = { ...labels, "redis-ha.io/instance": "i-a", "added-by": "helm" };
  const moved = { ...labels, "redis-ha.io/instance": "i-b" };
  put("older", { ...PLAIN, selector, labels, annotations: { "redis-ha.io/master": "old" } });
  put("legacy", { ...PLAIN, selector: moved, labels, annotations: { "redis-ha.io/master": "new" } });
  const { rounds } = group("legacy");
  await vi.waitFor(async () => {
    await rounds(1);
    expect(stored("older")?.spec?.selector).toEqual(moved);
  });
});

test("a Service with the group's default name from another application: halted, and the message says what to do", async () => {
  put("orders-master", { ...PLAIN, selector: { app: "somebody" } });
  const { rounds, services } = group();
  await rounds(3);
  expect(
    reports.filter((line) => line.startsWith("HaltedServiceMissing")),
    "told once",
  ).toHaveLength(1);
  expect(services.halted?.reason).toBe("HaltedServiceMissing");
  expect(services.halted?.message).toMatch(
    /Service orders-master: another application may use it.*annotate service orders-master redis-ha.io\/cluster=orders/,
  );
  expect(stored("orders-master")?.metadata?.labels).toBeUndefined();
});

test("a Service that names the group is accepted, and so is one that lost its label", async () => {
  put("orders-master", { ...PLAIN, ...CONSENT });
  const sentinels = { "redis-ha.io/cluster": "orders", "redis-ha.io/has-sentinel": "true" };
  put("orders-sentinel", { clusterIP: "None", selector: sentinels });
  await group().rounds(2);
  for (const name of ["orders-master", "orders-sentinel"])
    expect(stored(name)?.metadata?.labels).toEqual({ "redis-ha.io/cluster": "orders" });
});

test("a foreign Service with the name of the sentinel Service is reported", async () => {
  put("orders-sentinel", PLAIN);
  await group().rounds(1);
  expect(reports.join("\n")).toMatch(/ServiceUnusable: Service orders-sentinel exists and does not belong to the group/);
});

const labelled = { component: "master" };
test.each([
  ["orders-sentinel", { selector: labelled }, "its selector"],
  ["orders-replicas", { selector: labelled }, "its selector"],
  ["orders-ha-peers", { publishNotReadyAddresses: false }, "publishNotReadyAddresses"],
  ["orders-master", { type: "ExternalName", externalName: "x" }, "its type ExternalName"],
  ["orders-master", { ports: [{ name: "redis", port: 6379, targetPort: 80 }] }, "its ports"],
  ["orders-replicas", { internalTrafficPolicy: "Local" }, "internalTrafficPolicy Local"],
])("%s is corrected after another program wrote %j", async (name, spec, wrong) => {
  const { rounds } = group();
  await rounds(1);
  const before = stored(name)?.spec;
  await api.kube.mergePatch(PATH.services("shop", name), { spec });
  await rounds(1);
  await vi.waitFor(() => expect(reports.at(-1)).toContain(`another program changed Service ${name} (${wrong})`), 15_000);
  expect(stored(name)?.spec).toMatchObject(before ?? {});
  expect(stored(name)?.spec?.selector).toEqual(before?.selector);
});

test("a port that a user chose instead of the Redis port stays beside it", async () => {
  const { rounds } = group();
  await rounds(1);
  const chosen = { name: "redis", port: 6380, targetPort: 6379, nodePort: 30_001 };
  await api.kube.mergePatch(PATH.services("shop", "orders-master"), { spec: { ports: [chosen] } });
  await rounds(1);
  await vi.waitFor(() => expect(stored("orders-master")?.spec?.ports).toHaveLength(2), 15_000);
  expect(stored("orders-master")?.spec?.ports).toMatchObject([
    { name: "redis", port: 6379 },
    { ...chosen, name: "port-6380" },
  ]);
});

test("a type and additional ports that a user sets stay", async () => {
  const { rounds } = group();
  await rounds(1);
  const ports = [
    { name: "redis", port: 6379, targetPort: 6379 },
    { name: "metrics", port: 9121, targetPort: 9121 },
  ];
  await api.kube.mergePatch(PATH.services("shop", "orders-master"), { spec: { type: "LoadBalancer", ports } });
  const before = stored("orders-master");
  api.seen.length = 0;
  await rounds(2);
  expect(api.seen).toEqual([]);
  expect(stored("orders-master")).toEqual(before);
});

test("a message names only the Services that the group wants now, however often the annotation changes", async () => {
  put("orders-master", { selector: { app: "billing" }, ports: [{ port: 6379 }] });
  const { services } = group("first");
  for (const name of ["first", "second", "third"]) {
    const { settings } = parseSettings({ "redis-ha.io/cluster": "orders", "redis-ha.io/master-service": name });
    await services.ensure(PODS, settings);
  }
  const last = reports.findLast((text) => text.startsWith("HaltedServiceMissing"));
  expect(last).toContain("Service third:");
  expect(last).not.toContain("Service first:");
});

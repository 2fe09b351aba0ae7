import { readFileSync } from "node:fs";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { ANNOTATION, ENV, INJECTED, LABEL, MARK } from "../../../model/names.ts";
import { parseSettings } from "../../../model/settings/settings.ts";
import { injectConfig } from "../../../webhook/config.ts";
import { at, type JsonObject, named, stringMap } from "../../../webhook/json.ts";
import { injectPod } from "../../../webhook/pod/pod.ts";
import { apply, contextAt, injected, NOW, redisPod, yaml } from "./support.ts";

interface Refused {
  readonly name: string;
  readonly pod: JsonObject;
  readonly errors: readonly string[];
}

const refused = parse(readFileSync(new URL("refused.yaml", import.meta.url), "utf8")) as Refused[];

describe("refused", () => {
  test.each(refused)("$name", ({ pod, errors }) => {
    const result = injectPod(pod, contextAt());
    expect(result.errors).toEqual(errors);
    expect(result.operations).toEqual([]);
  });
});

describe("left unchanged", () => {
  test.each([
    ["nothing of ours", { metadata: { annotations: { "example.com/a": "b" }, labels: { app: "x" } } }, "not-annotated"],
    ["no metadata", { spec: {} }, "not-annotated"],
    ["no object", null, "not-annotated"],
    [
      "a mirror pod",
      { metadata: { annotations: { [ANNOTATION.cluster]: "c", "kubernetes.io/config.mirror": "x" } } },
      "mirror-pod",
    ],
  ])("%s", (_name, pod, skipped) => {
    expect(injectPod(pod, contextAt())).toEqual({
      operations: [],
      warnings: [],
      errors: [],
      auditAnnotations: { skipped },
      skipped,
    });
  });
});

describe("identity", () => {
  const labelsOf = (pod: JsonObject) => stringMap(at(pod, "metadata", "labels"));
  const annotationsOf = (pod: JsonObject) => stringMap(at(pod, "metadata", "annotations"));

  test("instance labels are random, of ten letters and digits", () => {
    const numbers = fc.sample(fc.noBias(fc.nat()), 50_000);
    const seen = new Set<string>();
    for (let count = 0; count < 1_000; count++) {
      const instance =
        labelsOf(
          injected(
            redisPod(),
            contextAt(NOW, () => (numbers.pop() ?? 0) / 2 ** 31),
          ),
        )[LABEL.instance] ?? "";
      expect(instance).toMatch(/^[a-z0-9]{10}$/);
      seen.add(instance);
    }
    expect(seen.size).toBe(1_000);
  });

  test("a copy of a running pod gets its own instance label, and loses the slot", () => {
    const live = injected(
      redisPod(),
      contextAt(NOW - 3_600_000, () => 0),
    );
    const copy = structuredClone(live) as { metadata: { annotations: Record<string, string>; labels: Record<string, string> } };
    copy.metadata.annotations[MARK.sentinelSlot] = "1";
    copy.metadata.labels[LABEL.role] = "replica";
    const result = injected(
      copy as unknown as JsonObject,
      contextAt(NOW, () => 0.5),
    );
    expect(labelsOf(result)[LABEL.instance]).toBe("ssssssssss");
    expect(annotationsOf(result)[MARK.sentinelSlot]).toBeUndefined();
    expect(annotationsOf(result)[MARK.status]).toContain("2026-11-22T12:00:00");
    // Only the status, the slot and the instance label change.
    const paths = injectPod(
      copy,
      contextAt(NOW, () => 0.5),
    ).operations.map(({ path }) => path);
    expect(paths).toEqual([
      "/metadata/annotations/redis-ha.io~1status",
      "/metadata/annotations/redis-ha.io~1sentinel-slot",
      "/metadata/labels/redis-ha.io~1instance",
    ]);
  });

  test("a template with the labels and the status of an injected pod, but without its containers, is injected fully", () => {
    const pod = redisPod({ cluster: "cache", status: JSON.stringify({ at: new Date(NOW).toISOString() }) });
    (pod.metadata as { labels: object }).labels = { [LABEL.instance]: "0123456789" };
    const result = injected(pod);
    expect(labelsOf(result)[LABEL.instance]).toBe("aaaaaaaaaa");
    expect(named(at(result, "spec", "initContainers"), "redis-ha-boot")).toBeDefined();
  });

  test("a copy of an older pod gets the present boot image, and the group that its annotation names now", () => {
    const old = injected(redisPod(), { ...contextAt(NOW - 3_600_000), config: injectConfig("0.0.9") });
    (old.metadata as { annotations: Record<string, string> }).annotations[ANNOTATION.cluster] = "queue";
    (old.metadata as { labels: Record<string, string> }).labels[LABEL.cluster] = "queue";
    const pod = injected(old);
    expect(named(at(pod, "spec", "initContainers"), "redis-ha-boot")?.object.image).toBe("registry.invalid/redis-ha-boot:0.1.0");
    for (const list of ["containers", "initContainers"]) {
      const container = named(at(pod, "spec", list), list === "containers" ? "redis" : "redis-ha-sentinel")?.object;
      expect(named(container?.env, "REDIS_HA_CLUSTER")?.object.value).toBe("queue");
    }
  });

  test("a copy in another namespace joins the group there, even if the original has only just been injected", () => {
    const young = injected(redisPod());
    (young.metadata as { annotations: Record<string, string> }).annotations[MARK.sentinelSlot] = "1";
    const copy = injected(young, { ...contextAt(NOW + 1000, () => 0.5), namespace: "staging" });
    expect(JSON.stringify(young)).toContain('"shop.cache"');
    expect(JSON.stringify(copy)).not.toContain('"shop.cache"');
    expect(JSON.stringify(copy)).toContain('"staging.cache"');
    expect(labelsOf(copy)[LABEL.instance]).toBe("ssssssssss");
    expect(annotationsOf(copy)[MARK.sentinelSlot]).toBeUndefined();
  });

  test("a copy whose annotation `users` was removed starts without separate users", () => {
    const old = injected(redisPod({ cluster: "cache", users: "separate" }), contextAt(NOW - 3_600_000));
    const passwordOf = (pod: JsonObject) =>
      named(at(named(at(pod, "spec", "containers"), "redis")?.object, "env"), ENV.systemPassword)?.object;
    expect(at(passwordOf(old), "valueFrom", "secretKeyRef")).toMatchObject({ name: "cache-redis-ha-system", optional: false });
    delete (old.metadata as { annotations: Record<string, string> }).annotations[ANNOTATION.users];
    expect(passwordOf(injected(old))).toEqual({ name: ENV.systemPassword, value: "" });
  });

  test.each([
    ["priority", "0"],
    ["minReplicasToWrite", "2"],
    ["quorum", "3"],
    ["parallelSyncs", "2"],
  ] as const)("a copy whose annotation %s was removed does not keep its value", (key, value) => {
    const old = injected(
      redisPod({ cluster: "cache", [ANNOTATION[key].replace("redis-ha.io/", "")]: value }),
      contextAt(NOW - 3_600_000),
    );
    const variableOf = (pod: JsonObject) =>
      named(at(named(at(pod, "spec", "containers"), "redis")?.object, "env"), ENV[key])?.object;
    expect(variableOf(old)?.value).toBe(value);
    delete (old.metadata as { annotations: Record<string, string> }).annotations[ANNOTATION[key]];
    expect(variableOf(injected(old))?.value).toBe("");
  });

  test("a copy whose annotations `tls` and `users-from` were removed loses their volumes and mounts", () => {
    const secrets = { cluster: "cache", users: "separate", tls: "secret:cache-tls", "users-from": "secret:cache-users" };
    const old = injected(redisPod(secrets), contextAt(NOW - 3_600_000));
    const { annotations } = old.metadata as { annotations: Record<string, string> };
    for (const key of [ANNOTATION.tls, ANNOTATION.usersFrom]) delete annotations[key];
    const spec = JSON.stringify(injected(old).spec);
    for (const name of [INJECTED.tlsVolume, INJECTED.usersVolume]) expect(spec).not.toContain(name);
  });

  test("a copy without TLS keeps the TLS volume if another container mounts it", () => {
    const exporter = { name: "exporter", image: "x", volumeMounts: [{ name: INJECTED.tlsVolume, mountPath: "/certs" }] };
    const containers = [{ name: "redis", image: "redis" }, exporter];
    const old = injected(redisPod({ cluster: "cache", tls: "secret:cache-tls" }, { containers }), contextAt(NOW - 3_600_000));
    delete (old.metadata as { annotations: Record<string, string> }).annotations[ANNOTATION.tls];
    const pod = injected(old);
    expect(named(at(pod, "spec", "volumes"), INJECTED.tlsVolume)).toBeDefined();
    expect(JSON.stringify(pod.spec)).not.toContain(INJECTED.tlsMountPath);
  });

  test("a copy with another role loses what only its former role needs", () => {
    const old = injected(redisPod(), contextAt(NOW - 3_600_000));
    (old.metadata as { annotations: Record<string, string> }).annotations[ANNOTATION.role] = "sentinel";
    const pod = injected(old);
    expect(labelsOf(pod)[LABEL.redis]).toBeUndefined();
    expect(named(at(pod, "spec", "initContainers"), "redis-ha-sentinel")).toBeUndefined();
    expect(named(at(pod, "spec", "containers"), "redis")?.object.command).toEqual(["/redis-ha/bin/sentinel"]);
  });

  test("the handlers read the same settings from the injected pod, also after its role label has changed", () => {
    const pod = redisPod({ role: "master" });
    (pod.metadata as { labels: object }).labels = { [LABEL.cluster]: "cache" };
    const live = injected(pod);
    const read = parseSettings(annotationsOf(live), { ...labelsOf(live), [LABEL.role]: "replica" });
    expect(read.errors).toEqual([]);
    expect(read.settings).toMatchObject({ cluster: "cache", role: "master", container: "redis" });
  });
});

describe("which container", () => {
  test.each([
    ["the only one", {}, ["server"], "server"],
    ["the one named redis", {}, ["exporter", "redis"], "redis"],
    ["the one named valkey", {}, ["valkey", "exporter"], "valkey"],
    ["the annotated one", { container: "b" }, ["a", "b"], "b"],
    ["the one whose name ends in valkey", {}, ["metrics", "shop-valkey"], "shop-valkey"],
    ["the only one beside a mesh", {}, ["server", "istio-proxy", "vault-agent"], "server"],
    ["the one named sentinel for role sentinel", { role: "sentinel" }, ["exporter", "sentinel"], "sentinel"],
  ])("%s", (_name, annotations, names, chosen) => {
    const containers = names.map((name) => ({ name, image: "x" }));
    const pod = injected(redisPod({ cluster: "cache", ...annotations }, { containers }));
    expect(stringMap(at(pod, "metadata", "annotations"))[ANNOTATION.container]).toBe(chosen);
    const script = "role" in annotations ? "/redis-ha/bin/sentinel" : "/redis-ha/bin/redis";
    for (const name of names) {
      expect(named(at(pod, "spec", "containers"), name)?.object.command).toEqual(name === chosen ? [script] : undefined);
    }
  });
});

test("if no name identifies the Redis container, the container that starts a server is chosen", () => {
  const containers = [
    { name: "metrics", image: "x", command: ["redis_exporter"] },
    { name: "store", image: "x", command: ["sh", "-c", "exec /usr/bin/valkey-server /etc/valkey.conf"] },
  ];
  const pod = injected(redisPod({ cluster: "cache" }, { containers }));
  expect(stringMap(at(pod, "metadata", "annotations"))[ANNOTATION.container]).toBe("store");
});

test.each(["startupProbe", "livenessProbe"])("the user's %s runs in `alive`, with a time limit of at least 5 s", (name) => {
  const probe = { exec: { command: ["redis-cli", "ping"] }, timeoutSeconds: 1 };
  const pod = injected(redisPod({ cluster: "cache" }, { containers: [{ name: "redis", image: "x", [name]: probe }] }));
  expect(named(at(pod, "spec", "containers"), "redis")?.object[name]).toEqual({
    exec: { command: ["/redis-ha/bin/alive", "6379", "redis-cli", "ping"] },
    timeoutSeconds: 5,
  });
});

test("the user's readiness probe runs in `ready`, once, and keeps its time limit", () => {
  const wrapped = { exec: { command: ["/redis-ha/bin/ready", "redis-cli", "ping"] }, timeoutSeconds: 1 };
  for (const readinessProbe of [{ ...wrapped, exec: { command: ["redis-cli", "ping"] } }, wrapped]) {
    const pod = injected(redisPod({ cluster: "cache" }, { containers: [{ name: "redis", image: "x", readinessProbe }] }));
    expect(named(at(pod, "spec", "containers"), "redis")?.object.readinessProbe).toEqual(wrapped);
  }
});

test.each([
  ["none", undefined, ["/redis-ha/bin/alive", "6379"]],
  ["a command", { exec: { command: ["mine"] } }, ["mine"]],
  ["the server's port", { tcpSocket: { port: 6379 } }, ["/redis-ha/bin/alive", "6379"]],
  ["another port", { tcpSocket: { port: 80 } }, undefined],
])("the startup and liveness commands also run in the readiness probe: %s", (_, readinessProbe, last) => {
  const probes = { startupProbe: { exec: { command: ["a", "b"] } }, livenessProbe: { exec: { command: ["c"] } } };
  const containers = [{ name: "redis", image: "x", ...probes, ...(readinessProbe && { readinessProbe }) }];
  const server = named(at(injected(redisPod({ cluster: "cache" }, { containers })), "spec", "containers"), "redis")?.object;
  const command = last && ["/redis-ha/bin/ready", "--once", "2", "a", "b", "--once", "1", "c", ...last];
  expect(at(server, "readinessProbe", "exec", "command")).toEqual(command);
});

describe("command forms", () => {
  test.each([
    ["nothing", {}, undefined, undefined],
    ["args", { args: ["--appendonly", "yes"] }, ["--appendonly", "yes"], undefined],
    ["command", { command: ["redis-server", "/etc/redis.conf"] }, ["redis-server", "/etc/redis.conf"], "yes"],
    ["both", { command: ["sh", "-c"], args: ["exec redis-server"] }, ["sh", "-c", "exec redis-server"], "yes"],
    [
      "an entrypoint given",
      { command: ["docker-entrypoint.sh"], args: ["redis-server"] },
      ["docker-entrypoint.sh", "redis-server"],
      "yes",
    ],
  ])("%s", (_name, given, args, flag) => {
    const pod = injected(redisPod(undefined, { containers: [{ name: "redis", image: "redis:7", ...given }] }));
    const container = named(at(pod, "spec", "containers"), "redis")?.object;
    expect(container?.command).toEqual(["/redis-ha/bin/redis"]);
    expect(container?.args).toEqual(args);
    expect(named(container?.env, "REDIS_HA_COMMAND_GIVEN")?.object.value).toBe(flag);
  });
});

describe("warnings", () => {
  test.each([
    ["a short grace period", {}, { terminationGracePeriodSeconds: 5 }, "terminationGracePeriodSeconds 5 may be too short"],
    [
      "a preStop hook of the user",
      {},
      { containers: [{ name: "redis", image: "redis", lifecycle: { preStop: { sleep: {} } } }] },
      "own preStop hook is kept",
    ],
    ["an unknown key", { quorm: "2" }, {}, "did you mean redis-ha.io/quorum?"],
  ])("%s", (_name, annotations, spec, text) => {
    const { warnings, errors } = injectPod(redisPod({ cluster: "cache", ...annotations }, spec), contextAt());
    expect(errors).toEqual([]);
    expect(warnings).toEqual([expect.stringContaining(text)]);
    expect(warnings[0]?.length).toBeLessThanOrEqual(120);
  });
});

test("settings of the installation: image, resources, pull secrets, the user left to the platform", () => {
  const config = injectConfig("0.1.0", {
    bootImage: "registry.example.com/boot:1",
    bootImagePullPolicy: "Always",
    bootPullSecrets: ["registry", "second"],
    sentinelResources: { requests: { cpu: "50m" } },
    sentinelUser: "platform",
  });
  const pod = injected(redisPod(undefined, { imagePullSecrets: [{ name: "registry" }] }), { ...contextAt(), config });
  expect(at(pod, "spec", "imagePullSecrets")).toEqual([{ name: "registry" }, { name: "second" }]);
  const [boot, sentinel] = ["redis-ha-boot", "redis-ha-sentinel"].map(
    (name) => named(at(pod, "spec", "initContainers"), name)?.object,
  );
  expect(boot).toMatchObject({ image: "registry.example.com/boot:1", imagePullPolicy: "Always" });
  expect(sentinel?.resources).toEqual({ requests: { cpu: "50m" } });
  expect(at(sentinel, "securityContext", "runAsUser")).toBeUndefined();
});

test("with the user left to the platform, the sentinel does not inherit root from the pod", () => {
  const config = injectConfig("0.1.0", { sentinelUser: "platform" });
  const pod = injected(redisPod(undefined, { securityContext: { runAsUser: 0 } }), { ...contextAt(), config });
  const sentinel = named(at(pod, "spec", "initContainers"), "redis-ha-sentinel")?.object;
  expect(at(sentinel, "securityContext", "runAsUser")).toBeGreaterThan(0);
});

test("on OpenShift the injected containers have a seccomp profile only if the pod has one", () => {
  const platform = { ...contextAt(), config: injectConfig("0.1.0", { sentinelUser: "platform" }) };
  const anyuid = { ...redisPod(), metadata: { annotations: { "redis-ha.io/cluster": "cache", "openshift.io/scc": "anyuid" } } };
  for (const pod of [injected(anyuid), injected(redisPod(), platform)]) expect(JSON.stringify(pod)).not.toContain("seccomp");
  const ofSentinel = (pod: unknown): unknown =>
    at(named(at(pod, "spec", "initContainers"), "redis-ha-sentinel")?.object, "securityContext");
  expect(ofSentinel(injected(anyuid, platform))).toHaveProperty("runAsUser");
  const securityContext = { seccompProfile: { type: "RuntimeDefault" } };
  const containers = [{ name: "redis", image: "x", securityContext }];
  expect(ofSentinel(injected(redisPod(undefined, { containers }), platform))).toMatchObject(securityContext);
});

test("the sentinel runs as the same user as the redis container", () => {
  const containers = [{ name: "redis", image: "x", securityContext: { runAsUser: 1234 } }];
  const pod = injected(redisPod(undefined, { securityContext: { runAsUser: 5 }, containers }));
  expect(at(named(at(pod, "spec", "initContainers"), "redis-ha-sentinel")?.object, "securityContext", "runAsUser")).toBe(1234);
});

test("no patch is half done: an error leads to no operations", () => {
  const pod = yaml("{metadata: {annotations: {redis-ha.io/cluster: cache}}, spec: {hostNetwork: true, containers: [{name: a}]}}");
  expect(apply(pod, injectPod(pod, contextAt()))).toEqual(pod);
});

test("an annotation that the installation forbids is refused", () => {
  const config = injectConfig("0.1.0", { forbid: new Set(["redis-ha.io/expose"]) });
  const pod = redisPod({ cluster: "cache", expose: "NodePort" });
  expect(injectPod(pod, contextAt()).errors).toEqual([]);
  expect(injectPod(pod, { ...contextAt(), config }).errors).toEqual([expect.stringContaining("not allowed in this cluster")]);
});

import { expect, test } from "vitest";
import { explainPod } from "../../../cli/inject/explain.ts";
import { partOf } from "../../../cli/inject/patch-parts.ts";
import { uninject } from "../../../cli/inject/uninject.ts";
import { podFact } from "../../../handlers/observe/watch/pod-fact.ts";
import { usedOfPod } from "../../../handlers/observe/watch/used-fields.ts";
import type { Pod } from "../../../kube/types.ts";
import { imageBeside } from "../../../model/settings/archive-settings.ts";
import { injectConfig } from "../../../webhook/config.ts";
import { asObject, at, type JsonObject, named, objects } from "../../../webhook/json.ts";
import { ephemeralArchiver } from "../../../webhook/pod/archiver-container.ts";
import { injectPod } from "../../../webhook/pod/pod.ts";
import { injectWorkload } from "../../../webhook/workload/workload.ts";
import { apply, contextAt, injected, NOW, redisPod, workload } from "./support.ts";

const ARCHIVED = { cluster: "cache", archive: "s3://backups/shop", "archive-secret": "store" };
const REDIS = { name: "redis", image: "redis:7" };

const containerOf = (pod: JsonObject, name = "redis-ha-archiver"): JsonObject =>
  named(at(pod, "spec", "containers"), name)?.object ?? {};
const names = (list: unknown): unknown[] => objects(list).map(({ object }) => object.name);
/** The injected pod as the template of a later pod with other annotations. */
const copyOf = (pod: JsonObject, annotations: Record<string, string>): JsonObject =>
  injected({ ...redisPod(annotations), spec: pod.spec ?? {} }, contextAt(NOW + 3_600_000));

test("nothing of the archiver can keep Redis from starting, and Redis gets no credentials of the store", () => {
  const pod = injected(redisPod(ARCHIVED));
  expect(names(at(pod, "spec", "containers"))).toEqual(["redis", "redis-ha-archiver"]);
  const secrets = objects(at(pod, "spec", "volumes")).flatMap(({ object }) => asObject(object.secret) ?? []);
  expect(secrets).toMatchObject([{ secretName: "store", optional: true }]);
  expect(Object.keys(containerOf(pod)).filter((key) => key.endsWith("Probe"))).toEqual([]);
  expect(containerOf(pod)).toMatchObject({ image: "registry.invalid/redis-ha:0.1.0", securityContext: { runAsNonRoot: true } });
  expect(names(containerOf(pod, "redis").volumeMounts)).toEqual(["redis-ha", "redis-ha-pod"]);
});

test("a pod with the role sentinel gets no archiver", () => {
  expect(JSON.stringify(injected(redisPod({ ...ARCHIVED, role: "sentinel" })).spec)).not.toContain("archive");
});

test("the spool cannot get a pod evicted that has a limit of ephemeral storage", () => {
  const pod = injected(redisPod(ARCHIVED, { containers: [{ ...REDIS, resources: { limits: { "ephemeral-storage": "2G" } } }] }));
  expect(containerOf(pod).env).toContainEqual({ name: "REDIS_HA_SPOOL_BYTES", value: "500000000" });
  expect(injectPod(pod, contextAt()).operations).toEqual([]);
});

test("a second call changes nothing", () => {
  expect(injectPod(injected(redisPod(ARCHIVED)), contextAt()).operations).toEqual([]);
});

test("a copy of an injected pod follows its own annotations", () => {
  const clone = injected(redisPod({ ...ARCHIVED, from: "s3://old", "from-time": "2026-03-01T12:00:00Z", tls: "secret:tls" }));
  expect(containerOf(copyOf(clone, ARCHIVED))).toEqual(containerOf(injected(redisPod(ARCHIVED))));
  const plain = copyOf(clone, { cluster: "cache" });
  expect(names(at(plain, "spec", "containers"))).toEqual(["redis"]);
  expect(names(at(plain, "spec", "volumes"))).toEqual(["redis-ha", "redis-ha-pod"]);
});

test("the archiver gets the workload identity that an earlier webhook gave to Redis, and no other mount", () => {
  const token = { name: "AWS_WEB_IDENTITY_TOKEN_FILE", value: "/var/run/secrets/eks/token" };
  const volumeMounts = [
    { name: "data", mountPath: "/data" },
    { name: "aws-iam-token", mountPath: "/var/run/secrets/eks" },
  ];
  const archiver = containerOf(injected(redisPod(ARCHIVED, { containers: [{ ...REDIS, env: [token], volumeMounts }] })));
  expect(archiver.env).toContainEqual(token);
  expect(names(archiver.volumeMounts).filter((name) => !String(name).startsWith("redis-ha"))).toEqual(["aws-iam-token"]);
});

test("the archiver gets the proxy of the Redis container", () => {
  const env = ["HTTPS_PROXY", "http_proxy", "NO_PROXY"].map((name) => ({ name, value: "proxy" }));
  expect(containerOf(injected(redisPod(ARCHIVED, { containers: [{ ...REDIS, env }] }))).env).toEqual(expect.arrayContaining(env));
});

test("a Guaranteed pod stays so, and the backlog fits its memory", () => {
  const resources = { limits: { cpu: "1", memory: "256Mi" } };
  const pod = injected(redisPod(ARCHIVED, { containers: [{ ...REDIS, resources }] }));
  const both = { cpu: "250m", memory: "512Mi" };
  expect(containerOf(pod).resources).toEqual({ requests: both, limits: both });
  expect(containerOf(pod, "redis").env).toContainEqual({ name: "REDIS_HA_BACKLOG", value: String(16 * 1024 * 1024) });
});

test("pod-level resources get room for the archiver", () => {
  const pod = injected(redisPod(ARCHIVED, { resources: { requests: { memory: "64Mi" } } }));
  expect(at(pod, "spec", "resources", "requests", "memory")).toBe("128Mi");
});

test("warns of too little memory, but not of an archive for a group of one pod", () => {
  const small = injectPod(redisPod({ ...ARCHIVED, "injected-resources": "memory=128Mi" }), contextAt());
  expect(small.warnings).toEqual([expect.stringContaining("below 256Mi")]);
  const annotations = { "redis-ha.io/cluster": "cache", "redis-ha.io/archive": "s3://backups" };
  const warnings = (replicas: number): readonly string[] =>
    injectWorkload(workload({ annotations }, {}, { spec: { replicas } }), contextAt()).warnings;
  expect([warnings(1), warnings(2)]).toEqual([[expect.stringContaining("For three pods")], []]);
});

test.each([
  [{ name: "redis-ha-archiver", image: "busybox" }, "the name is reserved"],
  [{ name: "other", image: "busybox", ports: [{ containerPort: 26380 }] }, "port 26380 is needed"],
])("the container %j is refused only in a group with an archive", (other, words) => {
  const spec = { containers: [REDIS, other] };
  expect(injectPod(redisPod(ARCHIVED, spec), contextAt()).errors).toEqual([expect.stringContaining(words)]);
  expect(containerOf(injected(redisPod({ cluster: "cache" }, spec)), other.name)).toEqual(other);
});

test("an installation that does not know its image refuses only groups with an archive", () => {
  expect(imageBeside("host:5000/a/redis-ha-boot:2")).toBe("host:5000/a/redis-ha:2");
  const context = { ...contextAt(), config: injectConfig("0.1.0", { bootImage: "host/redis-ha-boot@sha256:1" }) };
  expect(injectPod(redisPod(ARCHIVED), context).errors).toEqual([expect.stringContaining("REDIS_HA_ARCHIVER_IMAGE")]);
  expect(injectPod(redisPod(), context).errors).toEqual([]);
});

test("the handlers read the archive from the spec, so a changed annotation cannot make a group start empty", () => {
  const pod = injected(redisPod({ ...ARCHIVED, from: "s3://old", "from-follow": "true" }));
  const metadata = { ...asObject(pod.metadata), name: "a", uid: "1", annotations: { "redis-ha.io/cluster": "cache" } };
  expect(podFact(usedOfPod({ ...pod, metadata } as unknown as Pod))?.settings).toMatchObject({
    archive: { bucket: "backups" },
    from: { bucket: "old" },
    fromFollow: true,
  });
});

test("explain names the archiver, and uninject removes it", () => {
  const pod = injected(redisPod(ARCHIVED));
  expect(explainPod(pod).operations.map(partOf)).toContain("archiver");
  expect(apply(pod, uninject(pod)).spec).toEqual(redisPod().spec);
});

test("the ephemeral archiver has the pod's passwords and certificate, and no field that Kubernetes refuses", () => {
  const pod = injected(redisPod({ cluster: "cache", tls: "secret:tls", users: "separate" }));
  const container = ephemeralArchiver(pod, containerOf(pod, "redis"), "restore-1", "redis-ha:1");
  expect(names(container.env)).toEqual(expect.arrayContaining(["REDIS_HA_SYSTEM_PASSWORD", "REDIS_HA_TLS_FOLDER"]));
  expect(names(container.volumeMounts)).toEqual(["redis-ha", "redis-ha-tls"]);
  expect([container.ports, container.resources]).toEqual([undefined, undefined]);
});

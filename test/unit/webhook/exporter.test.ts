import { expect, test } from "vitest";
import { explainPod } from "../../../cli/inject/explain.ts";
import { partOf } from "../../../cli/inject/patch-parts.ts";
import { uninject } from "../../../cli/inject/uninject.ts";
import { manifests } from "../../../cli/install/manifests.ts";
import { type InjectFlags, injectConfig } from "../../../webhook/config.ts";
import { at, type JsonObject, named, objects } from "../../../webhook/json.ts";
import { type InjectContext, injectPod } from "../../../webhook/pod/pod.ts";
import { apply, contextAt, injected, NOW, redisPod } from "./support.ts";

const WITHOUT = { cluster: "cache" };
const EXPORTED = { ...WITHOUT, exporter: "true" };
const ARCHIVE = { archive: "s3://backups/shop" };
const REDIS = { name: "redis", image: "redis:7" };

const exporterOf = (pod: JsonObject): JsonObject => named(at(pod, "spec", "containers"), "redis-ha-exporter")?.object ?? {};
const exporterWith = (annotations: Record<string, string>): JsonObject =>
  exporterOf(injected(redisPod({ ...EXPORTED, ...annotations })));
const names = (list: unknown): unknown[] => objects(list).map(({ object }) => object.name);
const installedWith = (flags: InjectFlags): InjectContext => ({ ...contextAt(), config: injectConfig("0.1.0", flags) });

test("the exporter cannot keep Redis from starting, mounts nothing, and scrapes only its own server", () => {
  const pod = injected(redisPod({ ...EXPORTED, port: "7000" }));
  const exporter = exporterOf(pod);
  expect(names(at(pod, "spec", "containers"))).toEqual(["redis", "redis-ha-exporter"]);
  expect(Object.keys(exporter).filter((key) => /Probe|Mounts/.test(key))).toEqual([]);
  expect(exporter.ports).toMatchObject([{ name: "metrics", containerPort: 9121 }]);
  expect(exporter.env).toContainEqual({ name: "REDIS_ADDR", value: "redis://127.0.0.1:7000" });
  expect(exporter.env).toContainEqual({ name: "REDIS_EXPORTER_DISABLE_SCRAPE_ENDPOINT", value: "true" });
  expect(injectPod(pod, contextAt())).toMatchObject({ operations: [], errors: [] });
  expect(injectPod(redisPod(EXPORTED), contextAt()).warnings).toEqual([]);
});

const GENERATED = { REDIS_PASSWORD: { name: "cache-redis-ha", key: "password", optional: false } };

test.each<[Record<string, string>, object]>([
  [{}, GENERATED],
  [{ users: "separate" }, GENERATED],
  [{ auth: "none" }, {}],
  [{ auth: "secret:mine/word" }, { REDIS_PASSWORD: { name: "mine", key: "word", optional: false } }],
  [
    { auth: "container" },
    {
      REDIS_PASSWORD: { name: "cache-redis-ha-copy", key: "password", optional: true },
      REDIS_HA_PASSWORD_SOURCE: { name: "cache-redis-ha-copy", key: "source", optional: false },
    },
  ],
])("with %j the exporter gets the password of the applications, and no other", (annotations, secrets) => {
  const variables = objects(exporterWith(annotations).env).map(({ object }) => [
    object.name,
    at(object, "valueFrom", "secretKeyRef"),
  ]);
  expect(Object.fromEntries(variables.filter(([, secret]) => secret !== undefined))).toEqual(secrets);
});

test("with TLS the exporter can show the group's certificate", () => {
  const { env, volumeMounts } = exporterWith({ tls: "secret:tls" });
  expect(volumeMounts).toMatchObject([{ name: "redis-ha-tls", readOnly: true }]);
  const folder = objects(volumeMounts)[0]?.object.mountPath;
  expect(env).toContainEqual({ name: "REDIS_ADDR", value: "rediss://127.0.0.1:6379" });
  expect(env).toContainEqual({ name: "REDIS_EXPORTER_TLS_CLIENT_KEY_FILE", value: `${folder}/tls.key` });
});

test.each([WITHOUT, { ...WITHOUT, exporter: "false" }, { ...EXPORTED, role: "sentinel" }])(
  "nothing of the exporter reaches a pod with %j",
  (annotations) => {
    const patchWith = (flags: InjectFlags): string =>
      JSON.stringify(injectPod(redisPod(annotations), { ...installedWith(flags), random: () => 0 }));
    expect(patchWith({ exporterImage: "other:v1.45.0", exporterResources: {} })).toBe(patchWith({}));
    expect(patchWith({})).not.toContain("exporter");
  },
);

test.each([WITHOUT, EXPORTED, { ...WITHOUT, ...ARCHIVE }, { ...EXPORTED, auth: "secret:mine/word" }])(
  "a copy of an injected pod follows its own annotations %j",
  (annotations) => {
    const original = injected(redisPod({ ...EXPORTED, ...ARCHIVE, tls: "secret:tls" }));
    const copy = { ...redisPod(annotations), spec: original.spec ?? {} };
    const later = contextAt(NOW + 3_600_000);
    const [got, wanted] = [injected(copy, later), injected(redisPod(annotations))];
    expect(exporterOf(got)).toEqual(exporterOf(wanted));
    for (const list of ["containers", "volumes"]) expect(names(at(got, "spec", list))).toEqual(names(at(wanted, "spec", list)));
    expect(injectPod(copy, later).warnings.join()).not.toContain("exporter");
  },
);

test.each([
  [{ name: "metrics", image: "bitnami/redis-exporter:1" }, "it already exports the metrics of Redis; remove the container"],
  [{ name: "redis-ha-exporter", image: "oliver006/redis_exporter" }, "it already exports"],
  [{ name: "redis-ha-exporter", image: "busybox" }, "the name is reserved"],
  [{ name: "other", image: "busybox", ports: [{ containerPort: 9121 }] }, "port 9121 is needed"],
])("the container %j is refused only beside the annotation", (other, words) => {
  const spec = { containers: [REDIS, other] };
  expect(injectPod(redisPod(EXPORTED, spec), contextAt()).errors).toEqual([
    expect.stringMatching(`^container "${other.name}": ${words}.*, or remove the annotation redis-ha.io/exporter$`),
  ]);
  const pod = injected(redisPod(WITHOUT, spec));
  expect(at(pod, "spec", "containers")).toContainEqual(other);
  expect(at(apply(pod, uninject(pod)), "spec", "containers")).toContainEqual(other);
});

test.each([
  [{ port: "9121" }, {}, "redis-ha.io/port: port 9121 is needed"],
  [{ exporter: "my/image:1" }, {}, "use true or false"],
  [{}, { forbid: new Set(["redis-ha.io/exporter"]) }, "not allowed in this cluster"],
])("refuses %j with the flags %o", (annotations, flags, words) => {
  expect(injectPod(redisPod({ ...EXPORTED, ...annotations }), installedWith(flags)).errors).toEqual([
    expect.stringContaining(words),
  ]);
});

test.each([
  ["mirror/exporter:v1.82.0-alpine", [expect.stringContaining("1.82 reveals the password")]],
  ["mirror/exporter:v1.83.0", []],
  ["mirror/exporter:1.100.0", []],
  ["mirror/exporter@sha256:1", []],
])("the installation chooses the image %s", (exporterImage, warnings) => {
  const context = installedWith({ exporterImage });
  expect(exporterOf(injected(redisPod(EXPORTED), context)).image).toBe(exporterImage);
  expect(injectPod(redisPod(EXPORTED), context).warnings).toEqual(warnings);
});

test("install gives a chosen image to the webhook, and nothing for an empty one", () => {
  const variable = JSON.stringify({ name: "REDIS_HA_EXPORTER_IMAGE", value: "mirror/exporter:2" });
  const changed = manifests({ exporterImage: "mirror/exporter:2" }).filter((object) => JSON.stringify(object).includes(variable));
  expect(changed).toMatchObject([{ kind: "Deployment", metadata: { name: "redis-ha" } }]);
  expect(manifests({ exporterImage: "" })).toEqual(manifests());
});

test("a Guaranteed pod stays so, and pod-level resources get room for the exporter", () => {
  const guaranteed = injected(
    redisPod(EXPORTED, { containers: [{ ...REDIS, resources: { limits: { cpu: "1", memory: "1Gi" } } }] }),
  );
  const both = { cpu: "100m", memory: "128Mi" };
  expect(exporterOf(guaranteed).resources).toEqual({ requests: both, limits: both });
  const small = injected(redisPod(EXPORTED, { resources: { requests: { memory: "40Mi" } } }));
  expect(at(small, "spec", "resources", "requests", "memory")).toBe("64Mi");
});

test("explain names the exporter, and uninject removes it", () => {
  const pod = injected(redisPod({ ...EXPORTED, ...ARCHIVE, tls: "secret:tls" }));
  expect(explainPod(pod).operations.map(partOf)).toEqual(expect.arrayContaining(["archiver", "exporter"]));
  expect(apply(pod, uninject(pod)).spec).toEqual(redisPod().spec);
});

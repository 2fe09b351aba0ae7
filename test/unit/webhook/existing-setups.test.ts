/** Tests how the webhook treats Redis workloads that previously ran without redis-ha. */
import { describe, expect, test } from "vitest";
import { at, type JsonObject } from "../../../webhook/json.ts";
import { injectPod } from "../../../webhook/pod/pod.ts";
import { injectWorkload } from "../../../webhook/workload/workload.ts";
import { apply, contextAt, redisPod, workload } from "./support.ts";

const REDIS = { name: "redis", image: "redis:7" };
const GROUP = { annotations: { "redis-ha.io/cluster": "cache", "redis-ha.io/replicas": "3" } };

const warningsOf = (containers: JsonObject[], annotations = {}): readonly string[] =>
  injectPod(redisPod({ cluster: "cache", ...annotations }, { containers }), contextAt()).warnings;
const fromSecret = (name: string): JsonObject => ({ name, valueFrom: { secretKeyRef: { name: "old", key: "word" } } });

test.for<[JsonObject, string]>([
  [{ args: ["--requirepass", "$(WORD)"], env: [fromSecret("WORD")] }, "old/word"],
  [{ command: ["sh", "-c", 'redis-server --requirepass "$WORD"'], env: [fromSecret("WORD")] }, "old/word"],
  [{ env: [{ name: "REDIS_ARGS", value: "--requirepass hunter2" }] }, "NAME/KEY"],
  [{ env: [{ name: "REDIS_PASSWORD_FILE", value: "/secrets/word" }] }, "NAME/KEY"],
])("the server's own password is found in %j", ([given, secret]) => {
  expect(warningsOf([{ ...REDIS, ...given }])).toEqual([
    `to keep the password of this container, set redis-ha.io/auth: secret:${secret}`,
  ]);
});

test("an exporter is named unless it has the group's password", () => {
  const containers = [REDIS, { name: "stats", image: "oliver006/redis_exporter", env: [fromSecret("REDIS_PASSWORD")] }];
  expect(warningsOf(containers)).toEqual([expect.stringMatching(/^container stats needs .* cache-redis-ha\/password$/)]);
  expect(warningsOf(containers, { auth: "secret:old/word" })).toEqual([]);
  expect(warningsOf(containers, { auth: "none" })).not.toContainEqual(expect.stringContaining("container stats"));
  expect(warningsOf([REDIS, { name: "logs", image: "fluent-bit" }])).toEqual([]);
});

test("an unknown image without a command gets a warning", () => {
  const own = { name: "redis", image: "shop/our-redis:1" };
  expect(warningsOf([own])).toEqual([expect.stringContaining("ENTRYPOINT and CMD")]);
  expect(warningsOf([{ ...own, command: ["redis-server", "/etc/redis.conf"] }])).toEqual([]);
  expect(warningsOf([{ ...own, image: "bitnami/valkey:8.1" }])).toEqual([]);
});

describe.for([1, 3])("a Deployment of one pod that is updated with replicas %i", (replicas) => {
  test.for([
    { title: "keeps one pod while its pod is plain", template: {}, pods: 1, expected: 1 },
    { title: "keeps one pod during the rollout", template: GROUP, pods: 2, expected: 1 },
    { title: "grows after the rollout", template: GROUP, pods: 1, expected: 3 },
  ])("$title", ({ template, pods, expected }) => {
    const oldObject = { ...workload({}, template, { spec: { replicas: 1 } }), status: { replicas: pods, updatedReplicas: 1 } };
    const next = workload({}, GROUP, { spec: { replicas } });
    const result = injectWorkload(next, { ...contextAt(), oldObject });
    expect(at(apply(next, result), "spec", "replicas")).toBe(expected);
    expect(result.warnings.some((warning) => /scales to 3|gets 3 pods/.test(warning))).toBe(expected === 1);
  });
});

test("the pods of a StatefulSet may not share an existing claim", () => {
  const pod = {
    containers: [{ ...REDIS, volumeMounts: [{ name: "data", mountPath: "/data" }] }],
    volumes: [{ name: "data", persistentVolumeClaim: { claimName: "existing" } }],
  };
  const errorsOf = (spec: JsonObject) =>
    injectWorkload(workload({}, GROUP, { kind: "StatefulSet", pod, spec }), contextAt()).errors;
  expect(errorsOf({})).toEqual([expect.stringContaining('the same folder of volume "data"')]);
  expect(errorsOf({ volumeClaimTemplates: [{ metadata: { name: "data" } }] })).toEqual([]);
});

import { describe, expect, test } from "vitest";
import { podFact } from "../../../handlers/observe/watch/pod-fact.ts";
import { usedOfPod } from "../../../handlers/observe/watch/used-fields.ts";
import type { Pod } from "../../../kube/types.ts";

const POD: Pod = {
  metadata: {
    name: "cache-5d9f-x7",
    namespace: "shop",
    uid: "u1",
    creationTimestamp: "2026-01-01T00:00:00Z",
    labels: {
      "redis-ha.io/cluster": "cache",
      "redis-ha.io/instance": "abcdefghij",
      "redis-ha.io/has-redis": "true",
      "redis-ha.io/has-sentinel": "true",
      "redis-ha.io/role": "replica",
      "pod-template-hash": "5d9f",
    },
    annotations: { "redis-ha.io/cluster": "cache", "redis-ha.io/sentinel-slot": "2", "redis-ha.io/status": "{}" },
  },
  spec: {
    nodeName: "node-1",
    readinessGates: [{ conditionType: "redis-ha.io/in-sync" }],
    containers: [
      { name: "exporter", volumeMounts: [{ name: "other", mountPath: "/x" }] },
      {
        name: "redis",
        command: ["/redis-ha/bin/redis"],
        env: [{ name: "REDIS_HA_CLUSTER", value: "cache" }],
        volumeMounts: [{ name: "data", mountPath: "/data" }],
      },
    ],
    volumes: [
      { name: "other", persistentVolumeClaim: { claimName: "other-0" } },
      { name: "data", persistentVolumeClaim: { claimName: "data-0" } },
    ],
  },
  status: {
    phase: "Running",
    podIP: "10.0.0.1",
    conditions: [{ type: "redis-ha.io/in-sync", status: "True" }],
    containerStatuses: [
      { name: "exporter", image: "", imageID: "", ready: false, restartCount: 9, state: { terminated: { exitCode: 1 } } },
      { name: "redis", image: "", imageID: "", ready: true, restartCount: 1, state: { running: {} } },
    ],
  },
};

const withRedisStatus = (status: object): Pod => ({
  ...POD,
  status: {
    ...POD.status,
    containerStatuses: [{ name: "redis", image: "", imageID: "", ready: false, restartCount: 1, ...status }],
  },
});

test("reads the facts of an injected pod", () => {
  expect(podFact(POD)).toMatchObject({
    name: "cache-5d9f-x7",
    uid: "u1",
    ip: "10.0.0.1",
    port: 6379,
    node: "node-1",
    instance: "abcdefghij",
    role: "auto",
    hasRedis: true,
    hasSentinel: true,
    createdAt: Date.parse("2026-01-01T00:00:00Z"),
    revision: "5d9f",
    terminating: false,
    ended: false,
    orphan: false,
    started: true,
    containerEnded: false,
    restarts: 1,
    nodeGoing: false,
    slot: 2,
    roleLabel: "replica",
    hasReadinessGate: true,
    inSync: true,
    volume: "data-0",
    settingErrors: [],
  });
});

test("a pod without the instance label is not a member", () => {
  expect(podFact({ metadata: { name: "x", uid: "u" } })).toBeUndefined();
  expect(podFact({})).toBeUndefined();
});

describe("the end of the container, as the kubelet reports it", () => {
  test.each([
    ["runs", { state: { running: {} } }, false],
    ["runs again", { state: { running: {} }, lastState: { terminated: { exitCode: 137 } } }, false],
    ["ended", { state: { terminated: { exitCode: 137 } } }, true],
    ["waits to be started again", { state: { waiting: {} }, lastState: { terminated: { exitCode: 1 } } }, true],
    ["was never started", { state: { waiting: { reason: "ImagePullBackOff" } } }, false],
    ["has no state", {}, false],
  ])("%s", (_, status, ended) => {
    expect(podFact(withRedisStatus(status))?.containerEnded).toBe(ended);
  });

  test("the end of another container does not count for the redis", () => {
    expect(podFact(POD)?.containerEnded).toBe(false);
  });
});

test.each(["Succeeded", "Failed"])("a pod in the phase %s has ended", (phase) => {
  expect(podFact({ ...POD, status: { ...POD.status, phase } })?.ended).toBe(true);
});

test("a pod that is not scheduled yet has no address, no node and no started container", () => {
  const { nodeName: _, ...spec } = POD.spec ?? { containers: [] };
  const fact = podFact({ ...POD, spec, status: { phase: "Pending" } });
  expect(fact).toMatchObject({
    ip: undefined,
    node: undefined,
    nodeGoing: false,
    inSync: undefined,
    restarts: 0,
    started: false,
    containerEnded: false,
  });
});

test("shows a deletion, ignores an invalid slot, and reports an invalid annotation", () => {
  const metadata = {
    ...POD.metadata,
    deletionTimestamp: "2026-01-01T00:01:00Z",
    annotations: { "redis-ha.io/cluster": "cache", "redis-ha.io/sentinel-slot": "x", "redis-ha.io/port": "nonsense" },
  };
  const fact = podFact({ ...POD, metadata });
  expect(fact).toMatchObject({ terminating: true, slot: undefined, port: 6379 });
  expect(fact?.settingErrors).toEqual([expect.stringContaining('redis-ha.io/port: "nonsense" is not allowed')]);
});

describe("why the redis container ended", () => {
  const errorOf = (terminated: object, state: object = { waiting: { reason: "CrashLoopBackOff" } }): string | undefined =>
    podFact(withRedisStatus({ state, lastState: { terminated } }))?.lastError;

  test("the refusal of the boot script, without the lines around it", () => {
    const message = "redis-ha: starting\nredis-ha: refused: the aclfile has no user 'default'\n";
    expect(errorOf({ exitCode: 1, message })).toBe("refused: the aclfile has no user 'default'");
  });

  test("the server's own last error, without times and without a line that may contain a password", () => {
    const message = [
      "17:S 17 Dec 2026 18:32:33.088 * Server initialized",
      "*** FATAL CONFIG FILE ERROR (Redis 7.0.15) ***",
      "Reading the configuration file, at line 3",
      ">>> 'requirepass secret word'",
      "wrong number of arguments",
    ].join("\n");
    expect(errorOf({ exitCode: 1, message })).toBe(
      "*** FATAL CONFIG FILE ERROR (Redis 7.0.15) *** Reading the configuration file, at line 3 wrong number of arguments",
    );
    const version = "9:S 17 Dec 2026 18:32:33.088 # Can't handle RDB format version 80\n";
    expect(errorOf({ exitCode: 1, message: version })).toBe("Can't handle RDB format version 80");
  });

  test("text from a pod is shortened and has no control characters", () => {
    const text = errorOf({ exitCode: 1, message: `\u001b[2Jred\u202e${"x".repeat(5000)}` }) ?? "";
    expect(text).toMatch(/^\[2Jred x+…$/);
    expect(text.length).toBeLessThan(900);
  });

  test("no error for a container that was killed or ended normally", () => {
    expect(errorOf({ exitCode: 137, message: "Ready to accept connections" })).toBe("");
    expect(errorOf({ exitCode: 0, message: "bye" })).toBe("");
    expect(podFact(POD)?.lastError).toBe("");
  });
});

test("a forbidden annotation on a running pod has no effect, and is reported", () => {
  const annotations = { ...POD.metadata?.annotations, "redis-ha.io/expose": "NodePort" };
  const pod: Pod = { ...POD, metadata: { ...POD.metadata, annotations } };
  const fact = podFact(pod, new Set(["redis-ha.io/expose"]));
  expect(fact?.settings.expose).toBeUndefined();
  expect(fact?.settingErrors).toEqual([expect.stringContaining("redis-ha.io/expose is not allowed")]);
});

test.each([
  [{ hostPath: { path: "/srv/redis" } }, "cache.data.inline"],
  [{ nfs: { server: "files", path: "/redis" } }, "cache.data.inline"],
  [{ emptyDir: {} }, undefined],
])("the first pod of a StatefulSet that keeps %j has the volume %s", (source, volume) => {
  const annotations = { ...POD.metadata?.annotations, "redis-ha.io/claim-per-pod": "data" };
  const pod = { metadata: { ...POD.metadata, annotations }, spec: { ...POD.spec, volumes: [{ name: "data", ...source }] } };
  expect(podFact(usedOfPod(pod))?.volume).toBe(volume);
});

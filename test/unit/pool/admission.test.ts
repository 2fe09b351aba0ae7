/** What the webhook does to a Deployment with one claim. */
import { expect, test } from "vitest";
import { ANNOTATION } from "../../../model/names.ts";
import { type Pool, type PoolRecord, poolOf } from "../../../model/volumes/pool.ts";
import { asObject, at, type JsonObject } from "../../../webhook/json.ts";
import type { InjectResult } from "../../../webhook/pod/pod.ts";
import { originalClaimOf } from "../../../webhook/pod/pool.ts";
import { injectWorkload } from "../../../webhook/workload/workload.ts";
import { plainWorkload } from "../../adoption-table.ts";
import { apply, contextAt } from "../webhook/support.ts";
import { ON_CLAIM, ORIGINAL } from "./stand-in.ts";

const SIBLING = "cache-1-redis-ha";
const NEW = poolOf("cache", [ORIGINAL]);
const STATIC: Pool = {
  ...poolOf("cache", [{ ...ORIGINAL, metadata: { name: "cache" } }]),
  classes: { names: [], hasDefault: false },
};
const FILE = plainWorkload(ON_CLAIM);
const GROUP = { [ANNOTATION.cluster]: "cache" };
const THREE = { ...GROUP, [ANNOTATION.replicas]: "3" };
const COPIES = { type: "RollingUpdate", rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } };
const RESTARTS = { type: "Recreate" };

const annotated = (workload: JsonObject, annotations: JsonObject): JsonObject => ({
  ...workload,
  metadata: { name: "cache", annotations },
});
const running = (workload: JsonObject, replicas = 1): JsonObject => ({
  ...workload,
  spec: { ...asObject(workload.spec), replicas },
  status: { replicas, updatedReplicas: replicas, readyReplicas: replicas },
});

function update(old: JsonObject, next: JsonObject, pool: Pool = NEW): InjectResult & { stored: JsonObject; strategy: unknown } {
  const call = (one: JsonObject): InjectResult => injectWorkload(one, { ...contextAt(), pool, oldObject: old });
  const result = call(next);
  const stored = apply(next, result);
  expect(apply(stored, call(stored))).toEqual(stored);
  return { ...result, stored, strategy: at(stored, "spec", "strategy") };
}

test("the one command copies, names the claims, and leaves the template's volume alone", () => {
  const { errors, warnings, stored, strategy } = update(running(FILE), annotated(FILE, THREE));
  expect([errors, strategy, originalClaimOf(stored)]).toEqual([[], COPIES, "cache"]);
  expect(warnings.join()).toContain("2 more PVCs of 1Gi like cache");
  const changed = annotated(plainWorkload(ON_CLAIM, { image: "redis:8" }), THREE);
  expect(update(running(stored, 3), changed).strategy).toMatchObject({ rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } });
});

test("a static volume in a cluster without a provisioner is refused with commands", () => {
  expect(update(running(FILE), annotated(FILE, THREE), STATIC).errors.join()).toMatch(
    /adoption=restart\n.*kubectl .*empty-dir=data/,
  );
});

test("a group that was adopted by a restart stays as it is, and can grow", () => {
  const old = running(update(running(FILE), annotated(FILE, GROUP), STATIC).stored);
  expect(update(old, old)).toMatchObject({ operations: [], strategy: RESTARTS });
  expect(update(old, running(old, 3))).toMatchObject({ errors: [], stored: { spec: { replicas: 3 } } });
});

test.for<[Partial<PoolRecord>, number, object]>([
  [{ current: ["cache"], used: ["cache"] }, 1, { errors: [], strategy: RESTARTS }],
  [{ current: [SIBLING], used: [SIBLING] }, 1, { errors: [], strategy: COPIES }],
  [{ current: [SIBLING], used: ["cache", SIBLING] }, 1, { errors: [expect.stringContaining("still has the PVC")] }],
  [{ current: [SIBLING], used: [] }, 0, { errors: [expect.stringContaining("Scale to 1")] }],
])("the way back with %j and %i pods", ([record, pods, expected]) => {
  const old = running(update(running(FILE), annotated(FILE, GROUP)).stored, pods);
  const pool = { ...NEW, record: { ...NEW.record, ...record } };
  for (const next of [annotated(old, {}), FILE]) expect(update(old, next, pool)).toMatchObject(expected);
});

test.for<[JsonObject, JsonObject, string | undefined]>([
  [{ args: ["/etc/redis.conf"], volumeMounts: [{ name: "data", mountPath: "/var/lib/redis", subPath: "a" }] }, {}, "cache"],
  [{ args: ["/data/redis.conf"] }, {}, undefined],
  [{ volumeMounts: [{ name: "data", mountPath: "/backups" }] }, {}, undefined],
  [{}, { nodeName: "a" }, undefined],
  [{}, { volumes: [{ name: "data", hostPath: { path: "/redis" } }] }, undefined],
])("the server %j in the pod %j has the pool %s", ([server, pod, claim]) => {
  expect(originalClaimOf(plainWorkload(ON_CLAIM, server, pod))).toBe(claim);
});

test("a server that saves nothing does not leave its group by a restart", () => {
  const file = plainWorkload(ON_CLAIM, { args: ["--save", ""] });
  const old = running(update(running(file), annotated(file, GROUP)).stored);
  expect(update(old, annotated(old, {})).errors.join()).toContain("rollout restart");
});

test.for([1, 0])("the way back with TLS and %i pods is refused with steps that are allowed", (pods) => {
  const group = update(running(FILE), annotated(FILE, { ...GROUP, [ANNOTATION.tls]: "secret:cert" })).stored;
  const pool = { ...NEW, record: { ...NEW.record, current: [SIBLING], used: [SIBLING] } };
  const old = running(group, pods);
  expect(update(old, annotated(old, {}), pool).errors).toEqual([
    expect.stringMatching(/--replicas=0 && .* annotate deployment cache redis-ha.io\/tls- && .* --replicas=1 && /),
  ]);
  const stopped = running(group, 0);
  const withoutTls = update(stopped, annotated(stopped, GROUP), pool);
  const restarted = running(withoutTls.stored);
  expect([withoutTls.errors, update(restarted, annotated(restarted, {}), pool).errors]).toEqual([[], []]);
});

test("the refusal of TLS names a probe that would fail, before the group is stopped", () => {
  const file = plainWorkload(ON_CLAIM, { readinessProbe: { exec: { command: ["redis-cli", "ping"] } } });
  const old = running(update(running(file), annotated(file, GROUP)).stored);
  expect(update(old, annotated(old, { ...GROUP, [ANNOTATION.tls]: "secret:cert" })).errors).toEqual([
    expect.stringMatching(/add --tls .* in your readinessProbe\n.* scale deployment cache --replicas=0/),
  ]);
});

test("a manifest with one pod cannot end the second pod of a move, but can stop or enlarge the group", () => {
  const file = annotated(FILE, GROUP);
  const { stored } = update(running(FILE), file);
  const replicasAfter = (replicas: number, scaled: string | undefined): unknown => {
    const pool: Pool = { ...NEW, record: { ...NEW.record, scaled } };
    return at(update(running(stored, 2), running(stored, replicas), pool).stored, "spec", "replicas");
  };
  expect([0, 1, 3].map((replicas) => replicasAfter(replicas, "cache"))).toEqual([0, 2, 3]);
  expect(replicasAfter(1, undefined)).toBe(1);
});

/** A job that copies the snapshot from the server's PVC stops an adoption, because SAVE would no longer reach that server. */
import { expect, test } from "vitest";
import { ANNOTATION } from "../../../model/names.ts";
import { poolOf } from "../../../model/volumes/pool.ts";
import { WARNING_LENGTH } from "../../../webhook/config.ts";
import { gather, type Readers } from "../../../webhook/http/gather.ts";
import type { JsonObject } from "../../../webhook/json.ts";
import type { InjectResult } from "../../../webhook/pod/pod.ts";
import type { ReviewRequest } from "../../../webhook/review.ts";
import { injectWorkload } from "../../../webhook/workload/workload.ts";
import { contextAt } from "../webhook/support.ts";
import { ORIGINAL } from "./stand-in.ts";

const THREE = { [ANNOTATION.cluster]: "cache", [ANNOTATION.replicas]: "3" };
const on = (claimName: string): JsonObject[] => [{ name: "data", persistentVolumeClaim: { claimName } }];

const job = (claim: string, more: JsonObject = {}, spec: JsonObject = {}): JsonObject => ({
  kind: "Job",
  metadata: { name: "copy" },
  spec: { template: { spec: { volumes: on(claim) } }, ...spec },
  ...more,
});
const cronJob = (claim: string, spec: JsonObject = {}): JsonObject => ({
  kind: "CronJob",
  metadata: { name: "nightly" },
  spec: { jobTemplate: job(claim), ...spec },
});
const ended = (type: string, status = "True"): JsonObject => job("cache", { status: { conditions: [{ type, status }] } });

interface Given {
  readonly server?: JsonObject;
  readonly kind?: string;
  readonly annotations?: JsonObject;
  readonly replicas?: number;
}

function workloads({ server, kind = "Deployment", annotations = THREE, replicas = 1 }: Given): [JsonObject, JsonObject] {
  const containers = [{ name: "redis", image: "redis:7", volumeMounts: [{ name: "data", mountPath: "/data" }], ...server }];
  const spec =
    kind === "Deployment"
      ? { replicas, template: { spec: { containers, volumes: on("cache") } } }
      : { replicas, template: { spec: { containers } }, volumeClaimTemplates: [{ metadata: { name: "data" } }] };
  const old = { kind, metadata: { name: "cache" }, spec, status: { replicas, updatedReplicas: replicas } };
  return [old, { ...old, metadata: { name: "cache", annotations } }];
}

function adopt(jobs: readonly JsonObject[], given: Given = {}): InjectResult {
  const [oldObject, next] = workloads(given);
  return injectWorkload(next, { ...contextAt(), pool: poolOf("cache", [ORIGINAL]), jobs, oldObject });
}

test("the refusal names the job, the way on, and a backup that works with any master", () => {
  const { errors, operations } = adopt([cronJob("cache")]);
  expect(operations).toEqual([]);
  expect(errors.join()).toMatch(
    /CronJob nightly mounts the PVC cache.*patch cronjob nightly.*suspend.*redis-ha .*backup cache /s,
  );
});

test.for<readonly [string, JsonObject, Given, boolean]>([
  ["a Job that has yet to run", job("cache"), {}, true],
  ["a Job that has not failed", ended("Failed", "False"), {}, true],
  ["a complete Job", ended("Complete"), {}, false],
  ["a failed Job", ended("Failed"), {}, false],
  ["a Job of a CronJob", job("cache", { metadata: { name: "run", ownerReferences: [{ kind: "CronJob" }] } }), {}, false],
  ["a suspended CronJob", cronJob("cache", { suspend: true }), {}, false],
  ["a CronJob on another PVC", cronJob("uploads"), {}, false],
  ["an append-only file", cronJob("cache"), { server: { args: ["--appendonly", "yes"] } }, false],
  ["a server without snapshots", cronJob("cache"), { server: { args: ["--save", ""] } }, true],
  ["a configuration that the webhook cannot see", cronJob("cache"), { server: { args: ["/etc/redis.conf"] } }, true],
  ["a workload that is scaled to 0", cronJob("cache"), { replicas: 0 }, true],
  ["one pod that is copied", cronJob("cache"), { annotations: { [ANNOTATION.cluster]: "cache" } }, true],
  [
    "one pod that restarts on its PVC",
    cronJob("cache"),
    { annotations: { [ANNOTATION.cluster]: "cache", [ANNOTATION.adoption]: "restart" } },
    false,
  ],
  ["a StatefulSet's PVC", cronJob("data-cache-0"), { kind: "StatefulSet" }, true],
  ["another StatefulSet's PVC", cronJob("data-cache-db-0"), { kind: "StatefulSet" }, false],
])("%s", ([, one, given, isRefused]) => {
  expect(adopt([one], given).errors).toEqual(isRefused ? [expect.stringContaining("mounts the PVC")] : []);
});

test("without a job, kubectl says what a later one must know, unless the server has an append-only file", () => {
  const ofSave = (given: Given): string[] => adopt([], given).warnings.filter((text) => text.includes("SAVE"));
  expect(ofSave({})).toEqual([expect.stringMatching(/replica.*backup cache /)]);
  expect(ofSave({}).join().length).toBeLessThanOrEqual(WARNING_LENGTH);
  expect(ofSave({ server: { args: ["--appendonly", "yes"] } })).toEqual([]);
});

test("the webhook reads the jobs only when a workload joins a group", async () => {
  const [plain, annotated] = workloads({});
  const jobs = [cronJob("cache")];
  const readers = { readJobs: async () => jobs } as unknown as Readers;
  const jobsFor = async (oldObject: JsonObject): Promise<unknown> => {
    const review = { kind: { kind: "Deployment" }, resource: {}, namespace: "shop", object: annotated, oldObject };
    return (await gather(readers, review as unknown as ReviewRequest))?.jobs;
  };
  expect([await jobsFor(plain), await jobsFor(annotated)]).toEqual([jobs, undefined]);
});

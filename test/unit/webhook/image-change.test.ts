/** Tests that the webhook warns about an image change if the new server cannot read the existing data. */
import { expect, test } from "vitest";
import { type PodTemplate, readTemplate } from "../../../webhook/pod/template-reader.ts";
import { checkImages } from "../../../webhook/workload/image-change.ts";

const pod = (image: string, name = "redis"): PodTemplate => readTemplate({ spec: { containers: [{ name, image }] } });
const change = (from: string, to: string): string[] => checkImages(pod(from), pod(to));

test.each([
  ["redis:8", "docker.io/valkey/valkey:8"],
  ["docker.io/library/redis:7.4.2-alpine", "valkey/valkey:9.0"],
  ["redis/redis-stack-server:7.4.0-v3", "valkey/valkey-bundle:8.1"],
  ["redis:8.0", "redis:7.2"],
  ["redis:8", "redis:8.8"],
  ["redis:8.12", "redis:8.10"],
  ["redis:8", "redis:8.10"],
  ["valkey/valkey:9.2", "valkey/valkey:9.1"],
  ["redis:8.10", "redis:8.8"],
  ["redis:8.8", "redis:8.6"],
  ["redis:8", "redis:8.6.2-alpine"],
  ["redis:8.6", "redis:8.4"],
  ["redis:7.0", "redis:6.2"],
  ["redis:7", "valkey/valkey:8"],
  ["redis:7.4", "redis:7.2"],
  ["valkey/valkey:8", "redis:7.0"],
  ["valkey/valkey:9", "valkey/valkey:8.1"],
  ["valkey/valkey:9", "redis:8"],
])("reported: %s to %s", (from, to) => {
  const [warning = "", ...others] = change(from, to);
  expect(others).toEqual([]);
  expect(warning).toMatch(/^container redis: .* cannot read the data of /);
  // Kubernetes recommends at most 120 characters for a warning.
  expect(warning.length).toBeLessThanOrEqual(120);
});

test("a downgrade from a release that is not known is reported as a doubt", () => {
  expect(change("redis:8.14", "redis:8.12")).toEqual([expect.stringContaining("may not read")]);
  expect(change("redis:8.14", "redis:8.16")).toEqual([]);
});

test.each([
  ["redis:7.2", "valkey/valkey:8"],
  ["redis:7", "redis:8"],
  ["redis:8.6", "redis:8.8"],
  ["redis:8", "redis:8.12"],
  ["redis:8.10", "redis:8.12"],
  ["valkey/valkey:9.1", "valkey/valkey:9.0"],
  ["valkey/valkey:9", "valkey/valkey:9.2"],
  ["redis:8.4", "redis:8.2"],
  ["redis:8.0", "redis:7.4"],
  ["valkey/valkey:8", "valkey/valkey:7.2"],
  ["valkey/valkey:8", "valkey/valkey:9"],
  ["redis:8", "redis:latest"],
  ["redis:8", "registry.example.com:5000/valkey@sha256:0123"],
  ["oliver006/redis_exporter:v1.9.0", "oliver006/redis_exporter:v0.3.0"],
  ["redis:8", "redis:8"],
])("not reported: %s to %s", (from, to) => {
  expect(change(from, to)).toEqual([]);
});

test("a new workload and a new container have nothing to read", () => {
  expect(checkImages(undefined, pod("valkey/valkey:8"))).toEqual([]);
  expect(checkImages(pod("redis:8", "other"), pod("valkey/valkey:8"))).toEqual([]);
});

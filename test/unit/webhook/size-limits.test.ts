/** Tests the webhook's size limits. Without these limits, the webhook would need seconds to check a huge object. */
import { expect, test } from "vitest";
import { admit } from "../../../webhook/admit.ts";
import { type JsonObject, parseAnnotation } from "../../../webhook/json.ts";
import type { ReviewRequest } from "../../../webhook/review.ts";
import { contextAt } from "./support.ts";

const many = (prefix: string): JsonObject =>
  Object.fromEntries(Array.from({ length: 100_000 }, (_, index) => [`${prefix}${index}`, "x"]));

const deployment = (
  metadata: JsonObject,
  containers: readonly JsonObject[] = [{ name: "redis", image: "redis:7" }],
): JsonObject => ({
  metadata: { name: "cache", annotations: { "redis-ha.io/cluster": "cache" }, ...metadata },
  spec: {
    selector: { matchLabels: { app: "cache" } },
    template: { metadata: { labels: { app: "cache" } }, spec: { containers } },
  },
});

function review(object: JsonObject, oldObject?: JsonObject) {
  const kind = { group: "apps", version: "v1", kind: "Deployment" };
  const operation = oldObject === undefined ? "CREATE" : "UPDATE";
  const request = { uid: "1", kind, operation, namespace: "shop", name: "cache", object, oldObject } as unknown as ReviewRequest;
  return admit(request, contextAt());
}

test.each([
  ["annotations", "metadata.annotations", { annotations: { ...many("redis-ha.io/"), "redis-ha.io/cluster": "cache" } }],
  ["labels", "metadata.labels", { labels: many("l") }],
])("a Deployment with 100,000 %s is refused, and the message names the field", (_, path, metadata) => {
  expect(review(deployment(metadata)).denied?.message).toBe(
    `redis-ha: the Deployment has thousands of entries in ${path}. Remove most of them`,
  );
});

test.each(["status", "injected-resources"])("megabytes in the annotation %s are refused before they are parsed", (key) => {
  const annotations = { "redis-ha.io/cluster": "cache", [`redis-ha.io/${key}`]: "[a=1,".repeat(500_000) };
  expect(review(deployment({ annotations })).denied?.message).toBe(
    "redis-ha: the annotations of the Deployment exceed 256 KiB. Shorten them",
  );
});

test("thousands of injected resources are refused", () => {
  const resources = Array.from({ length: 5000 }, (_, at) => `r${at}=1`).join(",");
  const annotations = { "redis-ha.io/cluster": "cache", "redis-ha.io/injected-resources": resources };
  expect(review(deployment({ annotations })).denied?.message).toContain("injected-resources");
});

test("long JSON in an annotation is not parsed", () => {
  expect(parseAnnotation('{"at":"now"}')).toEqual({ at: "now" });
  expect(parseAnnotation(`${"[".repeat(100_000)}${"]".repeat(100_000)}`)).toBeUndefined();
});

test("thousands of labels can be removed again", () => {
  expect(review(deployment({}), deployment({ labels: many("l") })).outcome).toBe("injected");
});

test("of hundreds of errors only 20 are listed", () => {
  const others = Array.from({ length: 1000 }, (_, index) => ({ name: `c${index}`, ports: [{ containerPort: 26379 }] }));
  const { denied } = review(deployment({}, [...others, { name: "redis", image: "redis:7" }]));
  expect(denied?.message.split("\n").length).toBe(21);
});

test("a Deployment with thousands of mounts is refused", () => {
  const volumeMounts = Array.from({ length: 10_000 }, (_, index) => ({ name: "data", mountPath: `/${index}` }));
  expect(review(deployment({}, [{ name: "redis", image: "redis:7", volumeMounts }])).denied?.message).toContain(
    "in volumeMounts",
  );
});

test("no message repeats a long name", () => {
  const name = "a".repeat(200_000);
  const volumeMounts = Array.from({ length: 1999 }, () => ({ name: "data", mountPath: "/redis-ha" }));
  const long = deployment({}, [{ name, image: "redis:7", volumeMounts }]);
  expect(review(long, long).denied?.message).toBe("redis-ha: the name of a container or volume is too long. Shorten it");
  expect(review(deployment({}), long).outcome).toBe("injected");
});

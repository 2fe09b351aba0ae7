/** Tests that the webhook accepts each example workload and its pods without an unexpected warning. */
import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parseAllDocuments } from "yaml";
import { ANNOTATION } from "../../../model/names.ts";
import { at, type JsonObject } from "../../../webhook/json.ts";
import { injectPod } from "../../../webhook/pod/pod.ts";
import { originalClaimOf, withAssumedPool } from "../../../webhook/pod/pool.ts";
import { injectWorkload } from "../../../webhook/workload/workload.ts";
import { apply, contextAt } from "./support.ts";

const folder = new URL("../../../manifests/examples/", import.meta.url);
const workloads = readdirSync(folder, { recursive: true, encoding: "utf8" })
  .filter((file) => file.endsWith(".yaml"))
  .flatMap((file) =>
    parseAllDocuments(readFileSync(new URL(file, folder), "utf8")).map((document) => ({
      file,
      object: document.toJS() as JsonObject,
    })),
  )
  .filter(({ object }) => ["Deployment", "StatefulSet"].includes(String(object.kind)))
  .map(({ file, object }) => ({ file, object, name: String(at(object, "metadata", "name")) }));

test.each(workloads)("$file: $name", ({ object }) => {
  const result = injectWorkload(object, withAssumedPool(object, contextAt()));
  const asked = at(object, "spec", "template", "metadata", "annotations") as JsonObject;
  const warnings = ANNOTATION.replicas in asked ? [expect.stringContaining(ANNOTATION.replicas)] : [];
  if (originalClaimOf(object) !== undefined) warnings.push(expect.stringContaining("2 more PVCs"));
  expect(result).toMatchObject({ errors: [], warnings });
  const template = at(apply(object, result), "spec", "template") as JsonObject;
  const pod = injectPod(template, contextAt());
  expect(pod).toMatchObject({ errors: [], warnings: [] });
  expect(pod.operations.length).toBeGreaterThan(10);
});

test("there are examples", () => {
  expect(workloads.length).toBeGreaterThan(3);
});

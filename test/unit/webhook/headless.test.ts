import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parseAllDocuments } from "yaml";
import { ANNOTATION } from "../../../model/names.ts";
import { shortWarnings } from "../../../webhook/review.ts";
import { injectWorkload } from "../../../webhook/workload/workload.ts";
import { contextAt } from "./support.ts";

const example = readFileSync(new URL("../../../manifests/examples/statefulset.yaml", import.meta.url), "utf8");

test("a StatefulSet whose master-service gives the pods their DNS names gets a warning", () => {
  const workload = parseAllDocuments(example)
    .map((document) => document.toJS())
    .find(({ kind }) => kind === "StatefulSet");
  const warningsWith = (service: string): string => {
    workload.spec.template.metadata.annotations[ANNOTATION.masterService] = service;
    return shortWarnings(injectWorkload(workload, { ...contextAt(), namespace: "shop" }).warnings).join("\n");
  };
  expect(warningsWith(workload.spec.serviceName)).toMatch(/headless, only the master keeps its DNS name. Name another Service/);
  expect(warningsWith("another")).not.toContain("headless");
});

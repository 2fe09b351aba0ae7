import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { ANNOTATION } from "../../../model/names.ts";
import { EXAMPLES } from "../../../scripts/driver/k8s.ts";

/** Returns the quickstart manifest with one more pod annotation. `value` is inserted as raw YAML. */
export function annotatedQuickstart(annotation: string, value: string): string {
  const key = `${ANNOTATION.cluster}: cache`;
  const yaml = readFileSync(join(EXAMPLES, "quickstart.yaml"), "utf8");
  expect(yaml).toContain(key);
  return yaml.replace(key, `${key}\n        ${annotation}: ${value}`);
}

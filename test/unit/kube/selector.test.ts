import { expect, test } from "vitest";
import { areCostly, selects } from "../../../kube/selector.ts";

test("long or many selectors are too costly for many pods, but usual ones are not", () => {
  const values = Array.from({ length: 5000 }, (_, at) => `v${at}`);
  expect(areCostly([{ matchLabels: Object.fromEntries(values.map((one) => [one, ""])) }], 100)).toBe(true);
  expect(areCostly([{ matchExpressions: [{ key: "a", operator: "In", values }] }], 100)).toBe(true);
  expect(areCostly(Array(5000).fill(undefined), 100)).toBe(true);
  expect(areCostly(Array(1000).fill({ matchLabels: { a: "1", b: "2", c: "3" } }), 10)).toBe(false);
});

test("a pod has no label `constructor`, although each object inherits that property", () => {
  expect(selects({ matchExpressions: [{ key: "constructor", operator: "Exists" }] }, {})).toBe(false);
});

import { expect, test } from "vitest";
import { nodeFact } from "../../../handlers/observe/watch/nodes.ts";
import { nodeLossOf, OUT_OF_SERVICE } from "../../../model/workloads/nodes.ts";

test.each([
  ["True", [], undefined],
  ["False", [], undefined],
  ["Unknown", [], "unreachable"],
  ["Unknown", [OUT_OF_SERVICE], "gone"],
  ["False", [OUT_OF_SERVICE], "gone"],
  ["True", [OUT_OF_SERVICE], undefined],
])("a node with Ready=%s and the taints %j is lost as: %s", (status, keys, loss) => {
  const taints = keys.map((key) => ({ key, effect: "NoExecute" }));
  expect(nodeLossOf(nodeFact({ spec: { taints }, status: { conditions: [{ type: "Ready", status }] } }))).toBe(loss);
});

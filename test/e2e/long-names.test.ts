/** A tenant cannot create a PodDisruptionBudget whose name breaks the lists of the handlers. */
import { expect } from "vitest";
import { PATH } from "../../kube/paths.ts";
import { LONGEST_NAME } from "../../model/names.ts";
import { test } from "./lib/scenario.ts";
import { messageOf } from "./lib/wait.ts";

test("a PodDisruptionBudget with an overlong name is refused in a namespace without a group", async ({ k8s }) => {
  const create = (length: number): Promise<string> => {
    const body = { metadata: { name: "a".repeat(length) }, spec: { maxUnavailable: 1 } };
    const request = k8s.kube.request({
      method: "POST",
      path: PATH.podDisruptionBudgets("default"),
      query: { dryRun: "All" },
      body,
    });
    return request.then(() => "admitted", messageOf);
  };
  expect(await create(LONGEST_NAME)).toBe("admitted");
  expect(await create(LONGEST_NAME + 1)).toContain("at most 253 characters");
});

/**
 * Tests that a PodDisruptionBudget with an overlong or unprintable name is refused. The name could break pagination
 * when the handlers list budgets, because the `continue` token contains an object's name.
 */
import { expect } from "vitest";
import { PATH } from "../../kube/paths.ts";
import { MAX_NAME_LENGTH } from "../../model/names.ts";
import { messageOf } from "../../model/text/error.ts";
import { test } from "./lib/scenario.ts";

test("a PodDisruptionBudget with an overlong name, or a name that is not ASCII, is refused in a namespace without a group", async ({
  k8s,
}) => {
  const create = (name: string): Promise<string> => {
    const body = { metadata: { name }, spec: { maxUnavailable: 1 } };
    const request = k8s.kube.request({
      method: "POST",
      path: PATH.podDisruptionBudgets("default"),
      query: { dryRun: "All" },
      body,
    });
    return request.then(() => "admitted", messageOf);
  };
  expect(await create("a".repeat(MAX_NAME_LENGTH))).toBe("admitted");
  for (const name of ["a".repeat(MAX_NAME_LENGTH + 1), "\ufffd", "a\n"]) expect(await create(name)).toContain("Use another name");
});

/** docs/reference/policies.md lists the policies as handlers/decide/order.ts does: the same rows, in the same order. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { PAGE, withPolicyTables } from "../../../scripts/site/policy-tables.ts";

const page = readFileSync(PAGE, "utf8");

test("the tables of policies are current", () => {
  expect(page, "run `npm run docs -- --policies`").toBe(withPolicyTables(page));
});

test("the script restores a missing row in each table", () => {
  const outdated = page.replaceAll(/^\| `(route|slots)` .*\n/gm, "");
  expect(outdated).not.toBe(page);
  expect(withPolicyTables(outdated)).toBe(withPolicyTables(page));
});

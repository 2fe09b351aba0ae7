/** docs/architecture.md lists the policies as handlers/policies/order.ts does: the same rows, in the same order. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { MASTER_POLICIES, UPKEEP_POLICIES } from "../../../handlers/policies/order.ts";

// Collapse runs of spaces, because the formatter pads the cells of tables.
const page = readFileSync(new URL("../../../docs/architecture.md", import.meta.url), "utf8").replaceAll(/ +/g, " ");

const rowsBelow = (heading: string): string[] => {
  const [, below = ""] = page.split(`${heading}\n`);
  const [table = ""] = below.split("\n\n");
  return table.split("\n").slice(1);
};

test("the policies that decide who is master", () => {
  const wanted = MASTER_POLICIES.map(({ policy, does, why }) => `| \`${policy.name}\` | ${does} | ${why} |`);
  expect(rowsBelow("| policy | what it does | why it has this place |")).toEqual(wanted);
});

test("the upkeep", () => {
  const wanted = UPKEEP_POLICIES.map(
    ({ policy, does, everyRound }) => `| \`${policy.name}\` | ${does} | ${everyRound ? "runs" : "does not run"} |`,
  );
  expect(rowsBelow("| policy | what it does | after a stop |")).toEqual(wanted);
});

/** Writes the two tables of policies in docs/reference/policies.md from handlers/decide/order.ts. */
import { readFileSync, writeFileSync } from "node:fs";
import { MASTER_POLICIES, UPKEEP_POLICIES } from "../../handlers/decide/order.ts";
import { table } from "./markdown.ts";

export const PAGE = new URL("../../docs/reference/policies.md", import.meta.url);

type Row = readonly string[];

const TABLES: Readonly<Record<string, readonly [Row, ...Row[]]>> = {
  MASTER_POLICIES: [
    ["policy", "what it does", "why it has this place"],
    ...MASTER_POLICIES.map(({ policy, does, why }) => [`\`${policy.name}\``, does, why]),
  ],
  UPKEEP_POLICIES: [
    ["policy", "what it does", "after a stop"],
    ...UPKEEP_POLICIES.map(({ policy, does, everyRound }) => [`\`${policy.name}\``, does, everyRound ? "runs" : "does not run"]),
  ],
};

/** Returns the page with the current table below each marker. */
export function withPolicyTables(page: string): string {
  const blocks = page.split("\n\n");
  for (const [name, [head, ...rows]] of Object.entries(TABLES)) {
    const marker = `<!-- Made by \`npm run docs -- --policies\` from ${name}. -->`;
    const at = blocks.indexOf(marker);
    if (at < 0 || !blocks[at + 1]?.startsWith("|")) throw new Error(`docs/reference/policies.md has no table below ${marker}`);
    blocks[at + 1] = table(head, rows);
  }
  return blocks.join("\n\n");
}

export const writePolicyTables = (): void => writeFileSync(PAGE, withPolicyTables(readFileSync(PAGE, "utf8")));

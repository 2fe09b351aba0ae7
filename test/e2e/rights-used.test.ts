/** Reads the audit logs like rights.test.ts, but holds only after all other files have run. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { env } from "node:process";
import { expect, test } from "vitest";
import { PROJECT, SYSTEM } from "../../scripts/driver/k8s.ts";
import { fingerprintOf } from "../../scripts/resume/fingerprint.ts";
import { parseShard, SHARD_VARIABLE } from "../../scripts/testing/shard.ts";
import { allClusters } from "./lib/clusters.ts";
import { ACCOUNTS, type Asked, askedBy, grantedBy, unusedOf } from "./lib/rights.ts";

const shard = parseShard(env[SHARD_VARIABLE] ?? "") ?? { index: 1, count: 1 };
const FOLDER = join(PROJECT, "results", "used-rights");
const { product } = fingerprintOf(PROJECT);

const fileOf = (account: string, index: number): string => join(FOLDER, `${product}-${account}-${index}-of-${shard.count}.json`);
const read = (path: string): [string, number][] => (existsSync(path) ? JSON.parse(readFileSync(path, "utf8")) : []);

/** `--resume` and `--shard` spread the files over several runs, each with new clusters. So this adds up the runs of one product. */
function addUp(account: string, asked: Asked): { readonly asked: Asked; readonly missingParts: number[] } {
  const own = fileOf(account, shard.index);
  mkdirSync(FOLDER, { recursive: true });
  writeFileSync(own, JSON.stringify([...new Map([...read(own), ...asked.used])]));
  const parts = Array.from({ length: shard.count }, (_, at) => at + 1);
  return {
    asked: { ...asked, used: new Map(parts.flatMap((index) => read(fileOf(account, index)))) },
    missingParts: parts.filter((index) => !existsSync(fileOf(account, index))),
  };
}

test.for(ACCOUNTS)("the account $name uses every right of its roles", async ({ name, roles }, { skip }) => {
  const { asked, missingParts } = addUp(name, await askedBy(SYSTEM, allClusters(), { name }));
  skip(missingParts.length > 0, `the parts ${missingParts.join(", ")} have not run with this product`);
  // The audit log never shows the verb `bind`, because it is checked as part of creating a RoleBinding.
  const granted = grantedBy(...roles).filter(({ right }) => !right.startsWith("bind "));
  expect(unusedOf(granted, asked)).toEqual([]);
});

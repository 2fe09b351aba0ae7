/** An action keeps only a few short fields of INFO, whatever the server sends. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { replicationOf } from "../../../handlers/act/replication-info.ts";
import type { Link } from "../../../handlers/redis/link.ts";

test("of thousands of lines, only the known fields stay, and long values are cut", async () => {
  const lines = Array.from({ length: 19_000 }, (_, at) => `master_host${at}:1`);
  const info = [...lines, `master_replid:${"a".repeat(900)}`, "master_repl_offset:7"].join("\r\n");
  const fields = await replicationOf({ call: async () => info } as unknown as Link);
  expect(Object.fromEntries(fields ?? [])).toEqual({ master_replid: "a".repeat(64), master_repl_offset: "7" });
});

test("no other action parses INFO into a map of any size", () => {
  const folder = join(import.meta.dirname, "../../../handlers/act");
  const parsing = globSync("*.ts", { cwd: folder }).filter((file) =>
    readFileSync(join(folder, file), "utf8").includes("infoFields"),
  );
  expect(parsing).toEqual(["replication-info.ts"]);
});

/** Does what a piece of advice says, in a shell with `kubectl` and `redis-ha`. */
import { join } from "node:path";
import { expect } from "vitest";
import type { Advice } from "../../model/advice/advice.ts";
import { DIST, PROGRAM } from "../../scripts/bundle.ts";
import { ownCluster } from "../e2e/lib/clusters.ts";
import { blocksOf } from "../guides/blocks.ts";
import { runBlocks } from "../guides/run.ts";

/**
 * @param printed the output in which the user has found the advice
 * @param placeholders what the user puts in for words such as VERSION
 */
export async function follow(
  advice: Advice,
  printed: string,
  placeholders: Readonly<Record<string, string>> = {},
): Promise<void> {
  expect(printed).toContain(advice.text);
  expect(advice.commands).not.toEqual([]);
  const blocks = blocksOf(["```sh", 'cd "$GUIDE"', ...advice.commands, "```"].join("\n"));
  // The user's default namespace is not that of the group.
  await runBlocks(
    advice.name,
    blocks,
    { cluster: ownCluster(), namespace: "default", bundled: join(DIST, PROGRAM) },
    placeholders,
  );
}

/** Does what a piece of advice says. */
import { join } from "node:path";
import { expect } from "vitest";
import type { Advice } from "../../model/advice/advice.ts";
import { DIST, PROGRAM } from "../../scripts/bundle/bundle.ts";
import { ownCluster } from "../e2e/lib/clusters.ts";
import { blocksOf } from "../guides/blocks.ts";
import { runBlocks } from "../guides/run.ts";
import { type Output, untilPrinted } from "./printed.ts";

interface UserInput {
  /** what the user puts in for words such as VERSION */
  readonly words?: Readonly<Record<string, string>>;
  /** shell commands that prepare what the user has, such as a file */
  readonly before?: string;
  /** the answer to a question that the command asks only on a terminal */
  readonly answer?: string;
  /** for `redis-cli --askpass` */
  readonly password?: string;
  /** for a test that has started its own cluster */
  readonly cluster?: string;
}

/** Finds the piece in the output, and runs its commands in a shell with `kubectl` and `redis-ha`. */
export async function follow(
  advice: Advice,
  output: Output,
  { words, before = "", answer, password, cluster = ownCluster() }: UserInput = {},
): Promise<void> {
  await untilPrinted(output, advice.text);
  expect(advice.commands).not.toEqual([]);
  const commands = advice.commands.map((command) => {
    if (password !== undefined) return `echo ${password} | ${command}`;
    return answer === undefined ? command : `echo ${answer} | script --quiet --return --command '${command}' /dev/null`;
  });
  const blocks = blocksOf(["```sh", 'cd "$GUIDE"', before, ...commands, "```"].join("\n"));
  // The user's default namespace is not that of the group.
  await runBlocks(advice.name, blocks, { cluster, namespace: "default", bundled: join(DIST, PROGRAM) }, words);
}

/** Finds the piece in the output, and makes the change that it describes in words. */
export async function followByHand(advice: Advice, output: Output, change: () => Promise<unknown>): Promise<void> {
  await untilPrinted(output, advice.text);
  await change();
}

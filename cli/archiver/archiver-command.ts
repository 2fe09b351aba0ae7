/** The hidden command `redis-ha archiver`, which runs in a Redis pod. Its settings are the container's variables. */
import { Command, InvalidArgumentError, Option } from "commander";
import { collect } from "../collect.ts";
import { wholeNumber } from "../whole-number.ts";
import type { TASKS } from "./tasks.ts";

function milliseconds(text: string): number {
  if (!/^\d{1,15}$/.test(text)) throw new InvalidArgumentError("use ms since 1970.");
  return Number(text);
}

export function archiverCommand(): Command {
  const command = new Command("archiver");
  const task = (name: keyof typeof TASKS, description: string): Command =>
    command
      .command(name)
      .description(description)
      .action(async (flags: object) => (await import("./tasks.ts")).runTask(name, flags));
  const reader = (name: keyof typeof TASKS, description: string): Command =>
    task(name, description).option("--owner <uid>", "the UID of the group's master Service, which chooses among histories");
  const time = (): Option => new Option("--time <ms>", "in ms since 1970 (default: the end)").argParser(milliseconds);

  command
    .command("run")
    .description("record and play as the handlers order")
    .option("--once", "end after one replay", false)
    .action(async ({ once }: { once: boolean }) => (await import("./archiver-process.ts")).runProcess(once));
  reader("report", "print what the archive contains, as JSON")
    .option("--verify", "read and check every object", false)
    .option("--accept-loss", "give up the damaged and missing objects", false)
    .addOption(new Option("--source <annotation>", "which store").choices(["archive", "from"]).default("archive"));
  reader("writes", "print the writes to matching keys by command, and their bursts, as JSON")
    .option("--pattern <glob>", "as in SCAN; can be repeated", collect)
    .requiredOption("--since <ms>", "in ms since 1970", milliseconds)
    .addOption(time())
    .option("--only-totals", "look for no bursts", false);
  reader("plan", "print what a restore would play, as JSON").addOption(time());
  reader("export", "play the archive into this pod's empty Redis, and print its RDB file")
    .addOption(time())
    .option("--load-only", "print no file", false)
    .option("--keep-expired <glob>", "keep the matching keys that have expired; can be repeated", collect);
  task("receive", "store the RDB file on standard input for a restore")
    .requiredOption("--size <bytes>", "its size", wholeNumber)
    .requiredOption("--sha256 <hex>", "its checksum");
  return command;
}

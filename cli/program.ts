/** Builds the `redis-ha` command line from its subcommands. */

import { Command } from "commander";
import { archiverCommand } from "./archiver/archiver-command.ts";
import { commandFirst, globalOptions } from "./global-flags.ts";
import { adviceForUnknown, withKubectlHabits } from "./kubectl-habits.ts";
import { nodeAgentCommand } from "./node-agent/node-agent-command.ts";
import { serveCommand } from "./serve/serve-command.ts";
import { VERSION } from "./version.ts";

/** The name in the help, also when the program runs as the kubectl plugin `kubectl-redis_ha`. */
export const NAME = "redis-ha";

export function createProgram(commands: readonly Command[]): Command {
  const program = new Command(NAME)
    .description("Annotate a plain Deployment of Redis or Valkey, and it becomes a highly available group.")
    .version(VERSION, "-v, --version", "print the version")
    .addHelpText("after", globalHelp)
    .commandsGroup("Other:")
    .showHelpAfterError("(see redis-ha --help)");
  for (const command of [...commands, serveCommand()]) program.addCommand(withKubectlHabits(command));
  program.addCommand(archiverCommand(), { hidden: true });
  program.addCommand(nodeAgentCommand(), { hidden: true });
  return program;
}

function globalHelp(): string {
  const options = globalOptions();
  const width = Math.max(...options.map(({ flags }) => flags.length));
  const lines = options.map(({ flags, description }) => `  ${flags.padEnd(width)}  ${description}`);
  const more = ["", "redis-ha COMMAND --help shows the flags of a command, and examples."];
  return ["", "Global options, before or after the command:", ...lines, ...more].join("\n");
}

/** @param args the words after the program's name */
export async function runProgram(commands: readonly Command[], args: readonly string[]): Promise<void> {
  const program = createProgram(commands);
  const words = commandFirst(program, args);
  const [name = ""] = words;
  const advice = adviceForUnknown(name);
  if (advice !== undefined) program.error(`error: unknown command '${name}'\n${advice}`);
  await program.parseAsync(words, { from: "user" });
}

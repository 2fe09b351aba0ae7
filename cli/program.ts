/** Builds the `redis-ha` command line from its subcommands. */

import { Command } from "commander";
import { COMMANDS } from "./commands.ts";
import { commandFirst, globalOptions } from "./global-flags.ts";
import { adviceForUnknown, withKubectlHabits } from "./kubectl-habits.ts";
import { VERSION } from "./version.ts";

/** The name in the help, also when the program runs as the kubectl plugin `kubectl-redis_ha`. */
export const NAME = "redis-ha";

/** @param isNeeded which commands to load. The others only have their line in the help */
export async function createProgram(isNeeded: (name: string) => boolean = () => true): Promise<Command> {
  const program = new Command(NAME)
    .description("Annotate a plain Deployment of Redis or Valkey, and it becomes a highly available group.")
    .version(VERSION, "-v, --version", "print the version")
    .configureHelp({ subcommandTerm: (command) => command.name() })
    .addHelpText("after", globalHelp)
    .commandsGroup("Other:")
    .helpCommand(true)
    .showHelpAfterError("(see redis-ha --help)");
  for (const { name, heading, description, load } of COMMANDS) {
    const command = (isNeeded(name) ? await load() : new Command(name)).description(description);
    if (heading !== undefined && isNeeded(name)) withKubectlHabits(command);
    program.addCommand(command.helpGroup(`${heading}:`), { hidden: heading === undefined });
  }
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
export async function runProgram(args: readonly string[]): Promise<void> {
  // After a command, a word such as `report` is its argument. A completion script has the flags of all commands.
  const named = COMMANDS.some(({ name }) => name === args[0]) ? args.slice(0, 1) : args;
  const program = await createProgram((name) => named.includes(name) || named.includes("completion"));
  const words = commandFirst(program, args);
  const [name = ""] = words;
  const advice = adviceForUnknown(name);
  if (advice !== undefined) program.error(`error: unknown command '${name}'\n${advice}`);
  await program.parseAsync(words, { from: "user" });
}

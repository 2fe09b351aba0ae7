/** Builds the `redis-ha` command line from its subcommands. */
import { Command } from "commander";
import { serveCommand } from "./serve-command.ts";
import { VERSION } from "./version.ts";

/** The name in the help, also when the program runs as the kubectl plugin `kubectl-redis_ha`. */
export const NAME = "redis-ha";

export function createProgram(commands: readonly Command[]): Command {
  const program = new Command(NAME)
    .description("Annotate a plain Deployment of Redis or Valkey, and it becomes a highly available group.")
    .version(VERSION, "-v, --version", "print the version")
    .showHelpAfterError("(see redis-ha --help)");
  for (const command of commands) program.addCommand(command);
  program.addCommand(serveCommand());
  program
    .command("version")
    .description("print the version")
    .action(() => console.log(VERSION));
  return program;
}

#!/usr/bin/env node
/** Entry point of the server, of its TLS process and of the command line tool. Each loads only its own code. */

import { TLS_ARGUMENT } from "../handlers/tls/command.ts";

// No top-level await: the bundle is CommonJS (scripts/bundle.ts).
async function main(): Promise<void> {
  if (process.argv[2] === TLS_ARGUMENT) return (await import("../handlers/tls/child/main.ts")).serveTls();
  const { createProgram } = await import("./program.ts");
  const commands = process.argv[2] === "serve" ? [] : (await import("./user-commands.ts")).userCommands();
  await createProgram(commands).parseAsync();
}

main().catch((error: unknown) => {
  console.error(error);
  process.exitCode = 1;
});

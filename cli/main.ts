#!/usr/bin/env node
/** The entry point of the server, its TLS child process, and the CLI. Dynamic imports load only the needed code. */

import { TLS_ARGUMENT } from "../handlers/redis/tls/command.ts";
import { refusalOfNode } from "./node-version.ts";

// No top-level await: the bundle is CommonJS (scripts/bundle/bundle.ts).
async function main(): Promise<void> {
  const refusal = refusalOfNode(process.versions.node);
  if (refusal !== undefined) {
    const { runWithOwnNode } = await import("./own-node.ts");
    if (await runWithOwnNode(import.meta.filename)) return;
    console.error(refusal);
    // EXIT.failed. An old Node may be unable to load exit.ts and its imports.
    process.exitCode = 3;
    return;
  }
  if (process.argv[2] === TLS_ARGUMENT) return (await import("../handlers/redis/tls/child/main.ts")).serveTls();
  await (await import("./program.ts")).runProgram(process.argv.slice(2));
}

main().catch((error: unknown) => {
  console.error(error);
  process.exitCode = 1;
});

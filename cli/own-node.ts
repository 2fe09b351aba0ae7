/** Starts the program again with the Node that npm has installed beside it. This runs on old versions of Node too. */
import { spawn } from "node:child_process";
import { createRequire } from "node:module";

/** The package has a Node only for Linux, and only the bundle is installed with it. */
function findOwnNode(program: string): string | undefined {
  if (!program.endsWith(".cjs")) return undefined;
  try {
    return createRequire(program).resolve(`node-${process.platform}-${process.arch}/bin/node`);
  } catch {
    return undefined;
  }
}

/** Returns false if there is no such Node, or if it cannot start, as on a system with another C library. */
export async function runWithOwnNode(program: string): Promise<boolean> {
  const node = findOwnNode(program);
  if (node === undefined || node === process.execPath) return false;
  const child = spawn(node, [program, ...process.argv.slice(2)], { stdio: "inherit" });
  // A terminal sends Ctrl-C to both processes, and a second one would end the child before it has cleaned up.
  process.on("SIGINT", () => process.stdin.isTTY === true || child.kill("SIGINT"));
  for (const signal of ["SIGTERM", "SIGHUP"] as const) process.on(signal, () => child.kill(signal));
  return await new Promise((resolve) => {
    child.on("error", () => resolve(false));
    child.on("exit", (code, signal) => {
      if (signal === null) process.exitCode = code ?? 1;
      else process.removeAllListeners(signal).kill(process.pid, signal);
      resolve(true);
    });
  });
}

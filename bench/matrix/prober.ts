/**
 * Checks repeatedly whether a pod's Redis accepts writes. Runs in the pod's network namespace, so it also works during
 * a partition. Prints two lines for each writable period: `TIME 1` for the first successful write, and `TIME 0` for the
 * last successful write. TIME is in ms since 1970.
 */
import { argv, stdin, stdout } from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { Connection } from "../../scripts/writer/resp.ts";

const ANSWER_MS = 250;

const [, , host = "", port = "", password = "", everyMs = "25"] = argv;
let connection: Connection | undefined;
let writable = false;
let lastYes = 0;

// End together with the parent process.
stdin.on("end", () => process.exit()).resume();

for (;;) {
  let yes = false;
  try {
    connection ??= await Connection.open({ host, port: Number(port), password }, ANSWER_MS);
    await connection.command(["SET", `matrix:probe:${host}`, "1"]);
    yes = true;
  } catch {
    connection?.close();
    connection = undefined;
  }
  const now = Date.now();
  if (yes && !writable) stdout.write(`${now} 1\n`);
  if (!yes && writable) stdout.write(`${lastYes} 0\n`);
  if (yes) lastYes = now;
  writable = yes;
  await sleep(Number(everyMs));
}

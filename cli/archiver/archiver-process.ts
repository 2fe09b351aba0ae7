/** Runs `redis-ha archiver run`. Handles signals and uncaught errors. */
import { runArchiver } from "../../archive/sidecar/run.ts";
import { settingsFromEnv } from "../../model/settings/archive-settings.ts";
import { createLog, logFault } from "../../report/log.ts";

export async function runProcess(once: boolean): Promise<never> {
  const { log, flush } = createLog();
  const terminating = new AbortController();
  process.on("SIGTERM", () => terminating.abort());
  // A container that ends makes its pod unready, and the archive must not harm the group. The error's other fields
  // stay out of the log, because those of a store's answer can have credentials.
  process.on("uncaughtException", (error) => logFault(log, "an error was not caught")(error.stack));
  await runArchiver(settingsFromEnv(process.env), { once, terminating: terminating.signal, log });
  flush();
  process.exit(0);
}

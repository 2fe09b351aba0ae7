/** Runs `redis-ha serve`. Handles signals and uncaught errors, and sets the exit code. */

import { setFlagsFromString } from "node:v8";
import { isClientFault } from "../../handlers/redis/client-fault.ts";
import { createLog } from "../../report/log.ts";
import { createMetrics } from "../../report/metrics.ts";
import { type Running, serve } from "./serve.ts";
import type { ServeFlags } from "./serve-flags.ts";

/** The time limit of a shutdown. It is longer than any orderly shutdown, and shorter than the pod's grace period. */
const STOP_MS = 20_000;

/**
 * Saves 14 MiB at no measurable cost (docs/design/security.md). By default, V8's Maglev compiler frees memory on a
 * background thread, and malloc never returns that memory to the system. This flag moves the work to the main thread.
 * A V8 version without this flag only prints an error.
 */
const LESS_MEMORY_FLAG = "--no-maglev-destroy-on-background";

/** Runs redis-ha until a signal or a bug ends the process. An uncaught error of the Redis client does not end it. */
export async function runServer(flags: ServeFlags): Promise<void> {
  setFlagsFromString(LESS_MEMORY_FLAG);
  const { log, flush } = createLog({ level: flags.logLevel });
  const metrics = createMetrics({ processMetrics: true });
  let running: Running | undefined;

  const exit = (code: number): never => {
    flush();
    process.exit(code);
  };

  // The state after a bug is unknown, so exit. That is safe: another pod of redis-ha takes over, Kubernetes restarts
  // this container, and every action can be repeated.
  const crash =
    (kind: string) =>
    (error: unknown): void => {
      metrics.unhandledErrors.inc();
      log.fatal({ err: error, kind }, "a bug of redis-ha: ending the process");
      exit(1);
    };
  process.on("uncaughtException", (error) => {
    if (!isClientFault(error)) crash("uncaughtException")(error);
    metrics.unhandledErrors.inc();
    log.error(
      { err: error },
      "the Redis client failed on one connection; the other connections continue: this is a bug of redis-ha",
    );
  });
  process.on("unhandledRejection", crash("unhandledRejection"));

  let signals = 0;
  const stop = (signal: NodeJS.Signals): void => {
    signals += 1;
    // A second ^C ends the process at once.
    if (signals > 1 && signal === "SIGINT") exit(130);
    if (signals > 1) return;
    log.info({ signal }, "stopping");
    setTimeout(() => {
      log.error("the shutdown takes too long; ending the process");
      exit(1);
    }, STOP_MS).unref();
    (running?.stop() ?? Promise.resolve()).then(() => exit(0), crash("stop"));
  };
  process.on("SIGTERM", stop);
  process.on("SIGINT", stop);

  try {
    running = await serve(flags, { log, metrics });
  } catch (error) {
    log.fatal({ err: error }, "could not start");
    exit(1);
  }
}

/** Defines the command that starts the TLS process. The handlers run their own program again, with one argument. */
import { join } from "node:path";

export const TLS_ARGUMENT = "tls-process";

/**
 * Node flags for the TLS process. They go into the environment, because a single executable takes no Node flags.
 * `--expose-gc` is for certs/checks/garbage.ts.
 */
// The heap limit is high, so that the watchdog kills the process before Node crashes. After a crash, the handlers
// suspend the namespace that was being served, even if another one filled the heap. After a kill for total memory use,
// they suspend no namespace.
export const NODE_OPTIONS = "--expose-gc --max-semi-space-size=1 --max-old-space-size=4096";

/** Returns the arguments that start the TLS process, whether from a single executable, a bundle or the sources. */
export function tlsArguments(): string[] {
  if (process.getBuiltinModule("node:sea").isSea()) return [TLS_ARGUMENT];
  const file = import.meta.filename;
  return [file.endsWith(".ts") ? join(file, "../../../../cli/main.ts") : file, TLS_ARGUMENT];
}

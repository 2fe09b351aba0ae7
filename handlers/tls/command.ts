/** How the handlers start their TLS process: they run their own program again, with one argument. */
import { join } from "node:path";

export const TLS_ARGUMENT = "tls-process";

/**
 * certs/garbage.ts needs `gc`. The heap limit is high, so that watchdog.ts kills the process before the heap is full.
 * Otherwise Node would abort, and the handlers would blame whichever namespace was being served at that moment. The
 * options are in NODE_OPTIONS, because a single executable does not accept them as arguments.
 */
export const NODE_OPTIONS = "--expose-gc --max-semi-space-size=1 --max-old-space-size=4096";

/** The arguments for `process.execPath`: in a single executable, in the bundle, or in the sources. */
export function tlsArguments(): string[] {
  if (process.getBuiltinModule("node:sea").isSea()) return [TLS_ARGUMENT];
  const file = import.meta.filename;
  return [file.endsWith(".ts") ? join(file, "../../../cli/main.ts") : file, TLS_ARGUMENT];
}

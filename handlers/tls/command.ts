/** How the handlers start their TLS process: they run their own program again, with one argument. */
import { join } from "node:path";

export const TLS_ARGUMENT = "tls-process";

/**
 * In NODE_OPTIONS, because a single executable takes no Node flags. `--expose-gc` is for certs/garbage.ts. The heap
 * limit is far above the memory limit of watchdog.ts, so Node never aborts first. All namespaces share this process,
 * and an abort would be blamed on the namespace whose TLS work was running, even if another one filled the heap.
 */
export const NODE_OPTIONS = "--expose-gc --max-semi-space-size=1 --max-old-space-size=4096";

/** The arguments for `process.execPath`: in a single executable, in the bundle, or in the sources. */
export function tlsArguments(): string[] {
  if (process.getBuiltinModule("node:sea").isSea()) return [TLS_ARGUMENT];
  const file = import.meta.filename;
  return [file.endsWith(".ts") ? join(file, "../../../cli/main.ts") : file, TLS_ARGUMENT];
}

/**
 * Reads the CPU time and the memory of the child process that handles TLS. The values come from /proc, so they are
 * available even while that process is blocked.
 */
import { readFileSync } from "node:fs";
import { MIB } from "../../../model/text/amounts.ts";

export interface TlsUsage {
  /** the CPU time of the main thread */
  readonly cpuMs: number;
  /** resident memory, in bytes */
  readonly rss: number;
  /** whether the private memory (RssAnon) of the TLS process exceeds the limit that `usageReader` calculates */
  readonly isOverLimit: boolean;
}

/** The memory limit of the TLS process is clamped to this range. Pages shared with the handlers do not count. */
const LIMIT_BYTES = { least: 48 * MIB, most: 2048 * MIB } as const;
/** The unit of the CPU times in /proc, in ms (USER_HZ). */
const TICK_MS = 10;

/** Returns a function that reads the usage of the process `pid`. Without /proc, the function returns zeros. */
export function usageReader(pid: number | undefined): () => TlsUsage {
  const container = process.constrainedMemory() || Number.POSITIVE_INFINITY;
  return () => {
    try {
      const [user, system] = readFileSync(`/proc/${pid}/task/${pid}/stat`, "utf8").split(") ")[1]?.split(" ").slice(11) ?? [];
      const status = readFileSync(`/proc/${pid}/status`, "utf8");
      const bytes = (pattern: RegExp): number => 1024 * Number(pattern.exec(status)?.[1] ?? 0);
      // The TLS process may use the container's memory minus the handlers' RSS. This leaves a safety margin, because
      // that RSS includes about 50 MiB of shared pages that the kernel can reclaim.
      const limit = Math.min(LIMIT_BYTES.most, Math.max(LIMIT_BYTES.least, container - process.memoryUsage.rss()));
      const cpuMs = (Number(user) + Number(system)) * TICK_MS;
      return { cpuMs, rss: bytes(/^VmRSS:\s+(\d+)/m), isOverLimit: bytes(/^RssAnon:\s+(\d+)/m) > limit };
    } catch {
      return { cpuMs: 0, rss: 0, isOverLimit: false };
    }
  };
}

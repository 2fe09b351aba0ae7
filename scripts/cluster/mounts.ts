/**
 * Finds and removes the mounts below a folder, for example the /proc that an interrupted mmdebstrap has left. A folder
 * that contains mounts cannot be removed.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "./process.ts";

/** The mount points below a folder, the innermost first. */
export function mountsBelow(dir: string, table: string = readFileSync("/proc/self/mountinfo", "utf8")): string[] {
  const points = table.split("\n").map((line) => line.split(" ")[4] ?? "");
  return points.filter((point) => point.startsWith(join(dir, "/"))).reverse();
}

export async function unmountBelow(dir: string): Promise<void> {
  for (const mount of mountsBelow(dir)) await run("umount", ["--lazy", mount], { timeoutMs: 20_000 });
}

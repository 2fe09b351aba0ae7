/** An earlier version of redis-ha, for the option `--before` of the benchmarks. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ROOT } from "../scripts/bundle/bundle.ts";

/** Returns a temporary folder with the sources of a commit. Its scripts/node installs that commit's own packages. */
export function checkOut(commit: string): string {
  const folder = mkdtempSync(join(tmpdir(), "redis-ha-earlier-"));
  process.once("exit", () => rmSync(folder, { recursive: true }));
  execFileSync("git", ["archive", "--output", join(folder, "sources.tar"), commit], { cwd: ROOT });
  execFileSync("tar", ["-xf", "sources.tar"], { cwd: folder });
  return folder;
}

/** Like `checkOut`, and builds its `dist`. */
export function buildCommit(commit: string): string {
  const folder = checkOut(commit);
  execFileSync("npm", ["run", "bundle"], { cwd: folder, encoding: "utf8" });
  return folder;
}

/** An earlier version of redis-ha, for the option `--before` of the benchmarks. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ROOT } from "../scripts/bundle/bundle.ts";

/** Returns a temporary folder with the sources of a commit, and with this checkout's node_modules. */
export function checkOut(commit: string): string {
  const folder = mkdtempSync(join(tmpdir(), "redis-ha-earlier-"));
  process.once("exit", () => rmSync(folder, { recursive: true }));
  execFileSync("git", ["archive", "--output", join(folder, "sources.tar"), commit], { cwd: ROOT });
  execFileSync("tar", ["-xf", "sources.tar"], { cwd: folder });
  symlinkSync(join(ROOT, "node_modules"), join(folder, "node_modules"));
  return folder;
}

/** Like `checkOut`, and builds its `dist`. */
export function buildCommit(commit: string): string {
  const folder = checkOut(commit);
  // The bundler has no fixed path across commits. `npm run` would install that commit's packages first.
  const { scripts } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8")) as { scripts: { bundle: string } };
  execFileSync(process.execPath, scripts.bundle.split(" ").slice(1), { cwd: folder });
  return folder;
}

/** Identifies the Git commit on which a measurement ran. */
import { spawnSync } from "node:child_process";
import { PROJECT } from "../../../scripts/cluster/paths.ts";

const UNKNOWN = "unknown";
/** The files whose changes make a commit "dirty". *.md and *.json are left out, because measurements write to them. */
const MEASURED = [".", ":!*.md", ":!*.json"];

/** The short hash of the current commit, with `-dirty` if files differ from it; "unknown" outside a repository. */
export function commit(): string {
  const head = git(["rev-parse", "--short", "HEAD"]);
  if (head === undefined) return UNKNOWN;
  const changed = git(["status", "--porcelain", "--untracked-files=no", "--", ...MEASURED]);
  return changed === "" ? head : `${head}-dirty`;
}

/**
 * Returns a copy of `about` with the hash `now` added to its `commit` field: "abc" becomes "abc and def". A hash that
 * is already there is not added again.
 */
export function withCommit<T>(about: Readonly<Record<string, T>>, now: string = commit()): Record<string, T | string> {
  const before = about.commit === undefined ? [] : String(about.commit).split(" and ");
  return { ...about, commit: (before.includes(now) ? before : [...before, now]).join(" and ") };
}

function git(args: readonly string[]): string | undefined {
  const { status, stdout } = spawnSync("git", args, { cwd: PROJECT, encoding: "utf8" });
  return status === 0 ? stdout.trim() : undefined;
}

/** Runs ShellCheck on the shell files that are newer than this check. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { installPackage } from "../cluster/build/debian.ts";
import { run, runAttached } from "../cluster/process.ts";
import { ROOT } from "./stage-runners.ts";

/** The files of this commit are not checked. */
const BEFORE_THE_CHECK = "860816ff";

const isShell = (file: string): boolean => file.endsWith(".sh") || /^#!.*\b(ba)?sh\b/.test(readFileSync(file, "utf8"));

const { stdout } = await run("git", ["diff", "--name-only", "--diff-filter=A", "-z", BEFORE_THE_CHECK], { cwd: ROOT });
const files = stdout
  .split("\0")
  .filter((name) => name !== "")
  .map((name) => join(ROOT, name))
  .filter(isShell);
await installPackage("shellcheck", "/usr/bin/shellcheck");
if (files.length > 0) process.exitCode = await runAttached("shellcheck", files);

import { spawn } from "node:child_process";
import { mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { say } from "./progress.ts";

/**
 * Holds a lock on a file while `work` runs. A child process, flock(1), keeps the lock until its standard input closes.
 * That input also closes if the parent process is killed, so no stale lock remains.
 */
export async function withLock<T>(
  file: string,
  what: string,
  work: () => Promise<T>,
  mode: "exclusive" | "shared" = "exclusive",
): Promise<T> {
  mkdirSync(dirname(file), { recursive: true });
  const holder = spawn("flock", [`--${mode}`, file, "sh", "-c", "echo locked; cat"], { stdio: ["pipe", "pipe", "inherit"] });
  const ended = new Promise<void>((resolve) => holder.once("close", () => resolve()));
  const notice = setTimeout(() => say(`waiting for another process to finish: ${what}`), 1000);
  try {
    await new Promise<void>((resolve, reject) => {
      holder.once("error", reject);
      holder.once("exit", (code) => reject(new Error(`flock on ${file} ended with ${code}`)));
      holder.stdout.once("data", () => resolve());
    });
    clearTimeout(notice);
    return await work();
  } finally {
    clearTimeout(notice);
    holder.stdin.end();
    await ended;
  }
}

/** Counts the processes and threads that a container starts, however short they live: each uses up a process ID. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import type { Running } from "./running.ts";

/** Runs a container with its own process IDs. */
export const OWN_PROCESS_IDS: readonly string[] = ["/usr/bin/unshare", "--pid", "--fork", "--mount-proc"];

async function takeProcessId({ pid }: Running): Promise<number> {
  const { stdout } = await promisify(execFile)("nsenter", [`--pid=/proc/${pid}/ns/pid_for_children`, "sh", "-c", "echo $$"]);
  return Number(stdout);
}

/** Returns a function that gives the count of each container since its last call. They must run with OWN_PROCESS_IDS. */
export function processCounter(containers: readonly Running[]): () => Promise<number[]> {
  let lastIds: readonly number[] = [];
  return async () => {
    const ids = await Promise.all(containers.map(takeProcessId));
    const counts = ids.map((id, at) => id - (lastIds[at] ?? 0) - 1);
    lastIds = ids;
    return counts;
  };
}

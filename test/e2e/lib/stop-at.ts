/**
 * Sets a debugger breakpoint that pauses the handlers' process in one pod at a step of a failover or a hand-over. The
 * test can then kill or resume the process. Works only in clusters that scripts/cluster has created.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { containerPid } from "../../../scripts/cluster/cluster.ts";
import { type K8s, SYSTEM } from "../../../scripts/driver/k8s.ts";

export interface Moment {
  readonly kind: "failover" | "handover";
  readonly step: string;
}

export interface Breakpoint {
  /** Resolves when the step is reached. From then on the process is stopped; its connections stay open. */
  reached(withinMs: number): Promise<void>;
  /** Kills the stopped process with SIGKILL. */
  kill(): void;
  /** Lets the process continue. */
  resume(): void;
  /** Detaches from the process. If it is still alive, it continues. */
  close(): void;
}

const ARM_MS = 20_000;

/** Resolves when the breakpoint is set. */
export async function stopAt(k8s: K8s, pod: string, moment: Moment): Promise<Breakpoint> {
  if (!("cluster" in k8s.where)) throw new Error("processes can be stopped only in a cluster of scripts/cluster");
  const pid = await containerPid(SYSTEM, pod, "redis-ha", { name: k8s.where.cluster });
  // SIGUSR1 opens Node's inspector.
  process.kill(pid, "SIGUSR1");
  const script = join(import.meta.dirname, "inspect", "attach.ts");
  const node = [process.execPath, "--disable-warning=ExperimentalWarning", script, moment.kind, moment.step];
  const child = spawn("nsenter", [`--net=/proc/${pid}/ns/net`, ...node], { stdio: ["pipe", "pipe", "inherit"] });
  const waitForLine = listen(child);
  await waitForLine("armed", ARM_MS);
  return {
    reached: async (withinMs) => await waitForLine("reached", withinMs),
    kill: () => void process.kill(pid, "SIGKILL"),
    resume: () => void child.stdin.write("resume\n"),
    close: () => void child.kill(),
  };
}

/** Returns a function that waits until the child prints a given line. The wait fails on timeout or child exit. */
function listen(child: ChildProcess): (word: string, withinMs: number) => Promise<void> {
  const lines = new Set<string>();
  let changed = Promise.withResolvers<void>();
  const note = (word: string): void => {
    lines.add(word);
    changed.resolve();
    changed = Promise.withResolvers<void>();
  };
  if (child.stdout === null) throw new Error("no output to listen to");
  createInterface({ input: child.stdout }).on("line", note);
  child.on("exit", () => note("exit"));
  return async (word, withinMs) => {
    const timeUp = Promise.withResolvers<void>();
    const timer = setTimeout(timeUp.resolve, withinMs);
    const deadline = performance.now() + withinMs;
    try {
      while (!lines.has(word)) {
        if (lines.has("exit")) throw new Error(`the inspector's connection ended before "${word}"`);
        if (performance.now() >= deadline) throw new Error(`the inspector did not print "${word}" within ${withinMs} ms`);
        await Promise.race([changed.promise, timeUp.promise]);
      }
    } finally {
      clearTimeout(timer);
    }
  };
}

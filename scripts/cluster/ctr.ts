import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Binaries } from "./build/all.ts";
import { type RunResult, run } from "./process.ts";

const TIMEOUT_MS = 180_000;

/** Runs ctr, containerd's client, in the containerd namespace of Kubernetes (k8s.io). */
export async function ctr(binaries: Pick<Binaries, "containerd">, socket: string, args: readonly string[]): Promise<RunResult> {
  const program = join(binaries.containerd, "ctr");
  return await run(program, ["--address", socket, "--namespace", "k8s.io", ...args], { timeoutMs: TIMEOUT_MS });
}

/**
 * A probe for `waitFor`: returns true if containerd answers. Returns undefined if there is no socket yet, and throws
 * if containerd does not answer. `waitFor` tries again in these two cases.
 */
export async function containerdAnswers(binaries: Pick<Binaries, "containerd">, socket: string): Promise<true | undefined> {
  if (!existsSync(socket)) return undefined;
  await ctr(binaries, socket, ["version"]);
  return true;
}

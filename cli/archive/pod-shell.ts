/** Finds the shell in which a command can run beside a pod's server. */
import { KubeError } from "../../kube/error.ts";
import { INJECTED } from "../../model/names.ts";
import type { Target } from "../target.ts";
import { type Ended, type Place, runIn, type Streams } from "./in-pod.ts";

/** The API server answers with this status if the container runtime cannot start a command. */
const CANNOT_START = 500;

export const hasBusybox = (target: Target, place: Place, signal?: AbortSignal): Promise<boolean> =>
  runIn(target, place, [INJECTED.busybox, "true"], signal && { signal }).then(
    ({ code }) => code === 0,
    (error: unknown) => {
      if (error instanceof KubeError && error.status === CANNOT_START) return false;
      throw error;
    },
  );

/**
 * Calls `run` with the words that start the boot image's shell. A pod of an earlier release has only the shell of its own image.
 * @throws Problem if the user may not run commands in the pod
 */
export async function withShell<T extends { readonly code: number }>(
  target: Target,
  place: Place,
  { stdin, signal }: Streams,
  run: (shell: readonly string[]) => Promise<T>,
): Promise<T> {
  const shell = [INJECTED.busybox, "sh"];
  // Asking first takes as long as most commands. But an input can be sent only once.
  const tried = stdin === undefined ? run(shell) : undefined;
  const ended = await tried?.catch(() => undefined);
  if (ended?.code === 0) return ended;
  return await ((await hasBusybox(target, place, signal)) ? (tried ?? run(shell)) : run(["sh"]));
}

/** Runs the pod's shell with these arguments. */
export const runInShell = (target: Target, place: Place, args: readonly string[], streams: Streams = {}): Promise<Ended> =>
  withShell(target, place, streams, (shell) => runIn(target, place, [...shell, ...args], streams));

/** Reads the state of the guards from the logs of the pods. */
import { type Group, WHOLE_MS } from "./group.ts";
import { waitUntil } from "./wait.ts";

/** Keeps a server busy for 9 s, and replies 1. */
export const LONG_SCRIPT = [
  "EVAL",
  "local function now() local t = redis.call('time') return t[1] + t[2] / 1e6 end local from = now() repeat until now() - from >= 9 return 1",
  "0",
] as const;

/** The log lines of the guard in this pod. */
export async function guardLines({ k8s, namespace }: Group, pod: string): Promise<string[]> {
  const { stdout } = await k8s.kubectl(["-n", namespace, "logs", pod, "-c", "redis"]);
  return stdout.split("\n").filter((line) => line.startsWith("redis-ha: the guard"));
}

/**
 * Waits until the master's guard is armed and connected to all other pods. "armed" alone is not enough: with more than
 * three pods, a new guard can be armed before it knows every pod.
 */
export async function untilArmed(group: Group): Promise<void> {
  await waitUntil("an armed guard", WHOLE_MS, async () => {
    const state = (await guardLines(group, (await group.master()).name)).findLast((line) => line.includes("armed"));
    const peers = (await group.pods()).length - 1;
    if (state?.includes(`is armed, and is connected to ${peers} of ${peers} peers`) !== true)
      throw new Error(state ?? "the guard has logged nothing");
  });
}

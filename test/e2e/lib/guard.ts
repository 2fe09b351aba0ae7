/** Reads the state of the guards from the logs of the pods, and cuts a master off. */
import { expect } from "vitest";
import { type Group, WHOLE_MS } from "../../../scripts/driver/group.ts";
import { waitUntil } from "../../../scripts/driver/wait.ts";
import { filter, unfilter } from "./firewall.ts";

/** Keeps a server busy for this long, and replies 1. */
export const busyScript = (seconds: number): readonly string[] => [
  "EVAL",
  `local function now() local t = redis.call('time') return t[1] + t[2] / 1e6 end local from = now() repeat until now() - from >= ${seconds} return 1`,
  "0",
];

export const LONG_SCRIPT = busyScript(9);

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

/** Drops packets from and to the master while `during` runs. `match` is an nftables condition; "" drops all packets. */
export async function withoutPackets(group: Group, match: string, during: () => Promise<unknown>): Promise<void> {
  const { ip, pod } = await group.master();
  const node = pod.spec?.nodeName ?? "";
  await filter(group.k8s, node, [`ip saddr ${ip} ${match} drop`, `ip daddr ${ip} ${match} drop`]);
  try {
    await during();
  } finally {
    await unfilter(group.k8s, node);
  }
}

export async function untilReplaced(group: Group, name: string): Promise<void> {
  await waitUntil("another master", WHOLE_MS, async () => expect((await group.master()).name).not.toBe(name));
}

export async function untilPaused(group: Group, name: string): Promise<void> {
  await waitUntil("the pause", 10_000, async () =>
    expect((await guardLines(group, name)).join("\n")).toMatch(/pauses writes.*: OK/),
  );
}

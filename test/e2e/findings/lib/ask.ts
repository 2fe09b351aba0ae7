/** Helpers that query the Redis server or the sentinel of one pod. */
import { PATH } from "../../../../kube/paths.ts";
import type { Pod } from "../../../../kube/types.ts";
import { INJECTED, masterName, SENTINEL_PORT } from "../../../../model/names.ts";
import type { Group } from "../../../../scripts/driver/group.ts";
import { waitUntil } from "../../../../scripts/driver/wait.ts";

export const SENTINEL = INJECTED.sentinelContainer;
export const SENTINEL_FILE = `${INJECTED.mountPath}/sentinel/sentinel.conf`;

export async function podNamed({ k8s, namespace }: Group, pod: string): Promise<Pod> {
  return await k8s.kube.get<Pod>(PATH.pods(namespace, pod));
}

export async function ipOf(group: Group, pod: string): Promise<string> {
  const ip = (await podNamed(group, pod)).status?.podIP;
  if (ip === undefined) throw new Error(`${pod} has no address`);
  return ip;
}

export async function redis(group: Group, pod: string, ...words: readonly string[]): Promise<unknown> {
  return await group.client.command(await group.at(await ipOf(group, pod)), ...words);
}

export async function parameter(group: Group, pod: string, name: string): Promise<string> {
  const reply = await redis(group, pod, "CONFIG", "GET", name);
  return Array.isArray(reply) ? String(reply[1]) : "";
}

/** One field of INFO. Waits until the server answers and has loaded its data. */
export async function info(group: Group, pod: string, field: string): Promise<string> {
  return await waitUntil(`an answer of ${pod}`, 45_000, async () => {
    const text = String(await redis(group, pod, "INFO"));
    if (/^loading:1/m.test(text)) throw new Error("it is loading");
    return new RegExp(`^${field}:(.*)$`, "m").exec(text)?.[1] ?? "";
  });
}

/** Returns the number of keys. Reads INFO, because a replica without a master refuses DBSIZE. */
export async function keysOf(group: Group, pod: string): Promise<number> {
  return Number(/keys=(\d+)/.exec(await info(group, pod, "db0"))?.[1] ?? 0);
}

async function sentinel(group: Group, pod: string, ...words: readonly string[]): Promise<string[]> {
  const reply = await group.client.command(await group.at(await ipOf(group, pod), SENTINEL_PORT), "SENTINEL", ...words);
  return Array.isArray(reply) ? reply.map(String) : [];
}

/** One field of SENTINEL MASTER. */
export async function monitored(group: Group, pod: string, field: string): Promise<string> {
  const list = await sentinel(group, pod, "MASTER", masterName(group.namespace, group.cluster));
  return list.find((_, at) => at % 2 === 1 && list[at - 1] === field) ?? "";
}

/** Returns the epoch of the sentinel's last vote. Sends a vote request for epoch 0, which is too old to get a vote. */
export async function votedEpoch(group: Group, pod: string): Promise<number> {
  const [ip, port] = [await monitored(group, pod, "ip"), await monitored(group, pod, "port")];
  return Number((await sentinel(group, pod, "IS-MASTER-DOWN-BY-ADDR", ip, port, "0", "0".repeat(40)))[2]);
}

/** The log of the sentinel since the last start of its container. */
export async function sentinelLog({ k8s, namespace }: Group, pod: string): Promise<string> {
  return (await k8s.kubectl(["-n", namespace, "logs", pod, "-c", SENTINEL])).stdout;
}

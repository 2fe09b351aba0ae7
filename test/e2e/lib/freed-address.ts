/** Lets a test decide who gets the address of a deleted pod, and whether the sentinels can forget that address. */
import { expect } from "vitest";
import type { Pod } from "../../../kube/types.ts";
import { masterName, SENTINEL_PORT } from "../../../model/names.ts";
import { addressInUse, giveNext } from "../../../scripts/cluster/cluster.ts";
import { ClientFailed } from "../../../scripts/driver/client-pod.ts";
import type { Group } from "../../../scripts/driver/group.ts";
import type { K8s } from "../../../scripts/driver/k8s.ts";
import { waitUntil } from "../../../scripts/driver/wait.ts";

/** Deletes a pod of the group, and gives its address to the next pod that starts on its node. */
export async function passOnAddress(k8s: K8s, group: Group, pod: Pod): Promise<{ address: string; node: string }> {
  if (!("cluster" in k8s.where)) throw new Error("addresses can be chosen only in a cluster of the cluster tool");
  const [address, node] = [pod.status?.podIP ?? "", pod.spec?.nodeName ?? ""];
  const place = { name: k8s.where.cluster, node };
  const { length } = await group.pods();
  await k8s.kubectl(["-n", group.namespace, "delete", "pod", pod.metadata?.name ?? "", "--wait=false"]);
  await waitUntil(`${address} to be free`, 45_000, async () => expect(addressInUse(address, place)).toBe(false));
  await waitUntil("the group's pods to have their addresses", 30_000, async () => {
    const addresses = (await group.pods()).flatMap(({ status }) => status?.podIP ?? []);
    expect(addresses, "else the deleted pod's successor would take this one").toHaveLength(length);
  });
  giveNext(address, place);
  return { address, node };
}

/** A stand-in for a sentinel that redis-ha cannot reach, while it reaches the servers: it refuses SENTINEL RESET. */
export async function allowResets(group: Group, { status }: Pod, isAllowed: boolean): Promise<void> {
  const sentinel = await group.at(status?.podIP ?? "", SENTINEL_PORT);
  expect(await group.client.command(sentinel, "ACL", "SETUSER", "default", `${isAllowed ? "+" : "-"}sentinel|reset`)).toBe("OK");
}

/** Returns the names of the pods whose sentinel has this address in SENTINEL REPLICAS. */
export async function podsThatList(group: Group, address: string): Promise<string[]> {
  const command = ["SENTINEL", "REPLICAS", masterName(group.namespace, group.cluster)];
  const asked = (await group.pods()).map(async ({ metadata, status }) => {
    try {
      const [answer] = await group.client.commands(await group.at(status?.podIP ?? "", SENTINEL_PORT), [command]);
      const replicas: unknown[] = answer !== undefined && "reply" in answer && Array.isArray(answer.reply) ? answer.reply : [];
      const knows = replicas.some((replica) => Array.isArray(replica) && replica.includes(address));
      return knows ? [metadata?.name ?? ""] : [];
    } catch (error) {
      if (error instanceof ClientFailed) return [];
      throw error;
    }
  });
  return (await Promise.all(asked)).flat();
}

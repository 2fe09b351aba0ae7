/** Faults of single containers and pods. */
import { expect } from "vitest";
import { handlerPods } from "../../../../cli/handlers.ts";
import { containerPid } from "../../../../scripts/cluster/cluster.ts";
import { run } from "../../../../scripts/cluster/process.ts";
import type { Group } from "../../../../scripts/driver/group.ts";
import { type K8s, SYSTEM } from "../../../../scripts/driver/k8s.ts";
import { waitUntil } from "../../../../scripts/driver/wait.ts";
import { ownCluster } from "../../lib/clusters.ts";
import { parameter, podNamed, redis, SENTINEL } from "./ask.ts";
import { HOLD } from "./store.ts";

/** Time limit in ms for a container to restart. The kubelet delays the second restart of a container by 10 s. */
const RESTART_MS = 45_000;

/** Runs a shell command in a container, and returns its output. */
export async function shell({ k8s, namespace }: Group, pod: string, container: string, script: string): Promise<string> {
  return (await k8s.kubectl(["-n", namespace, "exec", pod, "-c", container, "--", "sh", "-c", script])).stdout;
}

async function pidOf({ namespace }: Group, pod: string, container: string): Promise<number> {
  return await containerPid(namespace, pod, container, { name: ownCluster() });
}

/** Sends the signal to these containers of all these pods at the same moment. */
export async function signalAll(
  group: Group,
  pods: readonly string[],
  containers: readonly string[],
  signal: NodeJS.Signals,
): Promise<void> {
  const pids = await Promise.all(pods.flatMap((pod) => containers.map((container) => pidOf(group, pod, container))));
  for (const pid of pids) process.kill(pid, signal);
}

/** Kills the containers at the same moment, and waits until the kubelet has started each of them again. */
export async function restart(group: Group, pods: readonly string[], containers: readonly string[]): Promise<void> {
  const statuses = async () =>
    (await Promise.all(pods.map((pod) => podNamed(group, pod))))
      .flatMap(({ status }) => [...(status?.containerStatuses ?? []), ...(status?.initContainerStatuses ?? [])])
      .filter(({ name }) => containers.includes(name));
  const before = (await statuses()).map(({ containerID }) => containerID);
  await signalAll(group, pods, containers, "SIGKILL");
  await waitUntil(`new containers in ${pods.join(", ")}`, RESTART_MS, async () => {
    const old = (await statuses()).filter(({ containerID, state }) => before.includes(containerID) || !state?.running);
    expect(old.map(({ name }) => name)).toEqual([]);
  });
}

/** Keeps Redis in these pods from starting again until `letStart` is called. A running server is not affected. */
export async function hold(group: Group, pods: readonly string[]): Promise<void> {
  await Promise.all(pods.map((pod) => shell(group, pod, "redis", `touch ${HOLD}`)));
}

/** Kills the servers at the same moment. They stay down until `letStart`. */
export async function crash(group: Group, pods: readonly string[], containers: readonly string[] = ["redis"]): Promise<void> {
  await hold(group, pods);
  await restart(group, pods, containers);
}

export async function letStart(group: Group, pods: readonly string[]): Promise<void> {
  for (const pod of pods)
    await waitUntil(`the container of ${pod}`, RESTART_MS, async () => await shell(group, pod, "redis", `rm -f ${HOLD}`));
}

/**
 * Drops the pod's incoming TCP packets that match one of the nftables expressions, such as `ip saddr 10.0.0.1`.
 * Each call replaces the earlier rules, so an empty `matches` removes them. The rules are in the pod's network
 * namespace, so they also apply to traffic within one node, and they end with the pod.
 */
export async function drop(group: Group, pod: string, matches: readonly string[]): Promise<void> {
  const rules = matches.map((match) => `ip protocol tcp ${match} drop`);
  const chain = ["chain input {", "type filter hook input priority 0;", ...rules, "}"];
  const input = ["add table ip fault", "delete table ip fault", "table ip fault {", ...chain, "}", ""].join("\n");
  await run("nsenter", [`--net=/proc/${await pidOf(group, pod, SENTINEL)}/ns/net`, "nft", "-f", "-"], { input });
}

/**
 * Returns a match for `drop` that covers all senders except these pods and their kubelets. Blocking a kubelet would
 * fail its probes and restart the container.
 */
export async function allExcept(group: Group, pods: readonly string[]): Promise<string> {
  const ips = (await Promise.all(pods.map((pod) => podNamed(group, pod)))).flatMap(({ status }) => status?.podIP ?? []);
  const kubeletIps = ips.map((ip) => ip.replace(/\d+$/, "1"));
  return `ip saddr != { ${[...new Set(["127.0.0.1", ...ips, ...kubeletIps])].join(", ")} }`;
}

/** Waits until redis-ha has reconciled this server: sets a parameter to a wrong value, and waits for the repair. */
export async function untilConfigured(group: Group, pod: string): Promise<void> {
  await redis(group, pod, "CONFIG", "SET", "min-replicas-max-lag", "1");
  await waitUntil(`redis-ha to configure ${pod}`, 30_000, async () => {
    expect(await parameter(group, pod, "min-replicas-max-lag")).not.toBe("1");
  });
}

/** Returns the handlers' IP addresses, separated by commas, for an nftables set in a call of `drop`. */
export async function handlerAddresses({ kube }: K8s): Promise<string> {
  return (await handlerPods({ kube, system: SYSTEM })).flatMap(({ status }) => status?.podIP ?? []).join(", ");
}

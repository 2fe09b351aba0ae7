/** Steps that several faults use. */
import { setTimeout as sleep } from "node:timers/promises";
import { PATH } from "../../../kube/paths.ts";
import { withLabels } from "../../../kube/selector.ts";
import type { Lease, Pod } from "../../../kube/types.ts";
import { HANDLERS_LABELS, INJECTED } from "../../../model/names.ts";
import { containerPid } from "../../../scripts/cluster/cluster.ts";
import { SYSTEM, signal } from "../../../scripts/driver/k8s.ts";
import { waitUntil } from "../../../scripts/driver/wait.ts";
import { FAULTS } from "../../failover/faults.ts";
import type { Allowed, MatrixFault, Scene } from "../fault.ts";

export const seconds = async (count: number): Promise<void> => await sleep(count * 1000);

const ANOTHER_MS = 90_000;

/** Waits until the Service selects another pod than before the fault. */
export async function untilAnotherMaster({ stack, pod }: Scene): Promise<void> {
  await waitUntil("another master", ANOTHER_MS, async () => {
    if ((await stack.master()).pod === pod) throw new Error(`${pod} is still named as master`);
  });
}

/**
 * Wraps a fault of bench/failover for the fault matrix. The wrapper causes the fault, waits for a new master, and
 * undoes the fault. It skips the wait if the old master may keep its role (`anyMaster`).
 */
export function ofBenchmark(name: string, allowed: Allowed): MatrixFault {
  const fault = FAULTS[name];
  if (fault === undefined) throw new Error(`the benchmark has no fault ${name}`);
  return {
    what: fault.what,
    allowed,
    act: async (scene) => {
      const victim = { stack: scene.stack, pod: scene.pod, node: scene.node };
      await fault.make(victim);
      if (fault.anyMaster !== true) await untilAnotherMaster(scene);
      await fault.undo?.(victim);
    },
  };
}

/**
 * Returns the process ID of Redis in `scene.pod`, the pod that was the master before the fault. The lookup takes time.
 * A caller that must kill Redis at an exact moment should get the ID in advance.
 */
export async function victimPid({ stack, pod }: Scene): Promise<number> {
  return await containerPid(stack.namespace, pod, "redis", { name: stack.cluster });
}

export async function signalRedis({ stack }: Scene, pod: string, name: NodeJS.Signals): Promise<void> {
  await signal(stack.k8s, stack.namespace, pod, "redis", name);
}

/** Returns the process ID of a pod's sentinel. */
export async function sentinelPid({ stack }: Scene, pod: string): Promise<number> {
  return await containerPid(stack.namespace, pod, INJECTED.sentinelContainer, { name: stack.cluster });
}

/** Returns the group's pods, except the pod that was the master before the fault. */
export async function others({ stack, pod }: Scene): Promise<Pod[]> {
  return (await stack.group.pods()).filter(({ metadata }) => metadata?.name !== pod);
}

export const nameOf = (pod: Pod | undefined): string => pod?.metadata?.name ?? "";

/** Returns the process IDs of the handlers. The replica that holds the Lease comes first. */
export async function handlerPids({ stack }: Pick<Scene, "stack">): Promise<number[]> {
  const { k8s } = stack;
  const leases = await k8s.kube.list<Lease>(PATH.leases(SYSTEM));
  const holders = leases.items.map(({ spec }) => spec?.holderIdentity ?? "");
  const { items } = await k8s.kube.list<Pod>(PATH.pods(SYSTEM), { query: withLabels(HANDLERS_LABELS) });
  const names = items.map(nameOf);
  const leads = (name: string): boolean => holders.some((holder) => holder.startsWith(name));
  const ordered = [...names.filter(leads), ...names.filter((name) => !leads(name))];
  return await Promise.all(ordered.map(async (name) => await containerPid(SYSTEM, name, "redis-ha", { name: stack.cluster })));
}

export function kill(...pids: readonly number[]): void {
  for (const pid of pids) process.kill(pid, "SIGKILL");
}

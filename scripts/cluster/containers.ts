import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { connectApi } from "./api.ts";
import { type Layout, nodeOf } from "./layout.ts";
import { DEFAULT_NAME } from "./lifecycle.ts";
import type { ClusterOption } from "./operate.ts";
import { runningLayout } from "./state.ts";

type ContainerStatus = { name: string; containerID?: string; state?: { running?: object } };
type Pod = {
  spec: { nodeName?: string };
  status: { containerStatuses?: ContainerStatus[]; initContainerStatuses?: ContainerStatus[] };
};

/** Returns the process ID, on the host, of a running container's first process. The container may be a sidecar. */
export async function containerPid(
  namespace: string,
  pod: string,
  container: string,
  choice: ClusterOption = {},
): Promise<number> {
  const layout = runningLayout(choice.name ?? DEFAULT_NAME);
  const { node, id } = await findContainer(layout, namespace, pod, container);
  const file = join(nodeOf(layout, node).dir, "run/containerd/io.containerd.runtime.v2.task/k8s.io", id, "init.pid");
  if (!existsSync(file)) throw new Error(`container ${container} of ${namespace}/${pod} does not run on ${node} any more`);
  return Number(readFileSync(file, "utf8"));
}

async function findContainer(
  layout: Layout,
  namespace: string,
  name: string,
  container: string,
): Promise<{ node: string; id: string }> {
  const api = connectApi(layout);
  try {
    const pod = await api.get<Pod>(`/api/v1/namespaces/${namespace}/pods/${name}`);
    if (pod === undefined) throw new Error(`no pod ${namespace}/${name}`);
    const all = [...(pod.status.containerStatuses ?? []), ...(pod.status.initContainerStatuses ?? [])];
    const status = all.find((candidate) => candidate.name === container);
    const id = status?.containerID?.split("//")[1];
    if (pod.spec.nodeName === undefined || id === undefined || status?.state?.running === undefined) {
      throw new Error(
        `container ${container} of ${namespace}/${name} does not run; there are ${all.map((one) => one.name).join(", ") || "none"}`,
      );
    }
    return { node: pod.spec.nodeName, id };
  } finally {
    api.close();
  }
}

/**
 * Sets the memory limit of a running container, as `resources.limits.memory` would. If the container needs more memory,
 * the kernel kills one of its processes, or with cgroup v2 all of them.
 */
export async function limitMemory(
  namespace: string,
  pod: string,
  container: string,
  bytes: number,
  choice: ClusterOption = {},
): Promise<void> {
  const { folder, isV1 } = cgroupOf(await containerPid(namespace, pod, container, choice), "memory");
  writeFileSync(join(folder, isV1 ? "memory.limit_in_bytes" : "memory.max"), String(bytes));
}

/** Limits the disk writes of the container that runs `pid`, in bytes per second for each disk. 0 means no limit. */
export function limitWrites(pid: number, bytes: number): void {
  const { folder, isV1 } = cgroupOf(pid, "blkio");
  for (const disk of readdirSync("/sys/block").filter((name) => existsSync(`/sys/block/${name}/device`))) {
    const device = readFileSync(`/sys/block/${disk}/dev`, "utf8").trim();
    if (isV1) writeFileSync(join(folder, "blkio.throttle.write_bps_device"), `${device} ${bytes}`);
    else writeFileSync(join(folder, "io.max"), `${device} wbps=${bytes || "max"}`);
  }
}

/** Finds the cgroup folder of a process. `controller`, such as "memory", selects the hierarchy in cgroup v1. */
function cgroupOf(pid: number, controller: string): { folder: string; isV1: boolean } {
  const groups = readFileSync(`/proc/${pid}/cgroup`, "utf8")
    .split("\n")
    .map((line) => line.split(":"));
  const v1 = groups.find(([, controllers]) => controllers?.split(",").includes(controller));
  const [, , path = ""] = v1 ?? groups.find(([id]) => id === "0") ?? [];
  return { folder: join("/sys/fs/cgroup", v1 === undefined ? "" : controller, path), isV1: v1 !== undefined };
}

/** How many processes the kernel has killed since boot because memory ran out (`oom_kill` in /proc/vmstat). */
export function oomKills(): number {
  const found = /^oom_kill (\d+)$/m.exec(readFileSync("/proc/vmstat", "utf8"))?.[1];
  if (found === undefined) throw new Error("this kernel does not count oom_kill in /proc/vmstat");
  return Number(found);
}

import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { DEFAULT_NAME } from "./lifecycle.ts";
import type { ClusterOption } from "./operate.ts";
import { runningLayout } from "./state.ts";

/**
 * A container's log file. Each restart begins a new file. While the pod exists, the kubelet keeps at least the current
 * and the previous file.
 */
export type PodLog = { namespace: string; pod: string; container: string; path: string };

/** Returns the container logs of all existing pods, including logs from before a container's restart. */
export function podLogs(choice: ClusterOption = {}): PodLog[] {
  return runningLayout(choice.name ?? DEFAULT_NAME).nodes.flatMap(({ dir }) => logsBelow(join(dir, "log", "pods")));
}

/** Lists the kubelet's log files, NAMESPACE_POD_UID/CONTAINER/RUN.log. A folder may be deleted while it is read. */
function logsBelow(folder: string): PodLog[] {
  return entries(folder).flatMap((name) => {
    const [namespace = "", pod = ""] = name.split("_");
    return entries(join(folder, name)).flatMap((container) =>
      entries(join(folder, name, container))
        .filter((file) => file.endsWith(".log"))
        .map((file) => ({ namespace, pod, container, path: join(folder, name, container, file) })),
    );
  });
}

function entries(folder: string): string[] {
  try {
    return existsSync(folder) ? readdirSync(folder) : [];
  } catch {
    return [];
  }
}

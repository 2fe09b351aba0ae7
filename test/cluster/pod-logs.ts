import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { DEFAULT_NAME } from "./lifecycle.ts";
import type { Choice } from "./operate.ts";
import { runningLayout } from "./state.ts";

/**
 * The log of one run of a container. Until the pod is gone, the kubelet keeps at least the current run and the one
 * before.
 */
export type PodLog = { namespace: string; pod: string; container: string; path: string };

/** Returns the logs of all containers on all nodes, including ended runs, of pods that still exist. */
export function podLogs(choice: Choice = {}): PodLog[] {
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

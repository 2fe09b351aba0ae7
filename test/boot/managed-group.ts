/** A group of three pods that the real handlers' loop manages. */
import { Handlers } from "./handlers.ts";
import type { Pod } from "./pod.ts";
import { PASSWORD, type Sandbox } from "./sandbox.ts";

export function startContainers(pod: Pod): void {
  pod.startSentinel();
  pod.startRedis([]);
}

/** Returns before the group has a master. The caller closes the handlers. */
export async function startManagedGroup(sandbox: Sandbox): Promise<{ pods: Pod[]; handlers: Handlers }> {
  const pods = [await sandbox.pod("0"), await sandbox.pod("1"), await sandbox.pod("2")];
  await sandbox.publish(pods);
  for (const pod of pods) startContainers(pod);
  return { pods, handlers: await Handlers.make(pods, PASSWORD) };
}

/** Advice about memory, CPU and the limits of a server. */

import { ANNOTATION } from "../names.ts";
import type { Resize } from "../servers/full-syncs.ts";
import { mebibytes } from "../status/pod-remarks.ts";
import { MIB } from "../text/amounts.ts";
import { shell } from "../text/shell.ts";
import { change, say } from "./advice.ts";
import { type AdvisedWorkload, inNamespace, onWorkload } from "./kubectl.ts";

export const ON_RESOURCES = {
  chooseMaxmemory: change(
    () =>
      "add --maxmemory SIZE to the arguments of Redis, with room above its present data, and set a memory limit of twice as much   (docs/sizing.md)",
  ),
  reserveMemory: change((workload: AdvisedWorkload, container: string, bytes: number) => {
    const size = `${Math.ceil(bytes / MIB)}Mi`;
    const set = onWorkload(workload, "set resources", shell`-c ${container} --requests=memory=${size} --limits=memory=${size}`);
    return say`${set}   (or lower maxmemory; docs/sizing.md)`;
  }),
  removeCpuLimit: change(
    () => "remove resources.limits.cpu from the Redis container and from the pod, and keep the request   (docs/sizing.md)",
  ),
  requestCpu: change(
    (workload: AdvisedWorkload, container: string) =>
      say`${onWorkload(workload, "set resources", shell`-c ${container} --requests=cpu=500m`)}   (docs/sizing.md)`,
  ),
  requestMemoryAndLimitData: change(
    () =>
      "the container has no memory limit, so its node lacked memory. Set resources.requests.memory, and maxmemory to half of it",
  ),
  raiseMemoryOrLimitData: change(
    (memoryLimit: number, half: number) =>
      `raise the container's memory limit of ${mebibytes(memoryLimit)} (resources.limits.memory), or keep the data below half of it (--maxmemory ${half}mb)`,
  ),
  raiseInjectedMemory: change(() => `raise its memory limit with the annotation ${ANNOTATION.injectedResources}`),
  raiseContainerMemory: change(() => "raise the memory limit of this container"),
  useRedisUnits: change(() => "write a whole number with kb, mb or gb, such as 512mb"),
  fitMaxmemory: change((limit: number) => `raise the limit, or use ${Math.max(1, Math.floor(limit / 2 / MIB))}mb`),
  // It names no other maxmemory-policy, because nothing shows whether a key is a queue.
  makeRoomInMemory: change(() => "delete keys, or raise maxmemory and the container's memory limit"),
  allowMoreClients: change(() => "raise maxclients, or make the clients' connection pools smaller"),
  raiseReplicaBuffer: change(
    (pod: string) =>
      `raise the limit for replicas on ${pod} (CONFIG SET client-output-buffer-limit "replica 1gb 512mb 120", if it has the memory), or enlarge the replica's volume`,
  ),
  resizePod: change((namespace: string, pod: string, { container, withRequest }: Resize, bytes: number) => {
    const memory = { memory: `${Math.ceil(bytes / MIB)}Mi` };
    const resources = { limits: memory, ...(withRequest && { requests: memory }) };
    const patch = JSON.stringify({ spec: { containers: [{ name: container, resources }] } });
    return inNamespace(namespace, shell`patch pod ${pod} --subresource=resize -p ${patch}`);
  }),
};

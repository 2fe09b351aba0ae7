/** The short texts about a pod's memory and troubles that `status` and the page share. Pure. */

import { MIB } from "../text/amounts.ts";
import type { Kill, Obstacle } from "./causes.ts";
import type { MemberStatus, MemoryStatus } from "./status.ts";

/** Memory in the unit of Kubernetes' limits. */
export const mebibytes = (bytes: number): string => `${Math.round(bytes / MIB)} MiB`;

/** Such as `12 MiB of 64 MiB, maxmemory 32 MiB`. */
export function memoryText({ usedBytes, limitBytes, maxmemoryBytes }: MemoryStatus): string {
  const used = limitBytes === undefined ? mebibytes(usedBytes) : `${mebibytes(usedBytes)} of ${mebibytes(limitBytes)}`;
  if (maxmemoryBytes !== undefined) return `${used}, maxmemory ${mebibytes(maxmemoryBytes)}`;
  return limitBytes === undefined ? `${used}, no limit` : used;
}

/** The kubelet's words about a pod, for the pod's line in a table. */
export const remarksOf = ({ obstacle, killed }: Pick<MemberStatus, "obstacle" | "killed">): string[] => [
  ...(obstacle === undefined ? [] : [obstacle]),
  ...(killed === undefined ? [] : [`last end: ${killed}`]),
];

export const kubeletStatus = ({
  obstacle,
  kill,
}: {
  obstacle?: Obstacle;
  kill?: Kill;
}): Pick<MemberStatus, "obstacle" | "killed"> => ({
  ...(obstacle === undefined ? {} : { obstacle: obstacle.reason }),
  ...(kill === undefined ? {} : { killed: kill.reason === "Error" ? `exit code ${kill.exitCode}` : kill.reason }),
});

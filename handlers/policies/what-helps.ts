/** Finds the change that helps, from the words of the scheduler, the kubelet or a server. Pure. */
import type { Obstacle } from "../../model/causes.ts";
import type { PodFact } from "../../model/facts.ts";
import { ANNOTATION, INJECTED } from "../../model/names.ts";
import { MIB, mebibytes } from "../../model/pod-remarks.ts";
import { shell } from "../../model/shell.ts";

/** Half of the limit is left for buffers, and for the pages that a snapshot copies. */
export function moreMemory({ memoryLimit }: PodFact): string {
  if (memoryLimit === undefined)
    return "the container has no memory limit, so its node lacked memory. Set resources.requests.memory, and maxmemory to half of it";
  const half = Math.max(1, Math.floor(memoryLimit / 2 / MIB));
  return `raise the container's memory limit of ${mebibytes(memoryLimit)} (resources.limits.memory), or keep the data below half of it (--maxmemory ${half}mb)`;
}

/** The first row whose pattern occurs in the words applies, so exact causes come before general ones. */
const HELP: readonly (readonly [RegExp, string])[] = [
  [/low on resource: memory/, "raise resources.requests.memory to what the server uses, and set maxmemory"],
  [
    /ephemeral|emptydir|DiskPressure|low on resource: inodes/i,
    "raise the limit and the request of ephemeral-storage (or the emptyDir's sizeLimit), or put the data folder on a PersistentVolumeClaim",
  ],
  [
    /resource: pids|PIDPressure|(can't|cannot) fork|Resource temporarily unavailable/i,
    "raise the kubelet's limit of processes (podPidsLimit), or find the program that starts so many",
  ],
  [/no space left/i, "enlarge the volume, or free space on it"],
  [
    /exceeded quota|failed quota/,
    "raise the ResourceQuota, or lower the pod's resources. A roll-out needs room for one more pod",
  ],
  [/Multi-Attach|ReadWriteOncePod/, "give each pod its own claim: use a StatefulSet with volumeClaimTemplates"],
  [
    /persistentvolume|volume node affinity|VolumeBinding/i,
    "create the claim, give it a storage class that exists, or bring back the node of its volume (kubectl describe pvc)",
  ],
  [
    /Insufficient|OutOf(cpu|memory|pods)|Too many pods/,
    "add a node, or lower the pod's requests. A roll-out needs room for one more pod",
  ],
  [/SchedulingGated/, "remove the pod's schedulingGates"],
  [/Unschedulable/, "add or uncordon a node that fits, or relax the pod's nodeSelector, affinity, tolerations or hostPort"],
  [/Preempt/, "give the pods a higher priorityClassName, or add a node"],
  [
    /ImagePull|ErrImage|InvalidImageName|Pulling image/,
    "correct the image's name or imagePullSecrets, or check that the node reaches the registry",
  ],
  [
    /(secret|configmap) .*not found|couldn't find key/i,
    "create the Secret or ConfigMap, or correct its name and key in the pod template",
  ],
  [/FailedMount|FailedAttachVolume/, "correct the volume in the pod template, or check its storage driver"],
  [/FailedCreatePodSandBox|NetworkNotReady/, "check the network plugin and the container runtime of the node"],
  [/Create\w*Error|RunContainerError|StartError/, "correct the container's command, environment or securityContext"],
  [/probe (failed|errored)|failed \w+ probe/i, "correct the probe's port, command or password, or raise its timeoutSeconds"],
  [/NodeNotReady|TaintManager|PodGC|node shutdown|^NotReady/, "bring the node back, or delete the node if it is gone for good"],
  [/ReadinessGatesNotReady/, "check the controller that sets this readiness gate"],
];

export const knownHelp = (words: string): string | undefined => HELP.find(([pattern]) => pattern.test(words))?.[1];

export function helpFor({ reason, message, container }: Obstacle, pod: PodFact, namespace: string): string {
  const words = `${reason}: ${message}`;
  if (words.includes("OOMKilled")) {
    if (container === INJECTED.sentinelContainer || container === INJECTED.bootContainer)
      return `raise its memory limit with the annotation ${ANNOTATION.injectedResources}`;
    return container === pod.kill?.container ? moreMemory(pod) : "raise the memory limit of this container";
  }
  const found = knownHelp(words);
  if (found !== undefined) return found;
  const describe = shell`kubectl -n ${namespace} describe pod ${pod.name}`;
  if (reason === "ContainersNotReady") return `correct the container's startup or readiness probe: ${describe}`;
  if (reason === "CrashLoopBackOff" && container !== undefined)
    return `correct what its log names: ${shell`kubectl -n ${namespace} logs ${pod.name} -c ${container} --previous`}`;
  return `correct what its Events name: ${describe}`;
}

/** Such as `container redis: ImagePullBackOff: Back-off pulling image "redis:77"`. */
export const wordsOf = ({ container, reason, message }: Obstacle): string =>
  [container === undefined ? "" : `container ${container}`, reason, message].filter((part) => part !== "").join(": ");

/** Finds the change that helps, from the words of the scheduler, the kubelet or a server. Pure. */

import { adviceForWords } from "../../../model/advice/by-words.ts";
import { ADVICE } from "../../../model/advice/catalogue.ts";
import { workloadIn } from "../../../model/advice/kubectl.ts";
import type { PodFact } from "../../../model/facts.ts";
import { missedAnswer } from "../../../model/members.ts";
import { INJECTED } from "../../../model/names.ts";
import { EXPORTER } from "../../../model/settings/exporter.ts";
import type { Obstacle } from "../../../model/status/causes.ts";
import { MIB } from "../../../model/status/pod-remarks.ts";
import type { Context } from "../policy.ts";

/** Half of the limit is left for buffers, and for the pages that a snapshot copies. */
export function moreMemory({ memoryLimit }: PodFact): string {
  if (memoryLimit === undefined) return ADVICE.requestMemoryAndLimitData().text;
  const half = Math.max(1, Math.floor(memoryLimit / 2 / MIB));
  return ADVICE.raiseMemoryOrLimitData(memoryLimit, half).text;
}

export const knownHelp = (words: string): string | undefined => adviceForWords(words)?.text;

const IMAGE_FAULT = /ImagePull|ErrImage|InvalidImageName|BackOff|runAsNonRoot/;

export function helpFor({ reason, message, container }: Obstacle, pod: PodFact, namespace: string): string {
  const words = `${reason}: ${message}`;
  if (words.includes("OOMKilled")) {
    if (container === INJECTED.sentinelContainer || container === INJECTED.bootContainer || container === EXPORTER.container)
      return ADVICE.raiseInjectedMemory().text;
    return container === pod.kill?.container ? moreMemory(pod) : ADVICE.raiseContainerMemory().text;
  }
  // The usual advice would send the user to the pod template, which does not have this container.
  if (container === EXPORTER.container && IMAGE_FAULT.test(words)) return ADVICE.removeOrRepairExporter().text;
  const found = knownHelp(words);
  if (found !== undefined) return found;
  if (reason === "ContainersNotReady") return ADVICE.inspectProbes(namespace, pod.name).text;
  if (reason === "CrashLoopBackOff" && container !== undefined) return ADVICE.readLastLog(namespace, pod.name, container).text;
  return ADVICE.readPodEvents(namespace, pod.name).text;
}

/** The scheduler's words for a node that another pod of the same workload may take up. */
const ONE_POD_PER_NODE = /anti-affinity|free ports/;

/** Adds to a text about a pod that does not start what else its rollout needs to go on. */
export function withRolloutHelp(text: string, { facts, found }: Context, pod: PodFact): string {
  const { namespace } = facts.group;
  // One missed answer must not change the message, or it would be reported anew.
  const hasMaster = found.kind === "confirmed" || (found.kind === "named" && missedAnswer(found.member?.redis));
  const hasOtherMaster = hasMaster && facts.masterService?.record?.uid !== pod.uid;
  const plus = (more: string): string => `${text.replace(/\.$/, "")}. ${more}`;
  // Without a master, a server that has run may have the only data.
  if (pod.ofStatefulSet === true)
    return hasOtherMaster || !pod.started ? plus(ADVICE.replaceWaitingPod(namespace, pod.name).text) : text;
  const oldPods = facts.members.filter(
    ({ pod: other }) =>
      other.workload?.name === pod.workload?.name &&
      other.revision !== pod.revision &&
      other.started &&
      !other.terminating &&
      !other.ended,
  );
  // The only old pod would end before another has its data.
  const canSparePod = hasOtherMaster && pod.workload?.kind === "deployment" && oldPods.length > 1;
  const lacksNode = ONE_POD_PER_NODE.test(pod.obstacle?.message ?? "");
  return canSparePod && lacksNode ? plus(ADVICE.endOldPodFirst(workloadIn(namespace, pod.workload)).text) : text;
}

/** Such as `container redis: ImagePullBackOff: Back-off pulling image "redis:77"`. */
export const wordsOf = ({ container, reason, message }: Obstacle): string =>
  [container === undefined ? "" : `container ${container}`, reason, message].filter((part) => part !== "").join(": ");

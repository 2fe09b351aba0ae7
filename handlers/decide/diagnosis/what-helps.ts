/** Finds the change that helps, from the words of the scheduler, the kubelet or a server. Pure. */

import { adviceForWords, VOLUME_ELSEWHERE } from "../../../model/advice/by-words.ts";
import { ADVICE } from "../../../model/advice/catalogue.ts";
import { workloadIn } from "../../../model/advice/kubectl.ts";
import type { PodFact } from "../../../model/facts.ts";
import { missedAnswer } from "../../../model/members.ts";
import { INJECTED } from "../../../model/names.ts";
import { EXPORTER } from "../../../model/settings/exporter.ts";
import { type Obstacle, withHelp } from "../../../model/status/causes.ts";
import { MIB } from "../../../model/text/amounts.ts";
import type { Context } from "../policy.ts";

/** Half of the limit is left for buffers, and for the pages that a snapshot copies. */
export function moreMemory({ memoryLimit }: PodFact): string {
  if (memoryLimit === undefined) return ADVICE.requestMemoryAndLimitData().text;
  const half = Math.max(1, Math.floor(memoryLimit / 2 / MIB));
  return ADVICE.raiseMemoryOrLimitData(memoryLimit, half).text;
}

const isInjected = (container: string | undefined): boolean =>
  container === INJECTED.sentinelContainer || container === INJECTED.bootContainer || container === EXPORTER.container;

/** Of a killed container. Only the kills of a pod's servers are recorded. */
export const isRedisContainer = (pod: PodFact, container: string | undefined): boolean =>
  pod.hasRedis && container === pod.kill?.container && !isInjected(container);

export function moreMemoryFor(container: string | undefined, pod: PodFact): string {
  if (isInjected(container)) return ADVICE.raiseInjectedMemory().text;
  return isRedisContainer(pod, container) ? moreMemory(pod) : ADVICE.raiseContainerMemory().text;
}

export const knownHelp = (words: string): string | undefined => adviceForWords(words)?.text;

const IMAGE_FAULT = /ImagePull|ErrImage|InvalidImageName|BackOff|runAsNonRoot/;

/** The kubelet's word is final at once, so no wait is needed to report it. */
export const lacksImage = ({ obstacle }: PodFact): boolean =>
  /^(ErrImage|ImagePullBackOff|InvalidImageName)/.test(obstacle?.reason ?? "");

export function helpFor({ reason, message, container }: Obstacle, pod: PodFact, namespace: string): string {
  const words = `${reason}: ${message}`;
  if (words.includes("OOMKilled")) return moreMemoryFor(container, pod);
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

/** Returns the master's pod, unless that is `pod`. */
function otherMaster({ facts, found }: Context, pod: PodFact): PodFact | undefined {
  // One missed answer must not change the message, or it would be reported anew.
  const hasMaster = found.kind === "confirmed" || (found.kind === "named" && missedAnswer(found.member?.redis));
  return hasMaster && facts.masterService?.record?.uid !== pod.uid ? found.member?.pod : undefined;
}

/** Only if the master has the data, and the StatefulSet creates the PVC anew from its template. */
function newVolumeHelp(context: Context, pod: PodFact): string | undefined {
  const { volume, name, ofStatefulSet } = pod;
  if (ofStatefulSet !== true || volume?.endsWith(`-${name}`) !== true || otherMaster(context, pod) === undefined)
    return undefined;
  return ADVICE.replaceVolume(context.facts.group, volume, name).text;
}

/** A server's words for files that a newer version has written (rdb.c). */
const NEWER_FORMAT = /Can't handle RDB format version/;

/** Adds to the report of a server that ends at its start what helps. */
export function withStartHelp(text: string, context: Context, pod: PodFact): string {
  if (!NEWER_FORMAT.test(pod.lastError ?? "")) return withRolloutHelp(text, context, pod);
  const cause = "its image is too old for the data on its volume";
  // The user has undone an upgrade that only this pod had got.
  const isLikeMaster = otherMaster(context, pod)?.image === pod.image;
  const newVolume = isLikeMaster ? newVolumeHelp(context, pod) : undefined;
  const undo = ADVICE.undoOlderImage(workloadIn(context.facts.group.namespace, pod.workload)).text;
  return withHelp(`${text.replace(/\.$/, "")}. So ${cause}`, newVolume ?? withRolloutHelp(undo, context, pod));
}

/** Adds to a text about a pod that does not start what else its rollout needs to go on. */
export function withRolloutHelp(help: string, context: Context, pod: PodFact): string {
  const { facts } = context;
  const { namespace } = facts.group;
  const master = otherMaster(context, pod);
  const hasOtherMaster = master !== undefined;
  const isNewImage = lacksImage(pod) && hasOtherMaster && master.image !== pod.image;
  const text = isNewImage ? `${help.replace(/\.$/, "")}. ${ADVICE.undoRollout(workloadIn(namespace, pod.workload)).text}` : help;
  const plus = (more: string): string => `${text.replace(/\.$/, "")}. ${more}`;
  const newVolume = VOLUME_ELSEWHERE.test(pod.obstacle?.message ?? "") ? newVolumeHelp(context, pod) : undefined;
  if (newVolume !== undefined) return plus(`If that node is gone for good, the pod needs another volume. ${newVolume}`);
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

/** Chooses advice by the words of the API server, the scheduler, the kubelet or a server. Pure. */

import { thousandths } from "../settings/quantity.ts";
import type { Advice } from "./advice.ts";
import { ADVICE } from "./catalogue.ts";
import type { AdvisedWorkload } from "./kubectl.ts";

/** The scheduler's words for nodes that cannot attach a pod's volume. Kubernetes 1.33 has changed them. */
export const VOLUME_ELSEWHERE = /volume node affinity conflict|didn't match PersistentVolume's node affinity/;

/** The first row whose pattern occurs in the words applies, so exact causes come before general ones. */
const HELP: readonly (readonly [RegExp, Advice])[] = [
  [/low on resource: memory/, ADVICE.requestMoreMemory()],
  [/ephemeral|emptydir|DiskPressure|low on resource: inodes/i, ADVICE.allowMoreEphemeralStorage()],
  [/resource: pids|PIDPressure|(can't|cannot) fork|Resource temporarily unavailable/i, ADVICE.allowMoreProcesses()],
  [/no space left/i, ADVICE.makeRoomOnVolume()],
  [/exceeded quota|failed quota/, ADVICE.raiseQuota()],
  [/Multi-Attach|ReadWriteOncePod/, ADVICE.giveEachPodAClaim()],
  [VOLUME_ELSEWHERE, ADVICE.provideNodeOfVolume()],
  [/persistentvolume|VolumeBinding/i, ADVICE.provideClaim()],
  [/Insufficient|OutOf(cpu|memory|pods)|Too many pods/, ADVICE.makeRoomOnNodes()],
  [/SchedulingGated/, ADVICE.removeSchedulingGates()],
  [/Unschedulable/, ADVICE.provideFittingNode()],
  [/Preempt/, ADVICE.raisePodPriority()],
  [/ImagePull|ErrImage|InvalidImageName|Pulling image/, ADVICE.correctImage()],
  [/(secret|configmap) .*not found|couldn't find key/i, ADVICE.provideSecretOrConfigMap()],
  [/FailedMount|FailedAttachVolume/, ADVICE.correctVolume()],
  [/FailedCreatePodSandBox|NetworkNotReady/, ADVICE.checkNodeNetwork()],
  [/Create\w*Error|RunContainerError|StartError/, ADVICE.correctContainer()],
  [/redis-ha: the client fails/, ADVICE.checkClientOfImage()],
  // The probes that redis-ha adds only connect. They fail in this way if the server hangs, and then no probe needs a change.
  [/probe failed: dial tcp \S+ i\/o timeout/, ADVICE.findWhatBlocks()],
  [/probe (failed|errored)|failed \w+ probe/i, ADVICE.correctProbe()],
  [/NodeNotReady|TaintManager|PodGC|node shutdown|^NotReady/, ADVICE.bringNodeBack()],
  [/ReadinessGatesNotReady/, ADVICE.checkReadinessGate()],
];

export const adviceForWords = (words: string): Advice | undefined => HELP.find(([pattern]) => pattern.test(words))?.[1];

/** Enough for each injected container, if a rule asks for a value and names none. */
const USUAL = { cpu: "100m", memory: "128Mi", "ephemeral-storage": "64Mi" } as const;

/** The resources that a LimitRange or a ResourceQuota demands of each container, such as `cpu=100m`. */
function demandedResources(refusal: string): string[] {
  return Object.entries(USUAL).flatMap(([resource, usual]) => {
    const bound = (side: string): string | undefined =>
      new RegExp(`${side} ${resource} usage per Container is (\\d{1,20}[A-Za-z]{0,2})`).exec(refusal)?.[1];
    const needsValue = new RegExp(`${resource} (max limit to request ratio per Container|for: )`).test(refusal);
    // The annotation also sets the limit, so a minimum below the usual value would starve the containers.
    const minimum = bound("minimum");
    const enough = minimum && (thousandths(minimum) > thousandths(usual) ? minimum : usual);
    const maximum = bound("maximum");
    // A higher maximum refuses only the user's own containers.
    const allowed = thousandths(maximum) <= thousandths(usual) ? maximum : undefined;
    const value = allowed ?? enough ?? (needsValue ? usual : undefined);
    return value === undefined ? [] : [`${resource}=${value}`];
  });
}

/** @param refusal the message of the Event FailedCreate */
export function adviceForRefusal(refusal: string, workload: AdvisedWorkload | undefined): Advice {
  const resources = demandedResources(refusal);
  if (workload !== undefined && resources.length > 0) return ADVICE.setInjectedResources(workload, resources.join());
  return adviceForWords(refusal) ?? ADVICE.changeTemplateOrRule();
}

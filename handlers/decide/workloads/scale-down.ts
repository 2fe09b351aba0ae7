/**
 * The webhook sees only how many pods of a StatefulSet are Ready, not which (webhook/keep-last-pod.ts). So it keeps the master
 * while the unready pod could be the one that stays. Kubernetes deletes the highest ordinal first and stops at a refusal, so an
 * unready pod below the master would never go. Pure.
 */
import type { Address, GroupFacts, PodFact } from "../../../model/facts.ts";
import { placeInStatefulSet } from "../../../model/workloads/stateful-set.ts";
import { handoverCandidates } from "../promotion/successor.ts";

const ordinalOf = ({ name }: PodFact): number => placeInStatefulSet(name)?.ordinal ?? Number.NaN;
const isUnready = ({ obstacle, inSync, nodeLost }: PodFact): boolean =>
  obstacle !== undefined || inSync === false || nodeLost !== undefined;

/** Whether an unready pod would hold up a scale-down, although the first pod, which always stays, can take over. */
export function mayScaleDownPastUnready(facts: GroupFacts, master: PodFact, address: Address): boolean {
  const isOfSameSet = ({ owner }: PodFact): boolean => owner === master.owner;
  // The deletion of a pod on a lost node does not end, whatever its ordinal.
  const isInTheWay = (pod: PodFact): boolean =>
    isOfSameSet(pod) && isUnready(pod) && (ordinalOf(pod) < ordinalOf(master) || pod.nodeLost !== undefined);
  if (![...facts.members, ...(facts.lost ?? [])].some(({ pod }) => isInTheWay(pod))) return false;
  return handoverCandidates(facts, address).some(
    ({ member: { pod } }) => isOfSameSet(pod) && ordinalOf(pod) === 0 && !isUnready(pod),
  );
}

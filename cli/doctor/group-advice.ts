/** Doctor's checks of what a group needs for production (docs/production.md), apart from memory and CPU. */
import type { Pod } from "../../kube/types.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { type Check, type Facts, type Finding, finding } from "./findings.ts";
import { type NewestPod, ofNewestPods, printedPodsOf } from "./group-pods.ts";
import { placeOfOption } from "./option-place.ts";

export const archived: Check = (facts) =>
  ofNewestPods(facts, ({ group, fact }) => {
    if (fact.settings.archive !== undefined) return [];
    const message = `${group.name} has no archive, so nothing undoes a FLUSHALL or the deletion of its namespace`;
    const mend = ADVICE.addArchive();
    return [finding("hint", "archive", message, mend)];
  });

export const encrypted: Check = (facts) =>
  ofNewestPods(facts, ({ group, fact }) => {
    if (fact.settings.tlsSecret !== undefined) return [];
    const message = `${group.name} does not use TLS, so all its traffic crosses the network in plain text`;
    const mend = ADVICE.readAboutTls();
    return [finding("hint", "tls", message, mend)];
  });

export const persistence: Check = (facts) =>
  ofNewestPods(facts, (newest) => [...files(newest, facts), ...startOrder(newest, facts)]);

function files(newest: NewestPod, facts: Facts): Finding[] {
  const { group, fact, workload } = newest;
  if (fact.volume === undefined) {
    // Without an archive too, the item "storage" reports that all data can be lost.
    if (fact.settings.archive === undefined) return [];
    const message = `${group.name} has no volumes. When all pods end at once, it must load its archive, which lacks the last second or so`;
    return [finding("hint", "persistence", message, ADVICE.addVolumes())];
  }
  if (!printedPodsOf(facts, group).some(({ appendOnly }) => appendOnly === false)) return [];
  return [
    finding(
      "hint",
      "persistence",
      `${group.name} has volumes, but appendonly is off. When all pods crash at once, the writes since the last RDB save are lost`,
      ADVICE.setServerOption(workload, placeOfOption(facts, newest, "appendonly"), "appendonly", "yes"),
    ),
  ];
}

function startOrder({ group, pod }: NewestPod, { statefulSets = [] }: Facts): Finding[] {
  const owner = statefulSets.find(({ metadata }) => isOwnedBy(pod, metadata?.uid));
  if (owner === undefined || owner.spec?.podManagementPolicy === "Parallel") return [];
  return [
    finding(
      "hint",
      "persistence",
      `the StatefulSet of ${group.name} starts its pods one after the other, so one pod that cannot start keeps the later ones down`,
      ADVICE.startPodsInParallel(),
    ),
  ];
}

const isOwnedBy = ({ metadata }: Pod, uid: string | undefined): boolean =>
  metadata?.ownerReferences?.some((owner) => owner.uid === uid) === true;

/** Doctor's checks of what a group needs for production (docs/production.md), apart from memory and CPU. */
import { ADVICE } from "../../model/advice/catalogue.ts";
import { ofServers, printedPodsOf } from "./group-pods.ts";
import { placeOfOption } from "./option-place.ts";

export const archived = ofServers("archive", ({ settings }) => {
  const problem = "has no archive, so nothing undoes a FLUSHALL or the deletion of its namespace";
  return [settings.archive === undefined && { level: "hint", problem, advice: ADVICE.addArchive() }];
});

export const encrypted = ofServers("tls", ({ settings }) => {
  const problem = "does not use TLS, so all its traffic crosses the network in plain text";
  return [settings.tlsSecret === undefined && { level: "hint", problem, advice: ADVICE.readAboutTls() }];
});

export const persistence = ofServers("persistence", (newest, facts) => {
  const { group, pod, fact, workload } = newest;
  const owner = facts.statefulSets?.find(({ metadata }) =>
    pod.metadata?.ownerReferences?.some(({ uid }) => uid === metadata?.uid),
  );
  // Without an archive too, the item "storage" reports that all data can be lost.
  const hasOnlyArchive = fact.volume === undefined && fact.settings.archive !== undefined;
  const hasOnlyRdb = fact.volume !== undefined && printedPodsOf(facts, group).some(({ appendOnly }) => appendOnly === false);
  const startsInOrder = owner !== undefined && owner.spec?.podManagementPolicy !== "Parallel";
  return [
    hasOnlyArchive && {
      level: "hint",
      problem: "has no volumes. When all pods end at once, it must load its archive, which lacks the last second or so",
      advice: ADVICE.addVolumes(),
    },
    hasOnlyRdb && {
      level: "hint",
      problem: "has volumes, but appendonly is off. When all pods crash at once, the writes since the last RDB save are lost",
      advice: ADVICE.setServerOption(workload, placeOfOption(facts, newest, "appendonly"), "appendonly", "yes"),
    },
    startsInOrder && {
      level: "hint",
      problem:
        "has a StatefulSet that starts its pods one after the other, so one pod that cannot start keeps the later ones down",
      advice: ADVICE.startPodsInParallel(),
    },
  ];
});

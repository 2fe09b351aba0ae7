/**
 * Sorts pods into their groups, and skips pods that have ended or are being deleted. Pure.
 */

import { podFact } from "../../handlers/observe/watch/pod-fact.ts";
import { settingsPod } from "../../handlers/observe/watch/valid-settings.ts";
import type { Container, Pod } from "../../kube/types.ts";
import type { AdvisedWorkload } from "../../model/advice/kubectl.ts";
import { readOnce } from "../../model/derived.ts";
import type { PodFact } from "../../model/facts.ts";
import { LABEL } from "../../model/names.ts";
import { asObject, type JsonObject } from "../../webhook/json.ts";
import type { Remark, Server } from "../../webhook/pod/server-checks.ts";
import type { PrintedPod } from "../status/printed.ts";
import { type Check, type Facts, type Finding, finding } from "./findings.ts";
import { statusOf } from "./passing.ts";
import { advisedWorkload } from "./workloads.ts";

export interface GroupPods {
  /** NAMESPACE/GROUP */
  readonly name: string;
  readonly namespace: string;
  readonly cluster: string;
  readonly redis: readonly { readonly pod: Pod; readonly fact: PodFact }[];
  readonly sentinels: readonly Pod[];
}

/** Sorts the pods into their groups. The result is cached, because several checks need it. */
export const groupsOf = ({ pods }: Pick<Facts, "pods">): readonly GroupPods[] => readGroups(pods);

const readGroups = readOnce((pods: Facts["pods"]): GroupPods[] => {
  const found = new Map<string, { pod: Pod; fact: PodFact }[]>();
  for (const pod of pods) {
    const fact = podFact(pod);
    const cluster = pod.metadata?.labels?.[LABEL.cluster];
    if (fact === undefined || cluster === undefined || fact.terminating || fact.ended) continue;
    const key = `${pod.metadata?.namespace}/${cluster}`;
    found.set(key, [...(found.get(key) ?? []), { pod, fact }]);
  }
  return [...found].map(([name, all]) => ({
    name,
    namespace: name.split("/")[0] ?? "",
    cluster: name.split("/")[1] ?? "",
    redis: all.filter(({ fact }) => fact.hasRedis),
    sentinels: all.flatMap(({ pod, fact }) => (fact.hasSentinel ? [pod] : [])),
  }));
});

/** The pod whose settings apply to its group. During a roll-out it already has the new template. */
export interface NewestPod {
  readonly group: GroupPods;
  readonly pod: Pod;
  readonly fact: PodFact;
  readonly workload: AdvisedWorkload;
  /** the container of Redis */
  readonly server: Container | undefined;
}

/** Runs a check on the newest pod of each group whose settings are valid. */
export const ofNewestPods = (facts: Facts, check: (newest: NewestPod) => Finding[]): Finding[] =>
  groupsOf(facts).flatMap((group) => {
    const chosen = settingsPod(group.redis.map(({ fact }) => fact));
    const newest = group.redis.find(({ fact }) => fact === chosen);
    if (newest === undefined || newest.fact.settingsInvalid) return [];
    const server = newest.pod.spec?.containers.find(({ name }) => name === newest.fact.settings.container);
    return check({ group, ...newest, server, workload: advisedWorkload(facts, newest.pod) });
  });

/** The findings for a list of remarks on a group. `false` stands for one that does not apply. */
export const remarksOn = (subject: string, check: string, remarks: readonly (Remark | false)[]): Finding[] =>
  remarks.flatMap((one) => (one ? finding(one.level ?? "warning", check, `${subject} ${one.problem}`, one.advice) : []));

/** Judges the newest pod of each group, as the webhook and `explain` judge a pod template. */
export const ofServers =
  (name: string, check: (newest: NewestPod & Server, facts: Facts) => (Remark | false)[], afterName = ""): Check =>
  (facts) =>
    ofNewestPods(facts, (newest) => {
      const server = {
        pod: newest.pod as Pod & JsonObject,
        container: asObject(newest.server) ?? {},
        settings: newest.fact.settings,
      };
      return remarksOn(newest.group.name + afterName, name, check({ ...newest, ...server }, facts));
    });

/** The namespaces that have a group, each once. */
export const namespacesWithGroups = (facts: Facts): string[] => [...new Set(groupsOf(facts).map(({ namespace }) => namespace))];

/** What the handlers say about the group's pods. */
export const printedPodsOf = (facts: Facts, group: GroupPods): readonly PrintedPod[] => statusOf(facts, group)?.pods ?? [];
